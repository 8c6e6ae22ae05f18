package org.pdtoolkit.tests.guides;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reduces output to the features that a script can rely on, without the values. Output that only
 * adds fields, columns, labels or series has all the features of the earlier output.
 */
final class OutputFeatures {
    private static final Pattern HEADINGS = Pattern.compile("[A-Z][^a-z]*");
    private static final Pattern TYPE_LINE = Pattern.compile("# TYPE (\\S+) (\\S+)");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)\\{(.*)} \\S+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private OutputFeatures() {}

    /**
     * Returns the fields and types of JSON, the headings of a table, or that there is no output.
     *
     * @param items whether the content of lists counts
     */
    static Set<String> ofText(String text, boolean items) {
        Set<String> features = new TreeSet<>();
        if (text.isEmpty()) {
            if (items) {
                features.add("no output");
            }
            return features;
        }
        try {
            addFields(JsonTree.parse(Bytes.utf8(text)), "$", items, features);
        } catch (IllegalArgumentException notJson) {
            String first = text.lines().findFirst().orElseThrow();
            if (items) {
                features.add("text");
            }
            if (items && HEADINGS.matcher(first).matches()) {
                List.of(first.split(" {2,}")).forEach(name -> features.add("column " + name));
            }
        }
        return features;
    }

    private static void addFields(Object value, String path, boolean items, Set<String> features) {
        if (value instanceof Map<?, ?> fields) {
            features.add(path + " is an object");
            // Some objects have the ids of stores or members as their keys.
            fields.forEach((name, field) ->
                    addFields(
                            field,
                            path + "." + name.toString().replaceAll("^\\d+$", "ID"),
                            items,
                            features));
        } else if (value instanceof List<?> list) {
            if (items) {
                features.add(path + " is a list");
                list.forEach(item -> addFields(item, path + "[]", true, features));
            }
        } else if (value != null) {
            features.add(
                    path
                            + " is a "
                            + (value instanceof String
                                    ? "string"
                                    : value instanceof Boolean ? "boolean" : "number"));
        }
        if (!path.equals("$")) {
            features.add(path + " exists");
        }
    }

    /**
     * Returns each family with its type, and its label names. A gauge has them for each value of
     * the label {@code type}. The values of a counter's labels depend on past events.
     */
    static Set<String> ofMetrics(String scrape) {
        Set<String> features = new TreeSet<>();
        Set<String> gauges = new HashSet<>();
        for (String line : scrape.lines().toList()) {
            Matcher family = TYPE_LINE.matcher(line);
            Matcher sample = SAMPLE.matcher(line);
            if (family.matches()) {
                features.add(family.group(1) + " is a " + family.group(2));
                if (family.group(2).equals("gauge")) {
                    gauges.add(family.group(1));
                }
            } else if (sample.matches()) {
                addLabels(
                        sample.group(1),
                        sample.group(2),
                        gauges.contains(sample.group(1)),
                        features);
            }
        }
        return features;
    }

    private static void addLabels(String name, String labels, boolean gauge, Set<String> features) {
        String series =
                LABEL.matcher(labels)
                        .results()
                        .filter(label -> gauge && label.group(1).equals("type"))
                        .map(label -> name + "{" + label.group() + "}")
                        .findFirst()
                        .orElse(name);
        LABEL.matcher(labels)
                .results()
                .forEach(label -> features.add(series + " has the label " + label.group(1)));
    }
}
