package org.pdtoolkit.tests.bench.soak;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Judges and charts the samples of a run. */
final class ResourceReport {
    private static final String BARS = "_.:-=+*#";
    private static final int WIDTH = 60;

    private ResourceReport() {}

    /** Prints a chart per measure, adds the violations, and returns the trends as JSON. */
    static String judge(List<Sample> samples, int regions, Violations violations, PrintStream out) {
        Map<String, List<Sample>> members =
                samples.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Sample::member, TreeMap::new, Collectors.toList()));
        StringJoiner json = new StringJoiner(",", "{", "}");
        for (Measure measure : Measure.values()) {
            double top =
                    samples.stream()
                            .mapToDouble(sample -> sample.values().get(measure))
                            .max()
                            .orElse(0);
            out.println(
                    measure.label() + " over time, from 0 to " + Math.round(top) + " as " + BARS);
            StringJoiner trends = new StringJoiner(",", "\"" + measure.label() + "\":{", "}");
            members.forEach((member, own) -> {
                Trend trend = Trend.of(own, measure, measure.limit(regions));
                out.println("  " + member + " " + chart(own, measure, top) + " " + trend);
                trends.add("\"" + member + "\":" + trend.json());
                if (trend.isViolation()) {
                    violations.add(measure.label() + " of " + member + " is " + trend);
                }
            });
            json.add(trends.toString());
        }
        return json.toString();
    }

    /** Returns one line in which each character shows the largest of its samples. */
    private static String chart(List<Sample> samples, Measure measure, double top) {
        int[] heights = new int[Math.min(WIDTH, samples.size())];
        for (int i = 0; i < samples.size(); i++) {
            int column = i * heights.length / samples.size();
            long height =
                    Math.round(samples.get(i).values().get(measure) / top * (BARS.length() - 1));
            heights[column] = Math.max(heights[column], (int) height);
        }
        StringBuilder line = new StringBuilder();
        for (int height : heights) {
            line.append(BARS.charAt(height));
        }
        return line.toString();
    }
}
