package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.View;

/** The output of {@code config diff} and {@code config apply}: lists of changes, and a verdict. */
final class SettingsReport implements View {
    private final Map<String, Object> tree = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();

    SettingsReport field(String name, Object value) {
        tree.put(name, value);
        return this;
    }

    /** Adds a list of changes to the JSON, and to the text if it has a heading. */
    SettingsReport changes(String name, String heading, List<Effect> effects) {
        if (!heading.isEmpty() && !effects.isEmpty()) {
            lines.add(listing(heading, effects));
        }
        return field(name, Effect.tree(effects));
    }

    /** Adds what the cluster has and a complete file lacks. */
    SettingsReport extras(List<Effect> extras) {
        if (!extras.isEmpty()) {
            lines.add("Not in the file; only 'config apply --prune' deletes these:");
            extras.forEach(extra -> lines.add("  " + SafeText.oneLine(extra.name())));
        }
        return field("not_in_file", Effect.tree(extras));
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
        return tree;
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return raw();
    }
}
