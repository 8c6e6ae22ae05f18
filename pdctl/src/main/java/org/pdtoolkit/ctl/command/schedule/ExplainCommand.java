package org.pdtoolkit.ctl.command.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Explanation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** {@code explain}: shows the reasons for PD's scheduling decisions. */
public final class ExplainCommand {

    private ExplainCommand() {}

    public static CommandNode node() {
        return CommandNode.group(
                        "explain", "Explains why a region or store is or is not scheduled.")
                .with(
                        CommandNode.command(
                                        "region",
                                        "Shows each checker's decision for a region.",
                                        call -> explain(call, "region"))
                                .argument("ID", "the region id")
                                .example("pdctl explain region 2"))
                .with(
                        CommandNode.command(
                                        "store",
                                        "Shows whether leaders and peers can move to or"
                                                + " from a store.",
                                        call -> explain(call, "store"))
                                .about(
                                        "For an Offline store, also shows what is left"
                                                + " to drain and why it does not move.")
                                .argument("ID", "the store id", CompletionSource.STORES)
                                .example("pdctl explain store 1"))
                .about("Requires pd-node; pd-server does not support it.");
    }

    private static void explain(Invocation call, String what) {
        String id = Ids.decimal(call.argument(0), what + " id", "pdctl explain " + what + " 2");
        call.show(
                new Findings(
                        ApiCommands.getPdNodeOnly(
                                call, "explanations", Explanation.PATH + what + "/" + id)));
    }

    /** Shows the next steps below the table, where a command is not wrapped and can be copied. */
    private record Findings(String raw) implements View {
        @Override
        public Object tree() {
            return Json.parse(raw);
        }

        @Override
        public boolean defaultsToTable() {
            return true;
        }

        @Override
        public Table table() {
            List<List<String>> rows = new ArrayList<>();
            for (Explanation.Finding finding : Explanation.parse(raw).findings()) {
                String reason = (finding.blocking() ? "STUCK: " : "") + finding.reason();
                rows.add(List.of(finding.who(), reason, finding.store()));
            }
            return new Table(List.of("WHO", "REASON", "STORE"), rows);
        }

        @Override
        public String render(Screen screen, Colors paint) {
            List<Explanation.Finding> findings = Explanation.parse(raw).findings();
            if (findings.isEmpty()) {
                return "Nothing restricts scheduling.\n";
            }
            String steps =
                    findings.stream()
                            .map(Explanation.Finding::nextStep)
                            .filter(step -> !step.isEmpty())
                            .distinct()
                            .map(
                                    step ->
                                            "Next step: "
                                                    + paint.sanitize(step).replace("; ", ";\n  ")
                                                    + "\n")
                            .collect(Collectors.joining());
            return table().text(screen.columns(), paint) + (steps.isEmpty() ? "" : "\n" + steps);
        }
    }
}
