package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What one source (command line, environment, file) says of each row. A row has several spellings;
 * when a source uses two of them, they must agree.
 */
final class SourceTexts {
    private final Map<ConfigKey<?>, String> texts = new LinkedHashMap<>();
    private final Map<ConfigKey<?>, String> spelledAs = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    /** Notes a text; an empty one unsets the row, unless another spelling sets it. */
    void add(ConfigKey<?> row, String text, String spelling) {
        String before = texts.get(row);
        if (before == null || before.isBlank()) {
            texts.put(row, text);
            spelledAs.put(row, spelling);
        } else if (!text.isBlank() && !means(row, before).equals(means(row, text))) {
            problems.add(
                    String.format(
                            "%s and %s mean the same here but differ%s",
                            spelledAs.get(row),
                            spelling,
                            row.secret() ? "" : ": \"" + before + "\", \"" + text + "\""));
        }
    }

    /** The value, or the text itself if it has none: that is told elsewhere. */
    private static Object means(ConfigKey<?> row, String text) {
        try {
            return row.parse(text.strip());
        } catch (ConfigValueException e) {
            return text.strip();
        }
    }

    Map<ConfigKey<?>, String> texts() {
        return texts;
    }

    /** How the source spells a row. */
    String spelling(ConfigKey<?> row) {
        return spelledAs.get(row);
    }

    /** One sentence for each contradiction. */
    List<String> problems() {
        return problems;
    }
}
