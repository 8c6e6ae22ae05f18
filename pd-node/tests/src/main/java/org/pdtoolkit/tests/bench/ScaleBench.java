package org.pdtoolkit.tests.bench;

import static org.pdtoolkit.tests.bench.ScaleClient.array;
import static org.pdtoolkit.tests.bench.ScaleClient.labelRule;
import static org.pdtoolkit.tests.bench.ScaleClient.range;
import static org.pdtoolkit.tests.bench.ScaleClient.rule;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.ClusterSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures how a member's CPU time and live heap grow when it holds ten times as many placement
 * rules, label rules, keyspaces or stores.
 */
@Command(
        name = "scale",
        description = {
            "A member's CPU time and heap with ten times the rules, keyspaces or stores.",
            "The columns are the CPU time to add all items and to add one, the live heap above"
                    + " that of an empty"
                    + " member, and the CPU time of a restart. The member has only the C1 compiler."
        })
final class ScaleBench extends Benchmark {
    private static final int FACTOR = 10;

    /**
     * One in this many items of the small run is added with its own request, to measure the cost of
     * a single addition. The large run adds the same number individually.
     */
    private static final int SAMPLE_SHARE = 10;

    private static final int BATCH = 1_000;
    private static final int FIRST_STORE = 10;

    /** The number of placement rules whose ranges cover any given key. */
    private static final int OVERLAP = 100;

    private static final List<String> JVM_FLAGS =
            List.of("-Xmx2g", "-XX:CompileThresholdScaling=1");

    private enum Kind {
        RULES,
        LABELS,
        KEYSPACES,
        STORES;

        /** Adds items, in one request if the API supports batches. */
        void add(ScaleClient client, int from, int until) {
            switch (this) {
                case RULES ->
                        client.call("POST", "v1/config/rules", array(from, until, Kind::staggered));
                case LABELS ->
                        client.call(
                                "PATCH",
                                "v1/config/region-label/rules",
                                "{\"sets\":" + array(from, until, Kind::nested) + "}");
                case KEYSPACES ->
                        client.postAll(
                                "v2/keyspaces", from, until, i -> "{\"name\":\"k" + i + "\"}");
                case STORES -> {
                    for (int i = from; i < until; i++) {
                        client.putStore(FIRST_STORE + i);
                    }
                }
            }
        }

        private static String staggered(int i) {
            return rule("tiflash", "table-" + i, "learner", 1, range(i, i + OVERLAP));
        }

        private static String nested(int i) {
            return labelRule("schema/test/t" + i, "[{" + range(i, Integer.MAX_VALUE - i) + "}]");
        }
    }

    /**
     * The resources that a member used for a number of items. Times are CPU time.
     *
     * @param heapMib live heap above that of the empty member
     */
    private record Cost(
            int count,
            double addSeconds,
            double oneMoreMillis,
            double heapMib,
            double restartSeconds) {
        double[] values() {
            return new double[] {addSeconds, oneMoreMillis, heapMib, restartSeconds};
        }
    }

    private static final List<String> COLUMNS =
            List.of("add_cpu_s", "one_more_cpu_ms", "heap_mib", "restart_cpu_s");

    @Option(
            names = "--count",
            description = "The smaller number of rules, label rules and keyspaces.")
    private int items = 10_000;

    @Option(names = "--stores", description = "The smaller number of stores.")
    private int stores = 100;

    @Option(names = "--kinds", split = ",", description = "The items to measure.")
    private List<Kind> kinds = List.of(Kind.values());

    @Override
    void run() throws IOException {
        System.out.printf("%-10s %9s", "kind", "count");
        COLUMNS.forEach(column -> System.out.printf(" %16s", column));
        System.out.println();
        for (Kind kind : kinds) {
            String name = kind.name().toLowerCase(Locale.ROOT);
            int count = kind == Kind.STORES ? stores : items;
            int sample = Math.max(1, count / SAMPLE_SHARE);
            Cost small = measure(kind, count, sample, directory.resolve(name + "-small"));
            print(name, Integer.toString(small.count), small.values());
            Cost large = measure(kind, FACTOR * count, sample, directory.resolve(name + "-large"));
            print(name, Integer.toString(large.count), large.values());
            double[] ratios = large.values();
            for (int i = 0; i < ratios.length; i++) {
                ratios[i] /= small.values()[i];
            }
            print(name, "ratio", ratios);
            double log = Math.log(large.count) / Math.log(small.count);
            print(name, "n log n", new double[] {FACTOR * log, log, FACTOR * log, FACTOR * log});
        }
    }

    private static void print(String kind, String count, double[] values) {
        System.out.printf("%-10s %9s", kind, count);
        for (double value : values) {
            System.out.printf(Locale.ROOT, " %16.2f", value);
        }
        System.out.println();
    }

    private static Cost measure(Kind kind, int count, int sample, Path directory)
            throws IOException {
        // Use long timeouts, so that a busy machine or a full GC does not cause an election.
        List<String> flags = List.of("--election-interval=10s", "--lease=20");
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(1, directory).flags(flags).jvmFlags(name -> JVM_FLAGS))) {
            ScaleClient client = new ScaleClient(cluster);
            client.call("POST", "v1/config", "{\"keyspace.wait-region-split\":false}");

            client.awaitGauges(1);
            double emptyMib = liveMib(cluster);
            double start = cpuSeconds(cluster);
            for (int from = 0; from < count - sample; from += BATCH) {
                kind.add(client, from, Math.min(from + BATCH, count - sample));
            }
            double filled = cpuSeconds(cluster);
            for (int i = count - sample; i < count; i++) {
                kind.add(client, i, i + 1);
            }
            double end = cpuSeconds(cluster);
            if (kind == Kind.STORES) {
                // The gauges are a large part of the heap that a store takes.
                client.awaitGauges(FIRST_STORE + count - 1);
            }
            double heapMib = liveMib(cluster) - emptyMib;
            client.restart();
            return new Cost(
                    count,
                    end - start,
                    1_000 * (end - filled) / sample,
                    heapMib,
                    cpuSeconds(cluster));
        }
    }

    private static double cpuSeconds(ProcessCluster cluster) {
        return ProcessUsage.cpu(ProcessUsage.of(cluster.nodes().getFirst()));
    }

    /** Returns the member's live heap after a full GC, in MiB. */
    private static double liveMib(ProcessCluster cluster) throws IOException {
        return LiveHeap.of(cluster.nodes().get(0).pid()).mib();
    }
}
