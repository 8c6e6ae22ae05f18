package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.tests.process.StallingDisk;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the servers side by side under the same faults. Every case starts new clusters. */
@Command(
        name = "stability",
        description = {
            "Leader changes and seconds without timestamps under faults, in about ten minutes.",
            "  cpu-N     N busy processes compete with the servers and the clients",
            "  fsync-MS  the disk stalls for MS/10 to MS ms, again and again (needs root)",
            "  pause-MS  the leader is stopped for MS ms, about every 5 s",
            "  rtt-MS    round trips between members take MS/4 to MS ms; 1%% of segments are lost",
            "  delay-MS  the same, with MS/4 to MS ms in each direction",
            "A leader change is any new term. Two clients request a timestamp every 8 ms, and"
                    + " each period"
                    + " of over 250 ms in which neither gets one counts in full."
        })
final class StabilityBench extends Comparison {
    @Option(names = "--cases", split = ",", description = "The faults.")
    private List<String> cases =
            List.of(
                    "cpu-40",
                    "fsync-2000",
                    "pause-500",
                    "pause-1500",
                    "pause-2500",
                    "pause-6000",
                    "rtt-200",
                    "delay-200");

    @Option(
            names = "--members",
            split = ",",
            description = "Cluster sizes; rtt and delay need several members.")
    private List<Integer> sizes = List.of(1, 3);

    @Option(names = "--seconds", description = "Duration of each case.")
    private int seconds = 30;

    @Option(names = "--seed", description = "The seed of the faults.")
    private int seed = 1;

    private volatile StallingDisk disk;

    @Override
    void run() throws IOException, InterruptedException {
        List<StabilityCase> faults = new ArrayList<>();
        try {
            cases.forEach(name -> faults.add(StabilityCase.parse(name)));
        } catch (IllegalArgumentException e) {
            require(false, e.getMessage());
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::abort));
        for (int members : sizes) {
            for (StabilityCase fault : faults) {
                if (members > 1 || !fault.affectsLinks()) {
                    run(fault, members);
                }
            }
        }
    }

    private void run(StabilityCase fault, int members) throws IOException, InterruptedException {
        String name = fault.name() + "x" + members;
        Path logs = directory.resolve(name);
        List<String> systems = systems();
        List<StabilitySide> sides = new ArrayList<>();
        try {
            disk = fault.kind() == StabilityCase.Kind.FSYNC ? StallingDisk.create(logs) : null;
            Path data = disk == null ? logs : disk.root();
            for (String system : systems) {
                sides.add(
                        new StabilitySide(
                                Path.of(server(system)),
                                members,
                                data.resolve(system),
                                logs.resolve(system),
                                fault.affectsLinks(),
                                seed));
            }
            sides.forEach(StabilitySide::start);
            sides.forEach(StabilitySide::awaitTimestamps);
            sides.forEach(StabilitySide::beginMeasuring);
            fault.inject(sides, disk, Duration.ofSeconds(seconds), seed);
            for (int i = 0; i < sides.size(); i++) {
                StabilitySide.Result result = sides.get(i).finish();
                record(name + " leader changes", systems.get(i), result.leaderChanges());
                record(
                        name + " seconds without timestamps",
                        systems.get(i),
                        result.outageSeconds());
                if (!result.violations().isEmpty()) {
                    throw new IllegalStateException(systems.get(i) + ": " + result.violations());
                }
            }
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

    /** Cleans up after Ctrl-C. The servers must exit before their disk is removed. */
    private void abort() {
        Programs.killAll();
        removeDisk();
    }
}
