package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.wire.metapb.Store;

class StoreRecordsTest {
    private static final long NOW = 1_700_000_000_000L;

    /**
     * Peers on a Down store are replaced, so a new leader must not declare a store Down too early.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    HEARD_MINUTES_AGO | DISCONNECTED
                    0                 | false
                    4                 | true
                    31                | true
                    # its clock was ahead
                    -5                | false
                    """)
    void aNewLeaderLoadsTheLastHeartbeatTime(long minutes, boolean disconnected) {
        var scheduling = new ScriptedScheduling(new StoreRecords(() -> NOW));
        long heard = (NOW - minutes * 60_000) * 1_000_000;
        Store store = Store.newBuilder().setId(1).setLastHeartbeat(heard).build();
        scheduling.with(KeyPath.storePath(1), Bytes.wrap(store.toByteArray()));
        Cluster cluster = scheduling.scheduling.cluster();
        assertEquals(disconnected, cluster.stores().get(1).disconnected(cluster.now()));
        assertFalse(StoreFilter.down(cluster, cluster.stores().get(1)));
    }
}
