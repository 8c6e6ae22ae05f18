package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.tests.bench.report.Samples;
import org.pdtoolkit.tests.process.LocalCluster;

/**
 * The program of {@code scripts/bench/failover --pd-server}: kills the leaders of pd-node, of
 * pd-server, and of pd-server with its shortest timeouts, in turns.
 *
 * <p>Arguments: pd-node, pd-server, a directory, and the first of six ports.
 */
public final class FailoverComparison {
    private static final int ROUNDS = 2;
    private static final int KILLS = 3;

    /** The lease is in whole seconds, and etcd needs five ticks in an election timeout. */
    private static final String TUNED =
            "lease = 1\ntick-interval = \"1ms\"\nelection-interval = \"5ms\"\n";

    private FailoverComparison() {}

    public static void main(String[] arguments) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            for (String system : List.of("ours", "theirs", "tuned")) {
                Path directory = Files.createDirectories(Path.of(arguments[2], system + round));
                Path config =
                        Files.writeString(
                                directory.resolve("pd.toml"), system.equals("tuned") ? TUNED : "");
                Path program = Path.of(arguments[system.equals("ours") ? 0 : 1]);
                try (LocalCluster cluster =
                        LocalCluster.ofProgram(
                                List.of(program.toString(), "--config=" + config),
                                3,
                                Integer.parseInt(arguments[3]),
                                directory,
                                directory,
                                port -> port)) {
                    cluster.start();
                    measure(system, cluster);
                }
            }
        }
    }

    private static void measure(String system, LocalCluster cluster) {
        FailoverBench.Result result =
                FailoverBench.run(
                        cluster, new FailoverBench.Plan(KILLS, 0, 0, 1, true, killed -> {}));
        System.out.println(system + " " + result.json());
        if (!result.holds()) {
            throw new IllegalStateException(system + " broke a guarantee: " + result.violations());
        }
        for (double millis : result.killGapMillis()) {
            Samples.report("failover", system, millis / 1_000);
        }
    }
}
