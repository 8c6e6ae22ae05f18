package org.pdtoolkit.ctl.command.config;

import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.Doc;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.View;

/** The output of {@code config diff} and {@code config apply}: lists of changes, and a verdict. */
final class SettingsReport implements View {
    record Diff(
            boolean matches,
            @Doc("before is the cluster and after the file; null if absent") List<Effect> changes,
            @Doc("what a complete file lacks") List<Effect> notInFile,
            @Doc("a sentence for each value, or why they are unknown") List<String> temporary) {}

    @Doc("Also printed with --dry-run, and before the error if a request fails.")
    record Applied(
            @Doc(oneOf = "success, unchanged, dry-run, failed") String status,
            List<Effect> applied,
            @Doc("sent, but the outcome is unknown") List<Effect> uncertain,
            List<Effect> notApplied,
            List<Effect> notInFile,
            List<String> warnings,
            List<String> unchecked,
            @Doc(value = "null if no peer moves", type = "object, null") DryRunApi.Plan forecast) {}

    private final Record result;
    private final List<String> lines = new ArrayList<>();

    /** Starts the report of a {@link Diff} or an {@link Applied}. */
    SettingsReport(Record result) {
        this.result = result;
    }

    /** Adds a list of changes to the JSON, and to the text if it has a heading. */
    SettingsReport changes(String heading, List<Effect> effects) {
        if (!heading.isEmpty() && !effects.isEmpty()) {
            lines.add(listing(heading, effects));
        }
        return this;
    }

    /** Adds what the cluster has and a complete file lacks. */
    SettingsReport extras(List<Effect> extras) {
        if (!extras.isEmpty()) {
            lines.add("Not in the file; only 'config apply --prune' deletes these:");
            extras.forEach(extra -> lines.add("  " + SafeText.oneLine(extra.name())));
        }
        return this;
    }

    SettingsReport line(String text) {
        lines.add(SafeText.oneLine(text));
        return this;
    }

    SettingsReport lines(List<String> more) {
        more.forEach(this::line);
        return this;
    }

    /** Lists every change below a heading, however many there are. */
    static String listing(String heading, List<Effect> effects) {
        StringBuilder text = new StringBuilder(heading);
        effects.forEach(one -> text.append("\n  ").append(Effect.lines(List.of(one)).get(0)));
        return text.toString();
    }

    @Override
    public String raw() {
        return String.join("\n", lines) + "\n";
    }

    @Override
    public Object tree() {
        return Json.tree(result);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return raw();
    }
}
