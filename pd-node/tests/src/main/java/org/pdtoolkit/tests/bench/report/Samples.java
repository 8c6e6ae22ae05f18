package org.pdtoolkit.tests.bench.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The measurements of a report. Each line of their file has a measure, a system and a value, with
 * tabs between them. Lines of the measure {@code about} describe the machine and the programs.
 */
public final class Samples {
    private final Map<List<String>, List<String>> values = new HashMap<>();

    /** The runs of one system, in ascending order. */
    record Spread(List<Double> sorted) {
        int count() {
            return sorted.size();
        }

        double median() {
            return (sorted.get((count() - 1) / 2) + sorted.get(count() / 2)) / 2;
        }

        double min() {
            return sorted.get(0);
        }

        double max() {
            return sorted.get(count() - 1);
        }

        /** Returns the number of failed trials of a count. */
        int failures() {
            return (int) sorted.stream().filter(value -> value > 0).count();
        }

        /** Formats a count, such as "0 of 30". */
        String failuresOfAll() {
            return failures() + " of " + count();
        }

        double[] toArray() {
            return sorted.stream().mapToDouble(Double::doubleValue).toArray();
        }
    }

    public Samples(List<String> lines) {
        for (String line : lines) {
            String[] fields = line.split("\t", 3);
            values.computeIfAbsent(List.of(fields[0], fields[1]), key -> new ArrayList<>())
                    .add(fields[2]);
        }
    }

    /** Passes one measurement to {@code scripts/bench/report}, if that is running. */
    public static void report(String measure, String system, double value) {
        String file = System.getenv("PD_BENCH_SAMPLES");
        if (file == null) {
            return;
        }
        try {
            Files.writeString(
                    Path.of(file),
                    String.format(Locale.ROOT, "%s\t%s\t%.3f\n", measure, system, value),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String about(String subject) {
        return values.getOrDefault(List.of("about", subject), List.of("unknown")).get(0);
    }

    /** Returns the samples multiplied by a factor, or null if there are none. */
    Spread of(String measure, String system, double factor) {
        List<Double> sorted =
                values.getOrDefault(List.of(measure, system), List.of()).stream()
                        .map(text -> Double.parseDouble(text) * factor)
                        .sorted()
                        .toList();
        return sorted.isEmpty() ? null : new Spread(sorted);
    }
}
