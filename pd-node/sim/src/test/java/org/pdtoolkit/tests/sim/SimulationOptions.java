package org.pdtoolkit.tests.sim;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.file.FileStorageProvider;

/**
 * The configuration of the members in one run.
 *
 * @param size the number of initial members
 * @param settings chooses the settings that may change at a restart
 * @param rules the limits on membership changes
 * @param compaction whether the history is compacted every few seconds
 * @param mutation the bug injected into the members, if any
 */
record SimulationOptions(
        int size,
        ReconfigurationRules rules,
        SettingsPlan settings,
        long snapshotCount,
        long catchUpEntries,
        boolean compaction,
        Mutation mutation) {
    static final List<String> DATACENTRES = List.of("dc-1", "dc-2");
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

    static String clientUrlOf(String address) {
        return "http://" + address + ":2379";
    }

    static PlacementConfig placement(Node node, LongSupplier random) {
        return new PlacementConfig(
                node.settings.leaseSeconds(),
                node.settings.tsoSaveMillis(),
                PlacementConfig.DEFAULT_TSO_UPDATE_INTERVAL_MILLIS,
                PlacementConfig.DEFAULT_LEADER_PRIORITY_CHECK_MILLIS / 10,
                Bytes.ofLong(node.runtime().consensus().memberId()),
                value -> OptionalLong.of(value.toLong()),
                stored -> ConfigDocument.of(stored).get(ServerRows.MAX_GAP_RESET_TS),
                "/deploy/" + node.name,
                "1",
                "",
                node.settings.localTso(),
                DATACENTRES.get(node.number % DATACENTRES.size()),
                random::getAsLong);
    }

    NodeOptions nodeOptions(Node node) {
        RuntimeOptions numbers =
                new RuntimeOptions(
                        node.settings.tickMillis(),
                        1,
                        node.settings.electionTicks(),
                        node.settings.preVote(),
                        node.settings.earlyCampaign(),
                        snapshotCount,
                        catchUpEntries,
                        REQUEST_BYTES_MAX,
                        KvLimits.DEFAULT.txnOpsMax(),
                        compaction
                                ? new CompactionPolicy(true, RETENTION_MILLIS)
                                : CompactionPolicy.OFF,
                        0,
                        new StoreBounds(
                                node.settings.quotaBytes(),
                                true,
                                Long.MAX_VALUE,
                                Long.MAX_VALUE,
                                1));
        return new NodeOptions(
                node.name,
                "{}",
                node.dataDir(),
                new StorageChoice("file", STORAGE_OPTIONS),
                List.of(),
                List.of(peerUrlOf(node.address)),
                List.of(clientUrlOf(node.address)),
                rules,
                node.forceNewCluster,
                numbers,
                null);
    }
}
