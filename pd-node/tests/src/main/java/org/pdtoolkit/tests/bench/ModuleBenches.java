package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.pdtoolkit.tests.bench.report.Samples;
import org.pdtoolkit.tests.process.ProcessCluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The benchmarks whose code is in other modules, and runs in a JVM of its own. */
final class ModuleBenches {
    private static final String SIMULATOR = "org.pdtoolkit.tools.simulator.";
    private static final List<String> QUICK_JVM =
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private ModuleBenches() {}

    /** Returns the command of a JVM that also has these classes of the checkout. */
    private static ProcessBuilder java(List<String> classes, List<String> flags, Object... words) {
        StringJoiner path = new StringJoiner(":");
        classes.forEach(entry -> path.add(Programs.ROOT + "/" + entry));
        path.add(System.getProperty("java.class.path"));
        return Programs.command(
                        System.getProperty("java.home") + "/bin/java",
                        flags,
                        "-cp",
                        path,
                        List.of(words))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    @Command(
            name = "balance",
            description = {
                "Scheduling cases on simulated stores, each beside its computed minimum.",
                "Data is counted in regions of average size. All cases take about an hour."
            })
    static final class Balance extends Comparison {
        /** The long lease keeps the leader on a busy machine. */
        private static final String CONFIG =
                "lease = 30\n[pd-server]\ndashboard-address = \"none\"\n";

        private static final List<String> CASES =
                List.of(
                        ("scale-out scale-out-full scale-in replace disks uneven-zones restart"
                                        + " two-lost"
                                        + " hot-read hot-write noise-60 noise-79 noise-83"
                                        + " leader-change")
                                .split(" "));

        @Option(names = "--cases", split = ",", description = "The cases of BalanceCases.")
        private List<String> cases = CASES;

        @Option(
                names = "--seeds",
                split = ",",
                description = "Seeds of the placement and the noise. Their runs overlap.")
        private List<Integer> seeds = List.of(1);

        @Option(names = "--stores", description = "TiKV stores, 6 to 1000, instead of the case's.")
        private int stores;

        @Option(
                names = "--unequal",
                description = "Gives the largest region ten times the size of the smallest.")
        private boolean unequal;

        @Option(
                names = "--tiflash",
                description = "Adds TiFlash stores, with a learner of each region.")
        private boolean tiflash;

        @Option(
                names = "--virtual",
                description = "Runs pd-node's scheduling alone, in virtual time.")
        private boolean virtual;

        @Override
        void run() throws Exception {
            require(
                    CASES.containsAll(cases),
                    "invalid --cases " + cases + ": expected some of " + CASES);
            require(stores == 0 || (stores >= 6 && stores <= 1_000), "--stores takes 6 to 1000");
            ExecutorService threads = Executors.newCachedThreadPool();
            List<Future<Void>> runs = new ArrayList<>();
            for (int seed : seeds) {
                // The cases mostly wait for the store limits, but the servers' starts need CPU.
                Timing.sleep(runs.isEmpty() || virtual ? 0 : 15_000);
                for (String system : virtual ? List.of(OURS) : systems()) {
                    runs.add(threads.submit(() -> runCases(system, seed)));
                }
            }
            for (Future<Void> run : runs) {
                run.get();
            }
        }

        private Void runCases(String system, int seed) throws IOException, InterruptedException {
            for (String name : cases) {
                try (ProcessCluster cluster =
                        virtual
                                ? null
                                : start(system, name.equals("leader-change") ? 2 : 1, CONFIG)) {
                    String output =
                            Programs.output(
                                    java(
                                            List.of("pd-node/tools/target/test-classes"),
                                            QUICK_JVM,
                                            SIMULATOR + "BalanceBench",
                                            virtual ? "virtual" : cluster.leaderUrl(),
                                            name,
                                            stores,
                                            seed,
                                            unequal,
                                            tiflash));
                    for (String[] fields : output.lines().map(line -> line.split("\t")).toList()) {
                        recordIfAny(name + " " + fields[0], system, fields[2]);
                        recordIfAny(name + " " + fields[0] + ", minimum", system, fields[1]);
                    }
                }
            }
            return null;
        }

        private void recordIfAny(String measure, String system, String value) {
            if (!value.equals("-")) {
                record(measure, system, Double.parseDouble(value));
            }
        }
    }

    @Command(
            name = "placement",
            description = {
                "The generated clusters in which scheduling avoidably breaks a placement rule.",
                "With --keep, each file SYSTEM-SEED/violations has the operators that broke one."
            })
    static final class Placement extends Comparison {
        @Option(names = "--clusters", description = "Clusters, each with four ports.")
        private int clusters = 30;

        @Option(names = "--seed", description = "The seed of the first cluster.")
        private int seed = 1;

        @Option(names = "--overlap", description = "Clusters that run at once, each for 100 s.")
        private int overlap = 10;

        @Override
        void run() throws Exception {
            ProcessBuilder trials =
                    java(
                            List.of(
                                    "pd-node/tools/target/test-classes",
                                    "pd-node/schedule/target/test-classes"),
                            QUICK_JVM,
                            SIMULATOR + "PlacementBench",
                            directory,
                            Integer.getInteger("test.ports", 23_400),
                            seed,
                            clusters,
                            overlap);
            systems().forEach(system -> trials.command().add(server(system)));
            // The optimising compilers of ten servers would take both cores.
            trials.environment()
                    .put("PD_NODE_JAVA_OPTS", "-Xmx512m " + String.join(" ", QUICK_JVM));
            Programs.output(trials)
                    .lines()
                    .map(line -> line.split("\t"))
                    .forEach(fields ->
                            Samples.report(
                                    "placement broken", fields[0], Double.parseDouble(fields[2])));
        }
    }

    @Command(
            name = "storage",
            description = {
                "The storage backends beside each other and beside raw writes, on the disk of"
                        + " --dir.",
                "to_raw is the backend's time divided by that of write and fdatasync."
            })
    static final class Storage extends Benchmark {
        @Option(
                names = "--backends",
                split = ",",
                description = "Ratios are relative to the first.")
        private List<String> backends = List.of("file", "h2");

        @Option(names = "--seconds", description = "Duration of each batch size and backend.")
        private int seconds = 8;

        @Option(names = "--keys", description = "Keys in the ordered store, and regions.")
        private int keys = 1_000_000;

        @Option(names = "--mib", description = "The size of the snapshot.")
        private int mib = 256;

        @Option(names = "--json", description = "Prints one JSON object per line.")
        private boolean json;

        @Option(
                names = "--writes",
                paramLabel = "SECONDS",
                description =
                        "Instead counts the bytes that a member writes per put, and in this"
                                + " idle time.")
        private int writes;

        @Option(
                names = "--overwrite",
                paramLabel = "MINUTES",
                description =
                        "Instead overwrites a member's keys, and fails if its disk usage keeps"
                                + " growing.")
        private int overwrite;

        @Option(names = "--data-mib", description = "The live data for --overwrite.")
        private int dataMib = 100;

        @Override
        void run() throws Exception {
            if (writes > 0 || overwrite > 0) {
                DiskBench.run(directory, backends, json, writes, overwrite, dataMib);
                return;
            }
            Programs.output(
                    java(
                                    List.of("spi/tck/target/classes"),
                                    List.of("-Xmx1g", "-XX:+UseParallelGC"),
                                    "org.pdtoolkit.storage.tck.bench.StorageBenchmark",
                                    directory,
                                    String.join(",", backends),
                                    seconds,
                                    keys,
                                    mib,
                                    json)
                            .redirectOutput(ProcessBuilder.Redirect.INHERIT));
        }
    }

    @Command(
            name = "raft",
            description = {
                "The Raft core alone, with JMH: three nodes on one thread replicate entries.",
                "One operation is an entry of 256 bytes that all three have applied."
            })
    static final class Raft extends Benchmark {
        @Parameters(description = "JMH's options, such as -f 1 -wi 3 -i 3.")
        private List<String> options = List.of();

        @Override
        void run() throws Exception {
            ProcessBuilder jmh =
                    java(
                            List.of(
                                    "pd-node/raft/bench/target/classes",
                                    "pd-node/raft/bench/target/lib/*"),
                            List.of(),
                            "org.openjdk.jmh.Main",
                            "-prof",
                            "gc",
                            "-jvmArgs",
                            "-Xms512m -Xmx512m -XX:+UseParallelGC");
            jmh.command().addAll(options);
            Programs.output(jmh.redirectOutput(ProcessBuilder.Redirect.INHERIT));
        }
    }
}
