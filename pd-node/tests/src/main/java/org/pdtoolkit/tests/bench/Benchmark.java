package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.tests.bench.report.Samples;
import org.pdtoolkit.tests.bench.report.Statistics;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.ClusterSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options, the directory and the table of results that the benchmarks share. */
abstract class Benchmark implements Callable<Integer> {
    static final String OURS = "ours";
    static final String THEIRS = "theirs";
    static final String HEADER = "%-72s         OURS       THEIRS   RATIO%n";

    @Spec private CommandSpec spec;

    @Option(
            names = "--dir",
            description = "Where to create the directory for data and logs (target).")
    private Path parent;

    @Option(names = "--keep", description = "Keeps the data and logs, as after a failure.")
    private boolean keep;

    /** The values of each measure and system. */
    private final Map<String, Map<String, List<Double>>> results = new LinkedHashMap<>();

    /** The new directory of this run. */
    Path directory;

    private volatile boolean finished;

    /** Runs the benchmark, and throws if a response is wrong or a guarantee is violated. */
    abstract void run() throws Exception;

    @Override
    public Integer call() throws Exception {
        Path base = parent == null ? Programs.ROOT.resolve("target") : parent.toAbsolutePath();
        directory =
                Files.createTempDirectory(
                        Files.createDirectories(base), "bench-" + spec.name() + "-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::cleanUpIfInterrupted));
        try {
            run();
        } catch (ParameterException e) {
            Directories.deleteAll(directory);
            throw e;
        } catch (Exception e) {
            say("%s failed: %s%nThe data and logs are in %s", spec.name(), e, directory);
            return 1;
        } finally {
            finished = true;
        }
        printMedians();
        if (keep) {
            say("the data and logs are in %s", directory);
        } else {
            Directories.deleteAll(directory);
        }
        return 0;
    }

    /** Deletes the directory after a signal. No later run would, because its name is unique. */
    private void cleanUpIfInterrupted() {
        if (finished) {
            return;
        }
        Programs.killAll();
        try {
            if (!keep) {
                Directories.deleteAll(directory);
            }
        } catch (IOException e) {
            say("cannot delete %s: %s", directory, e);
        }
        // The benchmark's threads still run, and may have started another server.
        Programs.killAll();
    }

    static void say(String format, Object... values) {
        System.err.println("bench: " + String.format(Locale.ROOT, format, values));
    }

    /** Ends the benchmark with a usage error unless the options are valid. */
    void require(boolean valid, String message) {
        if (!valid) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    /** Returns the program that the option names, or else the one in PATH. */
    String program(Path given, String name, String option) {
        Optional<String> found = Programs.find(given, name);
        require(
                found.isPresent(),
                (given == null ? name : given) + " not found; pass " + option + " FILE");
        return found.orElseThrow();
    }

    /** Adds a sample to the final table, and to the report if that is running. */
    synchronized void record(String measure, String system, double value) {
        say("%s, %s: %.3f", measure, system, value);
        results.computeIfAbsent(measure, unused -> new HashMap<>())
                .computeIfAbsent(system, unused -> new ArrayList<>())
                .add(value);
        Samples.report(measure, system, value);
    }

    private void printMedians() {
        if (!results.isEmpty()) {
            System.out.printf("%n" + HEADER, "MEDIAN");
        }
        results.forEach((measure, values) -> {
            double ours = Statistics.median(values.getOrDefault(OURS, List.of()));
            printRow(measure, ours, Statistics.median(values.getOrDefault(THEIRS, List.of())));
            values.forEach((system, samples) -> {
                if (!system.equals(OURS) && !system.equals(THEIRS)) {
                    printRow(measure + ", " + system, ours, Statistics.median(samples));
                }
            });
        });
    }

    /** Prints two values and their ratio, with a dash for NaN. */
    static void printRow(String name, double ours, double theirs) {
        String cells =
                String.format(Locale.ROOT, "%12.3f %12.3f %7.2f", ours, theirs, ours / theirs);
        System.out.printf("%-72s %s%n", name, cells.replace("NaN", "  -"));
    }

    /**
     * Returns a cluster that has not started yet, in a new directory.
     *
     * @param config the members' configuration file
     * @param tls the clients' files from {@link #certificates}, for mutual TLS
     */
    ProcessCluster cluster(
            String program, int members, String config, Optional<TlsFiles> tls, String... flags)
            throws IOException {
        Path home = Files.createTempDirectory(directory, Path.of(program).getFileName() + "-");
        ClusterSpec cluster = ClusterSpec.of(members, home).program(program);
        if (!config.isEmpty()) {
            cluster.flags("--config=" + Files.writeString(home.resolve("pd.toml"), config));
        }
        if (tls.isPresent()) {
            cluster.flags(ProcessCluster.flags(tlsFiles("server")));
        }
        ProcessCluster processes = new ProcessCluster(cluster.flags(flags), tls);
        processes.nodes().forEach(node -> node.with(nodeVariables()));
        return processes;
    }

    /** Returns the user's settings for pd-node, such as PD_NODE_HEAP. */
    static Map<String, String> nodeVariables() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.keySet().removeIf(name -> !name.startsWith("PD_NODE_"));
        return variables;
    }

    /** Issues certificates for loopback, once, and returns those of the clients. */
    TlsFiles certificates() throws IOException, InterruptedException {
        Path tls = directory.resolve("tls");
        if (!Files.exists(tls)) {
            Programs.output(
                    Programs.NODE,
                    "certs",
                    "init",
                    tls,
                    "--member=server=127.0.0.1",
                    "--client=client");
        }
        return tlsFiles("client");
    }

    TlsFiles tlsFiles(String name) {
        Path tls = directory.resolve("tls");
        return new TlsFiles(
                tls.resolve(name + ".pem"),
                tls.resolve(name + "-key.pem"),
                Optional.of(tls.resolve("ca.pem")));
    }
}
