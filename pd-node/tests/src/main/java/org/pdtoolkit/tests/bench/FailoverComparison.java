package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.tests.bench.report.Samples;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * The program of {@code scripts/bench/failover --pd-server}: kills the leaders of pd-node, of
 * pd-server, and of pd-server with its shortest timeouts, in turns. Also times the return of a
 * member that restores the quorum.
 *
 * <p>Arguments: pd-node, pd-server, a directory, the first of six ports, and a number of transfers
 * to measure instead, or 0.
 */
public final class FailoverComparison {
    private static final int ROUNDS = 2;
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

    private FailoverComparison() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int transfers = Integer.parseInt(arguments[4]);
        List<String> systems =
                transfers > 0 ? List.of("ours", "theirs") : List.of("ours", "theirs", "tuned");
        for (int round = 0; round < (transfers > 0 ? 1 : ROUNDS); round++) {
            for (String system : systems) {
                Path directory = Files.createDirectories(Path.of(arguments[2], system + round));
                Path config =
                        Files.writeString(
                                directory.resolve("pd.toml"), system.equals("tuned") ? TUNED : "");
                Path program = Path.of(arguments[system.equals("ours") ? 0 : 1]);
                ClusterSpec spec =
                        ClusterSpec.of(3, directory)
                                .program(program.toString(), "--config=" + config)
                                .firstPort(Integer.parseInt(arguments[3]));
                try (ProcessCluster cluster = new ProcessCluster(spec)) {
                    cluster.start();
                    measure(
                            system,
                            cluster,
                            system.equals("ours")
                                    ? transfers
                                    : Math.min(transfers, PD_TRANSFERS_MAX));
                    for (int i = 0; transfers == 0 && i < RETURNS && !system.equals("tuned"); i++) {
                        restoreQuorum(system, cluster);
                    }
                }
            }
        }
    }

    /** Kills both followers, and times one's start until the first timestamp. */
    private static void restoreQuorum(String system, ProcessCluster cluster)
            throws InterruptedException {
        String leader = cluster.awaitLeader();
        List<NodeProcess> followers =
                cluster.nodes().stream().filter(node -> !node.name().equals(leader)).toList();
        followers.forEach(NodeProcess::kill);
        Thread.sleep(OUTAGE.toMillis());
        try (TsoClient client = new TsoClient(cluster.endpoints(), 0, 1).eager().start()) {
            long from = System.nanoTime();
            followers.get(0).start();
            TsoClient.awaitMore(List.of(client), 1, Await.LIMIT);
            double seconds = (System.nanoTime() - from) / 1e9;
            System.out.printf(Locale.ROOT, "%s: quorum restored in %.2f s%n", system, seconds);
            Samples.report("quorum", system, seconds);
        }
        followers.get(1).start();
        String url = cluster.clientUrl(followers.get(1).name());
        Await.until(
                "a leader known to " + url,
                () -> cluster.endpoints().members(url).filter(m -> m.hasLeader()).isPresent());
    }

    private static void measure(String system, ProcessCluster cluster, int transfers) {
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
            Samples.report("failover", system, millis / 1_000);
        }
    }
}
