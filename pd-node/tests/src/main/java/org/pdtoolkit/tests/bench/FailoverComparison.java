package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills the leaders of each system in turns, and times the return of a member. */
@Command(
        name = "failover",
        description = {
            "Seconds without timestamps after kill -9 of the leader, and until a quorum is back.",
            "The system 'tuned' is pd-server with its shortest timeouts."
        })
final class FailoverComparison extends Comparison {
    private static final int KILLS = 3;
    private static final int RETURNS = 2;

    /** pd-server gives up the leadership if it campaigns more than three times in five minutes. */
    private static final int PD_TRANSFERS_MAX = 6;

    /** Each transfer with a longer pause is listed. */
    private static final int NOTICEABLE_MILLIS = 100;

    /** How long the quorum stays lost. Both servers' leaders and leases have expired by then. */
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    /** The lease is in whole seconds, and etcd needs five ticks in an election timeout. */
    private static final String TUNED =
            "lease = 1\ntick-interval = \"1ms\"\nelection-interval = \"5ms\"\n";

    @Option(names = "--rounds", description = "Clusters of each system, with three kills each.")
    private int rounds = 2;

    @Option(
            names = "--transfers",
            description = "Instead transfers the leader this often; pd-server's at most six times.")
    private int transfers;

    @Override
    void run() throws IOException, InterruptedException {
        List<String> systems = new ArrayList<>(systems());
        if (transfers == 0 && systems.contains(THEIRS)) {
            systems.add("tuned");
        }
        for (int round = 0; round < (transfers > 0 ? 1 : rounds); round++) {
            for (String system : systems) {
                boolean tuned = system.equals("tuned");
                try (ProcessCluster cluster = start(system, 3, tuned ? TUNED : "")) {
                    measure(
                            system,
                            cluster,
                            system.equals(OURS)
                                    ? transfers
                                    : Math.min(transfers, PD_TRANSFERS_MAX));
                    for (int i = 0; transfers == 0 && i < RETURNS && !tuned; i++) {
                        restoreQuorum(system, cluster);
                    }
                }
            }
        }
    }

    /** Kills both followers, and times one's start until the first timestamp. */
    private void restoreQuorum(String system, ProcessCluster cluster) throws InterruptedException {
        String leader = cluster.awaitLeader();
        List<NodeProcess> followers =
                cluster.nodes().stream().filter(node -> !node.name().equals(leader)).toList();
        followers.forEach(NodeProcess::kill);
        Thread.sleep(OUTAGE.toMillis());
        try (TsoClient client = new TsoClient(cluster.endpoints(), 0, 1).eager().start()) {
            long from = System.nanoTime();
            followers.get(0).start();
            TsoClient.awaitMore(List.of(client), 1, Await.LIMIT);
            record("quorum", system, Timing.millisSince(from) / 1_000);
        }
        followers.get(1).start();
        String url = cluster.clientUrl(followers.get(1).name());
        Await.until(
                "a leader known to " + url,
                () -> cluster.endpoints().members(url).filter(m -> m.hasLeader()).isPresent());
    }

    private void measure(String system, ProcessCluster cluster, int transfers) {
        FailoverBench.Result result =
                FailoverBench.run(
                        cluster,
                        new FailoverBench.Plan(
                                transfers > 0 ? 0 : KILLS, 0, transfers, 1, true, killed -> {}));
        System.out.println(system + " " + result.json());
        double[] gaps = result.transferGapMillis();
        for (int i = 0; i < gaps.length; i++) {
            if (gaps[i] > NOTICEABLE_MILLIS) {
                System.out.println(
                        system + ": transfer " + (i + 1) + " took " + Math.round(gaps[i]) + " ms");
            }
        }
        if (!result.holds()) {
            throw new IllegalStateException(system + " broke a guarantee: " + result.violations());
        }
        for (double millis : result.killGapMillis()) {
            record("failover", system, millis / 1_000);
        }
    }
}
