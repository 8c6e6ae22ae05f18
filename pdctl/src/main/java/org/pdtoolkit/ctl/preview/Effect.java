package org.pdtoolkit.ctl.preview;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.units.Secrets;

/**
 * One value or object that a command changes. The values are {@link Json} trees.
 *
 * @param before null if the command creates the object
 * @param after null if the command deletes the object
 */
public record Effect(String name, Object before, Object after) {
    private static final int LINES_MAX = 50;

    /** Describes the effects, one per line. A long list is cut off and ends with a count. */
    public static List<String> lines(List<Effect> effects) {
        List<String> lines = new ArrayList<>();
        effects.stream()
                .limit(LINES_MAX)
                .forEach(effect -> lines.add(SafeText.oneLine(effect.text())));
        if (effects.size() > LINES_MAX) {
            lines.add("and " + (effects.size() - LINES_MAX) + " more; -o json lists all changes");
        }
        return lines;
    }

    /** Returns the effects for JSON output. */
    public static List<Effect> redacted(List<Effect> effects) {
        return effects.stream()
                .map(one ->
                        new Effect(
                                one.name,
                                Secrets.hideInUrls(one.before),
                                Secrets.hideInUrls(one.after)))
                .toList();
    }

    private String text() {
        if (before == null) {
            return "add " + name + (Map.of().equals(after) ? "" : ": " + shown(after));
        }
        if (after == null) {
            return "delete " + name;
        }
        if (!(before instanceof Map<?, ?> old && after instanceof Map<?, ?> next)) {
            return "change " + name + ": " + shown(before) + " -> " + shown(after);
        }
        Set<Object> fields = new LinkedHashSet<>(old.keySet());
        fields.addAll(next.keySet());
        return fields.stream()
                .filter(field -> !Objects.equals(old.get(field), next.get(field)))
                .map(field -> field + " " + shown(old.get(field)) + " -> " + shown(next.get(field)))
                .collect(Collectors.joining(", ", "change " + name + ": ", ""));
    }

    private static String shown(Object given) {
        Object value = Secrets.hideInUrls(given);
        if (value instanceof String text && !text.isEmpty()) {
            return text;
        }
        return value == null ? "(none)" : Json.compact(value);
    }
}
