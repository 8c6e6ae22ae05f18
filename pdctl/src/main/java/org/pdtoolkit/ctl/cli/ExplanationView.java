package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.ResponseView;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.tidb.TableNames;

/** Shows an explanation. The next steps follow the table, so that commands are not wrapped. */
public record ExplanationView(String raw, List<SchedulingApi.Finding> findings)
        implements TableView, ResponseView, NamedView {
    /** Parses a response of an explain endpoint. */
    public static ExplanationView of(String raw) {
        return new ExplanationView(raw, Json.read(SchedulingApi.EXPLAIN_STORE, raw));
    }

    @Override
    public ExplanationView withNames(TableNames names) {
        return new ExplanationView(
                raw,
                findings.stream()
                        .map(one ->
                                one.reworded(
                                        names.textWithRegions(one.reason()),
                                        names.tables(one.nextStep())))
                        .toList());
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (SchedulingApi.Finding finding : findings) {
            String reason = (finding.blocks() ? "STUCK: " : "") + finding.reason();
            rows.add(
                    List.of(
                            finding.who(),
                            reason,
                            finding.store() == 0 ? "" : Long.toUnsignedString(finding.store())));
        }
        return new Table(List.of("WHO", "REASON", "STORE"), rows);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        if (findings.isEmpty()) {
            return "Nothing restricts scheduling.\n";
        }
        String steps =
                findings.stream()
                        .map(SchedulingApi.Finding::nextStep)
                        .filter(step -> !step.isEmpty())
                        .distinct()
                        .map(step ->
                                "Next step: " + paint.sanitize(step).replace("; ", ";\n  ") + "\n")
                        .collect(Collectors.joining());
        return table().text(screen.columns(), paint) + (steps.isEmpty() ? "" : "\n" + steps);
    }
}
