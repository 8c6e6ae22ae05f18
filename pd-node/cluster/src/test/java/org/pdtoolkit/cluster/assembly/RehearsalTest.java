package org.pdtoolkit.cluster.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.metapb.Cluster;
import org.pdtoolkit.wire.metapb.Store;

class RehearsalTest {
    private final MemoryKv kv = new MemoryKv();
    private final KeyPath keys = new KeyPath(7);

    private Optional<Scheduling> rehearse() {
        return ClusterReaders.rehearse(new StoreSnapshot(kv::range, 0), keys, () -> 0);
    }

    private long put(String path, byte[] value) {
        return kv.put(Op.Put.of(keys.of(path), Bytes.wrap(value))).join().revision();
    }

    @Test
    void loadsTheRecordsOfABootstrappedClusterAndWritesNothing() {
        assertTrue(rehearse().isEmpty());
        put(KeyPath.CLUSTER, Cluster.newBuilder().setId(7).build().toByteArray());
        long revision =
                put(
                        KeyPath.storePath(1),
                        Store.newBuilder().setId(1).setAddress("a:1").build().toByteArray());
        assertNotNull(rehearse().orElseThrow().cluster().stores().get(1));
        assertEquals(revision + 1, put("other", new byte[1]));
    }
}
