package org.pdtoolkit.net.observe;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats labels for the Prometheus text format: {@code store="1",type="region_score"}. */
final class Labels {
    private Labels() {}

    static String text(Map<String, String> labels) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(labels).forEach((name, value) -> add(text, name, value));
        return text.toString();
    }

    /** Formats each name with the value at the same index. */
    static String text(String[] names, String... values) {
        if (names.length != values.length) {
            throw new IllegalArgumentException(
                    "expected " + names.length + " label values, got " + values.length);
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < names.length; i++) {
            add(text, names[i], values[i]);
        }
        return text.toString();
    }

    /** Returns a test for formatted labels whose value for {@code name} is an accepted id. */
    static Predicate<String> hasId(String name, LongPredicate accepted) {
        Pattern label = Pattern.compile("(?:^|,)" + name + "=\"(\\d+)(?:-in|-out)?\"");
        return text -> {
            Matcher id = label.matcher(text);
            return id.find() && accepted.test(Long.parseUnsignedLong(id.group(1)));
        };
    }

    private static void add(StringBuilder text, String name, String value) {
        text.append(text.isEmpty() ? "" : ",").append(name).append("=\"");
        text.append(value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"));
        text.append('"');
    }
}
