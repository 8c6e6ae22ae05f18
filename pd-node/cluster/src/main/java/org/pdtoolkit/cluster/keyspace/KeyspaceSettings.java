package org.pdtoolkit.cluster.keyspace;

import java.util.List;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.KeyspaceRows;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.placement.Records;

/**
 * The cluster settings that control keyspace creation.
 *
 * @param waits whether a new keyspace is enabled only after regions are split at its boundaries
 * @param timeoutMillis how long to wait for the split
 * @param intervalMillis how often to check for the split
 * @param kind whether the default keyspace's txn or raw key range is split
 * @param preAlloc names of the keyspaces that a new PD leader creates if they do not exist
 */
record KeyspaceSettings(
        boolean waits,
        long timeoutMillis,
        long intervalMillis,
        KeyspaceBounds.Kind kind,
        List<String> preAlloc) {

    static KeyspaceSettings of(Records records) {
        ConfigDocument config = ConfigDocument.of(records);
        return new KeyspaceSettings(
                config.get(KeyspaceRows.WAIT_REGION_SPLIT),
                config.get(KeyspaceRows.WAIT_REGION_SPLIT_TIMEOUT),
                config.get(KeyspaceRows.CHECK_REGION_SPLIT_INTERVAL),
                KeyspaceBounds.Kind.named(config.get(ServerRows.KEY_TYPE)),
                config.get(KeyspaceRows.PRE_ALLOC));
    }
}
