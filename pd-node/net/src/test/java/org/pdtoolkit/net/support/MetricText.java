package org.pdtoolkit.net.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the Prometheus text format and fails on input that Prometheus would reject. */
public final class MetricText {
    private static final Pattern HEAD =
            Pattern.compile("# (HELP|TYPE) ([a-zA-Z_:][a-zA-Z0-9_:]*) (.+)");

    private static final Pattern SAMPLE =
            Pattern.compile("([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\\{(.*)\\})? (\\S+)");

    private static final Pattern LABELS =
            Pattern.compile(
                    "[a-zA-Z_][a-zA-Z0-9_]*=\"(?:[^\"\\\\]|\\\\.)*\""
                            + "(?:,[a-zA-Z_][a-zA-Z0-9_]*=\"(?:[^\"\\\\]|\\\\.)*\")*");

    private MetricText() {}

    /** Returns all sample values, keyed by metric name and labels as written. */
    public static Map<String, Double> read(String text) {
        Map<String, String> types = new HashMap<>();
        Map<String, Double> samples = new TreeMap<>();
        String family = null;
        for (String line : text.lines().toList()) {
            if (line.startsWith("#")) {
                Matcher head = HEAD.matcher(line);
                assertTrue(head.matches(), line);
                if (head.group(1).equals("HELP")) {
                    family = head.group(2);
                } else {
                    assertEquals(family, head.group(2), "TYPE follows its HELP");
                    assertNull(types.put(family, head.group(3)), "twice: " + line);
                }
                continue;
            }
            Matcher sample = SAMPLE.matcher(line);
            assertTrue(sample.matches(), line);
            assertNotNull(types.get(family), line);
            String name = sample.group(1);
            if (types.get(family).matches("histogram|summary")) {
                name = name.replaceFirst("_(bucket|sum|count)$", "");
            }
            assertEquals(family, name, "a figure stands under its own name");
            String labels = sample.group(2);
            assertTrue(labels == null || LABELS.matcher(labels).matches(), line);
            String key = line.substring(0, line.lastIndexOf(' '));
            String number = sample.group(3).replace("Inf", "Infinity");
            assertNull(samples.put(key, Double.valueOf(number)), "twice: " + key);
        }
        return samples;
    }
}
