package org.pdtoolkit.tests.sim;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.file.FileStorageProvider;

/**
 * The configuration of the members in one run.
 *
 * @param size the number of initial members
 * @param mixed whether the members have different election timeouts
 * @param rules the limits on membership changes
 * @param compaction whether the history is compacted every few seconds
 * @param mutation the bug injected into the members, if any
 */
record SimulationOptions(
        int size,
        ReconfigurationRules rules,
        boolean mixed,
        long snapshotCount,
        long catchUpEntries,
        boolean compaction,
        Mutation mutation) {
    static final int TICK_MILLIS = 50;
    static final int ELECTION_TICKS = 10;
    private static final int REQUEST_BYTES_MAX = 64 << 10;
    private static final int RETENTION_MILLIS = 3_000;

    /** Small sizes, so that log segments roll over and the state is rewritten frequently. */
    private static final Map<String, String> STORAGE_OPTIONS =
            Map.of(
                    "segment-bytes", "8192",
                    "log-cache-bytes", "4096",
                    "rewrite-bytes", "16384");

    String nameOf(int number) {
        return "pd" + number;
    }

    StorageProvider provider() {
        return new FileStorageProvider();
    }

    InitialCluster founding() {
        Map<String, List<String>> members = new LinkedHashMap<>();
        for (int i = 1; i <= size; i++) {
            members.put(nameOf(i), List.of(peerUrlOf(nameOf(i))));
        }
        return new InitialCluster(members, "simulation");
    }

    static String peerUrlOf(String name) {
        return "http://" + name + ":2380";
    }

    NodeOptions nodeOptions(int number, String name, Path directory, int tickMillis) {
        RuntimeOptions numbers =
                new RuntimeOptions(
                        tickMillis,
                        1,
                        mixed ? ELECTION_TICKS + 2 * (number % 3 - 1) : ELECTION_TICKS,
                        true,
                        snapshotCount,
                        catchUpEntries,
                        REQUEST_BYTES_MAX,
                        compaction
                                ? new CompactionPolicy(true, RETENTION_MILLIS)
                                : CompactionPolicy.OFF,
                        0,
                        StoreBounds.NONE);
        return new NodeOptions(
                name,
                "{}",
                directory,
                new StorageChoice("file", STORAGE_OPTIONS),
                List.of(),
                List.of(peerUrlOf(name)),
                List.of("http://" + name + ":2379"),
                rules,
                false,
                numbers,
                null);
    }
}
