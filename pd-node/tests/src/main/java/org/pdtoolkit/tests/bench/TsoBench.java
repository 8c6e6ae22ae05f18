package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.tests.process.ProcessCluster;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Loads the servers in turns with PD's pd-tso-bench. */
@Command(
        name = "tso",
        description = {
            "Timestamps through PD's Go client.",
            "rate is per second, p50 and p99 are in microseconds, and cpu is the server's"
                    + " nanoseconds per timestamp."
        })
final class TsoBench extends Comparison {
    private enum Phase {
        WARM,
        COLD,
        FAILOVER
    }

    @Option(
            names = "--tso-bench",
            paramLabel = "FILE",
            defaultValue = "${env:PD_TSO_BENCH}",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "PD's pd-tso-bench (PD_TSO_BENCH, or from PATH).")
    private Path tsoBench;

    @Option(
            names = "--phase",
            description =
                    "warm; cold: a new member for each run; failover: three new members whose"
                            + " first leader is killed.")
    private Phase phase = Phase.WARM;

    @Option(names = "--cells", split = ",", description = "Clients x callers of each client.")
    private List<String> cells = List.of("1x1", "4x64");

    @Option(names = "--rounds", description = "Runs of each cell.")
    private int rounds = 5;

    @Option(names = "--seconds", description = "Duration of each run.")
    private int seconds = 5;

    @Option(names = "--warm-up", description = "Seconds of load before the first warm run.")
    private int warmUp = 30;

    private final Map<String, ProcessCluster> clusters = new HashMap<>();
    private String tool;

    @Override
    void run() throws Exception {
        cells.forEach(cell ->
                require(
                        cell.matches("[1-9]\\d*x[1-9]\\d*"),
                        "invalid --cells '" + cell + "': expected a value such as 4x64"));
        tool = program(tsoBench, "pd-tso-bench", "--tso-bench");
        for (String system : phase == Phase.WARM ? systems() : List.<String>of()) {
            clusters.put(system, start(system));
            for (String cell : cells) {
                load(clusters.get(system).leaderUrl(), cell, warmUp / cells.size() + 1);
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (String cell : cells) {
                for (String system : systems()) {
                    if (phase == Phase.WARM) {
                        measure(system, clusters.get(system), cell);
                    } else {
                        try (ProcessCluster cluster = start(system)) {
                            measure(system, cluster, cell);
                        }
                    }
                }
            }
        }
        clusters.values().forEach(ProcessCluster::close);
    }

    private ProcessCluster start(String system) throws IOException, InterruptedException {
        ProcessCluster cluster = start(system, phase == Phase.FAILOVER ? 3 : 1, "");
        if (phase == Phase.FAILOVER) {
            cluster.awaitLeader();
            // Wait until all members have finished starting.
            Timing.sleep(3_000);
            cluster.node(cluster.awaitLeader()).kill();
        }
        return cluster;
    }

    private void measure(String system, ProcessCluster cluster, String cell)
            throws IOException, InterruptedException {
        String leader = cluster.awaitLeader();
        ProcessHandle process = ProcessUsage.of(cluster.node(leader));
        double before = ProcessUsage.cpu(process);
        String output = load(cluster.clientUrl(leader), cell, seconds);
        double cpu = ProcessUsage.cpu(process) - before;
        double count = number("(?m)^count: ([1-9]\\d*), max", output);
        String name = "client " + phase.name().toLowerCase(Locale.ROOT) + " " + cell;
        record(name + " rate", system, count / seconds);
        record(name + " p50", system, 1_000 * number("P0\\.5: ([\\d.]+)", output));
        record(name + " p99", system, 1_000 * number("P0\\.99: ([\\d.]+)", output));
        record(name + " cpu", system, 1e9 * cpu / count);
    }

    private String load(String url, String cell, int duration)
            throws IOException, InterruptedException {
        String[] shape = cell.split("x", -1);
        // The tool counts only whole intervals, and would drop the last second at random.
        return Programs.output(
                tool,
                "-pd",
                url,
                "-client",
                shape[0],
                "-c",
                shape[1],
                "-duration",
                duration + "s",
                "-interval",
                "20ms");
    }

    private static double number(String regex, String output) {
        return Double.parseDouble(Programs.last(regex, output));
    }
}
