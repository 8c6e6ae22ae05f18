package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.units.Located;

/** Gives typed access to a settings file, and collects its mistakes to report them together. */
final class SettingsFile {
    static final String CLUSTER_ID = "cluster-id";
    static final String COMPLETE = "complete";
    static final String RULE_GROUPS = "rule-groups";
    static final String SCHEDULERS = "schedulers";
    static final String STORES = "stores";
    static final String MEMBERS = "members";

    /** The top-level keys that do not hold settings of PD's configuration. */
    static final List<String> OWN_KEYS =
            List.of(CLUSTER_ID, COMPLETE, RULE_GROUPS, SCHEDULERS, STORES, MEMBERS);

    static final String FORMAT_HINT = "'pdctl config export' prints a file in the expected format";
    private static final int SHOWN_MAX = 50;
    private static final int QUOTED_CHARS_MAX = 60;

    private record Mistake(int line, CtlException error) {}

    private final JsonFile source;
    private final Map<String, Located> root;
    private final List<Mistake> mistakes = new ArrayList<>();

    SettingsFile(JsonFile source) {
        this.source = source;
        root = fields(source.root(), "the file");
        boolean empty = root.keySet().stream().allMatch(List.of(CLUSTER_ID, COMPLETE)::contains);
        if (mistakes.isEmpty() && empty) {
            throw CtlException.usage(source.name() + " contains no settings", FORMAT_HINT);
        }
    }

    JsonFile source() {
        return source;
    }

    Map<String, Located> root() {
        return root;
    }

    /** Returns the fields of a mapping. An empty value has none, and anything else is a mistake. */
    Map<String, Located> fields(Located value, String subject) {
        Map<String, Located> fields = new LinkedHashMap<>();
        if (value != null && value.content() instanceof Map<?, ?> map) {
            map.forEach((name, field) -> fields.put((String) name, (Located) field));
        } else if (value != null && value.content() != null) {
            mismatch(value, subject, "lines of the form 'name: value'", FORMAT_HINT);
        }
        return fields;
    }

    /** Like {@link #fields(Located, String)}, but reports and omits unknown fields. */
    Map<String, Located> fields(Located value, String subject, Collection<String> known) {
        Map<String, Located> fields = fields(value, subject);
        fields.forEach((name, field) -> {
            if (!known.contains(name)) {
                String meant = ClosestMatch.to(name, known);
                String all = String.join(", ", new TreeSet<>(known));
                mistake(
                        field,
                        "unknown key '" + name + "' in " + subject,
                        meant.isEmpty()
                                ? known.isEmpty() ? "it has no keys" : "the keys are " + all
                                : "did you mean '" + meant + "'?");
            }
        });
        fields.keySet().retainAll(known);
        return fields;
    }

    /** Returns the items of a list. An empty value has none, and anything else is a mistake. */
    List<Located> items(Located value, String subject) {
        if (value != null && value.content() instanceof List<?> items) {
            return items.stream().map(Located.class::cast).toList();
        } else if (value != null && value.content() != null) {
            mismatch(value, subject, "a list whose items start with '- '", FORMAT_HINT);
        }
        return List.of();
    }

    /** Returns a canonical value, or null if it is absent or a mistake. */
    Object typed(Located value, String name, ValueType type) {
        Object parsed = value == null ? null : type.parse(value.content());
        if (value != null && parsed == null) {
            mismatch(value, name, type.expected(), "");
        }
        return parsed;
    }

    private void mismatch(Located value, String subject, String expected, String hint) {
        Object content = value.content();
        String found = content instanceof List<?> ? "unexpected list" : "unexpected mapping";
        if (content instanceof String text) {
            found =
                    "invalid value '"
                            + SafeText.cut(SafeText.oneLine(text), QUOTED_CHARS_MAX)
                            + "'";
        }
        String problem = content == null ? "no value" : found;
        mistake(value, problem + " for " + subject + ": expected " + expected, hint);
    }

    void mistake(Located at, String message, String hint) {
        mistake(at, source.error(at, message, hint));
    }

    /** Records an error that already names the file and the line. */
    void mistake(Located at, CtlException error) {
        mistakes.add(new Mistake(at.line(), error));
    }

    boolean hasMistakes() {
        return !mistakes.isEmpty();
    }

    /** Throws the only mistake, or prints several in the order of the file and throws a summary. */
    void requireValid(Console console) {
        if (mistakes.size() == 1) {
            throw mistakes.get(0).error();
        } else if (mistakes.isEmpty()) {
            return;
        }
        mistakes.sort(Comparator.comparingInt(Mistake::line));
        for (Mistake mistake : mistakes.subList(0, Math.min(SHOWN_MAX, mistakes.size()))) {
            String hint = mistake.error().hint();
            console.note(
                    SafeText.oneLine(mistake.error().getMessage())
                            + (hint.isEmpty() ? "" : "\n  hint: " + SafeText.oneLine(hint)));
        }
        throw CtlException.usage(
                source.name() + " has " + mistakes.size() + " mistakes; nothing was changed",
                mistakes.size() > SHOWN_MAX
                        ? "the first " + SHOWN_MAX + " are listed above"
                        : "correct the lines above");
    }
}
