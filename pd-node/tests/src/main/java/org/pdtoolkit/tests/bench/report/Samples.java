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
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The measurements of a report. Each line of their file has a measure, a system and a value, with
 * tabs between them. Lines of the measure {@code about} describe the machine and the programs.
 */
public final class Samples {
    public static final String FILE = "benchmarks.tsv";

    private static final String PART = "about\tpart ";

    private final List<String> lines;
    private final Map<List<String>, List<String>> values = new HashMap<>();

    /** The runs of one system, in ascending order. */
    record Spread(List<Double> sorted) {
        int count() {
            return sorted.size();
        }

        double median() {
            return Statistics.median(sorted);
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
        this.lines = List.copyOf(lines);
        for (String line : lines) {
            String[] fields = line.split("\t", 3);
            values.computeIfAbsent(List.of(fields[0], fields[1]), key -> new ArrayList<>())
                    .add(fields[2]);
        }
    }

    public static Samples read(Path directory) throws IOException {
        return new Samples(Files.readAllLines(directory.resolve(FILE)));
    }

    /**
     * Returns these samples, with those of a part in place of the earlier ones of its measures.
     *
     * @param about the lines that describe the part's run, which are noted if they differ
     */
    public Samples with(String part, List<String> about, List<String> added) {
        Set<String> measures =
                added.stream().map(line -> line.split("\t", 2)[0]).collect(Collectors.toSet());
        List<String> all = new ArrayList<>(lines);
        all.removeIf(line ->
                measures.contains(line.split("\t", 2)[0]) || line.startsWith(PART + part + "\t"));
        if (!lines.containsAll(about)) {
            all.add(PART + part + "\t" + new Samples(about).origin());
        }
        all.addAll(added);
        return new Samples(all);
    }

    List<String> lines() {
        return lines;
    }

    /** Describes the machine and the servers, also of each part that ran with others. */
    String origin() {
        StringBuilder text =
                new StringBuilder(
                        "Machine: %s. pd-node: %s. pd-server: %s."
                                .formatted(about("machine"), about("pd-node"), about("pd-server")));
        lines.stream()
                .filter(line -> line.startsWith(PART))
                .map(line -> line.substring(PART.length()).split("\t", 2))
                .forEach(part ->
                        text.append("\n\nThe part `" + part[0] + "` ran separately. " + part[1]));
        return text.toString();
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

    private String about(String subject) {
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
