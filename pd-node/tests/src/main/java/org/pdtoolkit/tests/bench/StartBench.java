package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the start of a cluster, and its resources without clients. */
@Command(
        name = "start",
        description = {
            "The CPU time until a leader serves, and idle CPU and memory.",
            "Each figure is the sum over one or three members. The servers idle side by side."
        })
final class StartBench extends Comparison {
    private static final int SETTLE_MILLIS = 5_000;

    @Option(names = "--rounds", description = "Starts of each server and cluster size.")
    private int rounds = 3;

    @Option(names = "--idle", description = "Seconds of idle time, from 5 s after the start.")
    private int idle = 15;

    @Override
    void run() throws Exception {
        for (int round = 0; round < rounds; round++) {
            measure(1);
            measure(3);
        }
    }

    private void measure(int members) throws IOException, InterruptedException {
        Map<String, ProcessCluster> clusters = new LinkedHashMap<>();
        try {
            for (String system : systems().reversed()) {
                ProcessCluster cluster = start(system, members, "");
                clusters.put(system, cluster);
                String leader = cluster.clientUrls().getFirst() + "/pd/api/v1/leader";
                // Frequent polls would add to the CPU time.
                Await.value(
                        "a leader",
                        Duration.ofMillis(100),
                        () -> Programs.get(leader),
                        body -> !body.isEmpty());
                record(members + "_cpu_seconds", system, cpu(cluster));
            }
            Timing.sleep(SETTLE_MILLIS);
            Map<String, Double> before = new HashMap<>();
            clusters.forEach((system, cluster) -> before.put(system, cpu(cluster)));
            Timing.sleep(1_000L * idle);
            clusters.forEach((system, cluster) -> {
                record(
                        members + "_idle_percent",
                        system,
                        100 * (cpu(cluster) - before.get(system)) / idle);
                record(
                        members + "_idle_resident_mib",
                        system,
                        processes(cluster).mapToDouble(ProcessUsage::residentMib).sum());
            });
        } finally {
            clusters.values().forEach(ProcessCluster::close);
        }
    }

    private static double cpu(ProcessCluster cluster) {
        return processes(cluster).mapToDouble(ProcessUsage::cpu).sum();
    }

    private static Stream<ProcessHandle> processes(ProcessCluster cluster) {
        return cluster.nodes().stream().map(ProcessUsage::of);
    }
}
