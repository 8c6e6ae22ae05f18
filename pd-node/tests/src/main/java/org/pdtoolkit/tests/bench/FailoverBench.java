package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.stream.DoubleStream;
import org.pdtoolkit.tests.bench.report.Statistics;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.KvWriter;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Repeatedly kills, pauses and transfers the leader of a cluster under load. Reports how long
 * timestamps were unavailable, whether they stayed unique and ordered, and whether an acknowledged
 * write was lost.
 */
public final class FailoverBench {
    private static final Duration PATIENCE = Duration.ofSeconds(240);
    private static final int COUNT_MAX = 64;

    /**
     * The faults to inject into the leader.
     *
     * @param countMax maximum number of timestamps per request
     * @param timed whether to measure durations accurately, which needs much more load
     * @param beforeKill called before each kill with the number of kills so far
     */
    public record Plan(
            int kills,
            int pauses,
            int transfers,
            int countMax,
            boolean timed,
            IntConsumer beforeKill) {
        /**
         * Creates a plan that does not measure durations, for tests that check only correctness.
         */
        public Plan(int kills, int pauses, int transfers, IntConsumer beforeKill) {
            this(kills, pauses, transfers, COUNT_MAX, false, beforeKill);
        }

        /**
         * Returns how many responses each client must receive between two faults. A run that
         * measures durations needs more, so that the members reach a steady state.
         */
        int responsesBetweenFaults() {
            return timed ? 200 : 40;
        }
    }

    /**
     * The measurements of a run.
     *
     * @param killGapMillis longest time without a timestamp around each kill
     * @param pauseMillis time from pausing the leader's process until another member leads
     * @param transferGapMillis longest time without a timestamp around each planned transfer
     */
    public record Result(
            double[] killGapMillis,
            double[] pauseMillis,
            double[] transferGapMillis,
            long timestampCalls,
            long timestamps,
            List<String> violations,
            int writesAcknowledged,
            List<Integer> writesLost) {

        public boolean holds() {
            return violations.isEmpty() && writesLost.isEmpty();
        }

        /** Returns the result as one line of JSON. */
        public String json() {
            return String.format(
                    Locale.ROOT,
                    "{\"kills\":%d,\"kill_gap_ms\":%s,\"pauses\":%d,\"paused_replaced_ms\":%s,"
                            + "\"transfers\":%d,\"transfer_gap_ms\":%s,"
                            + "\"timestamp_calls\":%d,\"timestamps\":%d,\"violations\":%d,"
                            + "\"writes_acknowledged\":%d,"
                            + "\"writes_lost\":%d}",
                    killGapMillis.length,
                    percentiles(killGapMillis),
                    pauseMillis.length,
                    percentiles(pauseMillis),
                    transferGapMillis.length,
                    percentiles(transferGapMillis),
                    timestampCalls,
                    timestamps,
                    violations.size(),
                    writesAcknowledged,
                    writesLost.size());
        }

        private static String percentiles(double[] values) {
            List<Double> all = Arrays.stream(values).boxed().toList();
            if (all.isEmpty()) {
                return "null";
            }
            return String.format(
                    Locale.ROOT,
                    "{\"min\":%.1f,\"p50\":%.1f,\"p90\":%.1f,\"p95\":%.1f,\"max\":%.1f}",
                    DoubleStream.of(0, 0.5, 0.9, 0.95, 1)
                            .mapToObj(share -> Statistics.quantile(all, share))
                            .toArray());
        }
    }

    private final ProcessCluster cluster;
    private final Plan plan;
    private final List<TsoClient> clients = new ArrayList<>();

    private FailoverBench(ProcessCluster cluster, Plan plan) {
        this.cluster = cluster;
        this.plan = plan;
    }

    /**
     * Runs the plan on a new cluster.
     *
     * @param storages storage backend of each member
     */
    public static Result run(List<String> storages, Path directory, Plan plan) {
        try (ProcessCluster cluster = new ProcessCluster(ClusterSpec.of(storages, directory))) {
            cluster.start();
            return run(cluster, plan);
        }
    }

    /** Runs the plan on a running cluster, and leaves the cluster running. */
    public static Result run(ProcessCluster cluster, Plan plan) {
        cluster.awaitLeader(PATIENCE);
        return new FailoverBench(cluster, plan).measure();
    }

    private Result measure() {
        KvWriter writer = new KvWriter(cluster.endpoints()).start();
        double[] killGaps = new double[plan.kills()];
        double[] pauseTimes = new double[plan.pauses()];
        double[] transferGaps = new double[plan.transfers()];
        try {
            for (int i = 0; i < 2; i++) {
                TsoClient client = new TsoClient(cluster.endpoints(), i, plan.countMax());
                clients.add((plan.timed() ? client.eager() : client).start());
            }
            awaitTimestamps((plan.timed() ? 5 : 1) * plan.responsesBetweenFaults());
            List<long[]> killSpans = new ArrayList<>();
            for (int i = 0; i < plan.kills(); i++) {
                plan.beforeKill().accept(i);
                killSpans.add(killLeader(i));
            }
            for (int i = 0; i < plan.pauses(); i++) {
                pauseTimes[i] = pauseLeader(i);
            }
            List<long[]> transferSpans = new ArrayList<>();
            for (int i = 0; i < plan.transfers(); i++) {
                transferSpans.add(transferLeader(i));
            }
            stop(writer);
            fill(killGaps, killSpans);
            fill(transferGaps, transferSpans);
            List<TsoHistory> histories = clients.stream().map(TsoClient::history).toList();
            return new Result(
                    killGaps,
                    pauseTimes,
                    transferGaps,
                    histories.stream().mapToLong(TsoHistory::size).sum(),
                    histories.stream().mapToLong(TsoHistory::timestamps).sum(),
                    TsoHistory.violations(histories),
                    writer.acknowledged(),
                    writer.lost());
        } finally {
            stop(writer);
        }
    }

    private void stop(KvWriter writer) {
        clients.forEach(TsoClient::close);
        writer.close();
    }

    private void fill(double[] gaps, List<long[]> spans) {
        for (int i = 0; i < gaps.length; i++) {
            long[] span = spans.get(i);
            long gap = 0;
            for (TsoClient client : clients) {
                gap = Math.max(gap, client.history().longestGapNanos(span[0], span[1]));
            }
            gaps[i] = gap / 1e6;
        }
    }

    private long[] killLeader(int round) {
        NodeProcess leader = cluster.node(cluster.awaitLeader(PATIENCE));
        long from = System.nanoTime();
        leader.kill();
        awaitTimestamps(plan.responsesBetweenFaults());
        long until = System.nanoTime();
        leader.start();
        cluster.awaitAll(PATIENCE);
        cluster.awaitLeader(PATIENCE);
        String url = cluster.clientUrl(leader.name());
        Await.until(
                leader.name() + " back in the cluster",
                PATIENCE,
                () -> cluster.endpoints().members(url).map(m -> m.hasLeader()).orElse(false));
        awaitTimestamps(plan.responsesBetweenFaults());
        progress("kill", round, from, until);
        return new long[] {from, until};
    }

    /**
     * Pauses the leader and polls only the other members, because a call to the paused process
     * would block.
     */
    private double pauseLeader(int round) {
        NodeProcess leader = cluster.node(cluster.awaitLeader(PATIENCE));
        List<String> others = new ArrayList<>(cluster.clientUrls());
        others.remove(cluster.clientUrl(leader.name()));
        long from = System.nanoTime();
        leader.pause();
        long until;
        try {
            Await.until(
                    "leader in place of the paused " + leader.name(),
                    PATIENCE,
                    () -> others.stream().anyMatch(this::leads));
            until = System.nanoTime();
            // Let the new leader allocate timestamps, so that the paused leader's TSO state is
            // stale when it resumes.
            awaitTimestamps(plan.responsesBetweenFaults());
        } finally {
            leader.resume();
        }
        awaitTimestamps(plan.responsesBetweenFaults());
        progress("pause", round, from, until);
        return (until - from) / 1e6;
    }

    private boolean leads(String url) {
        return cluster.endpoints()
                .members(url)
                .filter(members -> members.getLeader().getClientUrlsList().contains(url))
                .isPresent();
    }

    private long[] transferLeader(int round) {
        String leader = cluster.awaitLeader(PATIENCE);
        int from = cluster.nodes().indexOf(cluster.node(leader));
        String target = cluster.nodes().get((from + 1) % cluster.nodes().size()).name();
        long begun = System.nanoTime();
        cluster.transferLeader(target, PATIENCE);
        awaitTimestamps(plan.responsesBetweenFaults());
        long until = System.nanoTime();
        progress("transfer", round, begun, until);
        return new long[] {begun, until};
    }

    private static void progress(String what, int round, long from, long until) {
        System.err.printf(
                Locale.ROOT,
                "%s %d: settled after %d ms%n",
                what,
                round + 1,
                (until - from) / 1_000_000);
    }

    private void awaitTimestamps(int count) {
        TsoClient.awaitMore(clients, count, PATIENCE);
    }

    @Command(
            name = "faults",
            description = {
                "Kills, pauses and transfers pd-node's leader under load, and checks the"
                        + " guarantees.",
                "Prints the milliseconds without a timestamp or a leader as JSON."
            })
    static final class Faults extends Benchmark {
        @Option(names = "--kills", description = "Kills of the leader.")
        private int kills = 20;

        @Option(names = "--pauses", description = "Pauses of the leader.")
        private int pauses = 5;

        @Option(names = "--transfers", description = "Leader transfers.")
        private int transfers = 10;

        @Option(names = "--storages", split = ",", description = "The backend of each member.")
        private List<String> storages = List.of("file", "file", "file");

        @Option(names = "--count", description = "The most timestamps in one request.")
        private int countMax = COUNT_MAX;

        @Override
        void run() throws IOException {
            Plan plan = new Plan(kills, pauses, transfers, countMax, true, killed -> {});
            Result result = FailoverBench.run(storages, directory, plan);
            System.out.println(result.json());
            if (!result.holds()) {
                throw new IllegalStateException("a guarantee was violated: " + result.violations());
            }
        }
    }
}
