package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.StallingDisk;

/**
 * Runs pd-node and PD side by side under the same faults, and counts their leader changes and their
 * seconds without timestamps. Every case starts new clusters. Run by {@code
 * scripts/bench/stability}.
 */
public final class StabilityBench {
    private static final List<String> SIDES = List.of("ours", "theirs");

    /** The results of one case, in the order of {@link #SIDES}. */
    private record Row(StabilityCase fault, int members, List<StabilitySide.Result> results) {}

    private final Path directory;
    private final Duration length;
    private final long seed;
    private final List<Path> programs;
    private volatile StallingDisk disk;

    private StabilityBench(Path directory, Duration length, long seed, List<Path> programs) {
        this.directory = directory;
        this.length = length;
        this.seed = seed;
        this.programs = programs;
    }

    private Row run(StabilityCase fault, int members) throws IOException, InterruptedException {
        Path logs = directory.resolve(fault.name() + "x" + members);
        List<StabilitySide> sides = new ArrayList<>();
        try {
            disk = fault.kind() == StabilityCase.Kind.FSYNC ? StallingDisk.create(logs) : null;
            Path data = disk == null ? logs : disk.root();
            for (int i = 0; i < programs.size(); i++) {
                String name = SIDES.get(i);
                sides.add(
                        new StabilitySide(
                                programs.get(i),
                                members,
                                data.resolve(name),
                                logs.resolve(name),
                                fault.affectsLinks(),
                                seed));
            }
            sides.forEach(StabilitySide::start);
            sides.forEach(StabilitySide::awaitTimestamps);
            sides.forEach(StabilitySide::beginMeasuring);
            fault.inject(sides, disk, length, seed);
            return new Row(fault, members, sides.stream().map(StabilitySide::finish).toList());
        } finally {
            sides.forEach(StabilitySide::close);
            removeDisk();
        }
    }

    private synchronized void removeDisk() {
        if (disk != null) {
            disk.close();
            disk = null;
        }
    }

    /** Cleans up after Ctrl-C. A paused server would not react to the signal. */
    private void abort() {
        ProcessHandle.current()
                .children()
                .filter(child -> !StallingDisk.isStall(child))
                .forEach(ProcessHandle::destroyForcibly);
        removeDisk();
    }

    private static String line(Row row) {
        StringJoiner changes = new StringJoiner(" / ");
        StringJoiner seconds = new StringJoiner(" / ");
        for (StabilitySide.Result result : row.results()) {
            changes.add(Integer.toString(result.leaderChanges()));
            seconds.add(String.format(Locale.ROOT, "%.1f", result.outageSeconds()));
        }
        return line(row.fault().name(), Integer.toString(row.members()), changes, seconds);
    }

    private static String line(Object... columns) {
        return String.format(Locale.ROOT, "%-12s %-8s %-16s %s", columns);
    }

    private static String json(Row row) {
        StringJoiner fields = new StringJoiner(",", "{", "}");
        fields.add("\"case\":\"" + row.fault().name() + "\",\"members\":" + row.members());
        for (int i = 0; i < row.results().size(); i++) {
            StabilitySide.Result result = row.results().get(i);
            fields.add(
                    String.format(
                            Locale.ROOT,
                            "\"%s\":{\"leader_changes\":%d,\"seconds_without_timestamps\":%.2f,"
                                    + "\"violations\":%d}",
                            SIDES.get(i),
                            result.leaderChanges(),
                            result.outageSeconds(),
                            result.violations().size()));
        }
        return fields.toString();
    }

    /** Runs all cases and prints the results. Returns whether all timestamps were in order. */
    private boolean runAll(List<StabilityCase> faults, List<Integer> sizes)
            throws IOException, InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (int members : sizes) {
            for (StabilityCase fault : faults) {
                if (members > 1 || !fault.affectsLinks()) {
                    System.err.println("bench: " + fault.name() + ", members: " + members);
                    rows.add(run(fault, members));
                    System.err.println("bench:   " + line(rows.getLast()));
                }
            }
        }
        System.out.println(programs.size() == 1 ? "pd-node" : "pd-node / PD");
        System.out.println(line("CASE", "MEMBERS", "LEADER CHANGES", "SECONDS WITHOUT TIMESTAMPS"));
        rows.forEach(row -> System.out.println(line(row)));
        List<String> violations =
                rows.stream()
                        .flatMap(row -> row.results().stream())
                        .flatMap(result -> result.violations().stream())
                        .toList();
        violations.forEach(System.err::println);
        System.out.printf(
                Locale.ROOT,
                "{\"java\":%d,\"seconds\":%d,\"seed\":%d,\"cases\":[%s]}%n",
                Runtime.version().feature(),
                length.toSeconds(),
                seed,
                String.join(",", rows.stream().map(StabilityBench::json).toList()));
        return violations.isEmpty();
    }

    /**
     * Prints a table and one JSON line. Exits with code 1 if timestamps were repeated or out of
     * order or a case could not run, and with code 2 for an invalid case.
     *
     * <p>Arguments: an empty directory, the cases, the cluster sizes, the seconds per case, the
     * seed, the pd-node program, and optionally the pd-server program.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<StabilityCase> faults;
        try {
            faults = Stream.of(arguments[1].split(",")).map(StabilityCase::parse).toList();
        } catch (IllegalArgumentException e) {
            System.err.println("scripts/bench/stability: " + e.getMessage() + "; see --help");
            System.exit(2);
            return;
        }
        StabilityBench bench =
                new StabilityBench(
                        Path.of(arguments[0]),
                        Duration.ofSeconds(Long.parseLong(arguments[3])),
                        Long.parseLong(arguments[4]),
                        Stream.of(arguments).skip(5).map(Path::of).toList());
        Runtime.getRuntime().addShutdownHook(new Thread(bench::abort));
        List<Integer> sizes = Stream.of(arguments[2].split(",")).map(Integer::valueOf).toList();
        try {
            System.exit(bench.runAll(faults, sizes) ? 0 : 1);
        } catch (UnsupportedOperationException e) {
            System.err.println("bench: " + e.getMessage() + "; leave out fsync with --cases");
            System.exit(1);
        } catch (RuntimeException e) {
            System.err.println("bench: " + e);
            System.exit(1);
        }
    }
}
