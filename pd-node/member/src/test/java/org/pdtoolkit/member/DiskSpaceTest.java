package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.member.TestCluster.get;
import static org.pdtoolkit.member.TestCluster.put;
import static org.pdtoolkit.member.TestCluster.read;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;

/** Tests that a member bounds its Raft log in bytes, and keeps no snapshot that it cannot use. */
@Tag("slow")
class DiskSpaceTest {
    private static final long QUOTA_BYTES = 16 << 20;
    private static final String VALUE = "v".repeat(60_000);

    @TempDir Path directory;

    /** Returns a cluster of one member, whose limits in entries are never reached. */
    private TestCluster cluster() {
        TestCluster cluster = new TestCluster(directory, 1, 10_000);
        cluster.limits(5_000, StoreBounds.of(QUOTA_BYTES, true, 1L << 30, false));
        return cluster;
    }

    private static NodeRuntime start(TestCluster cluster) throws Exception {
        cluster.start("m1");
        return cluster.leader();
    }

    private static void overwrite(NodeRuntime node, int times) throws Exception {
        for (int i = 1; i <= times; i++) {
            long revision = put(node, "key", VALUE).revision();
            if (i % 10 == 0) {
                get(node.etcd().compact(revision, true));
            }
        }
    }

    private static Storage open(TestCluster cluster) {
        return StorageChoice.of("file").open(cluster.dataDir("m1"));
    }

    private static long stopAndMeasureLog(TestCluster cluster) {
        cluster.stop("m1");
        long bytes = 0;
        try (Storage storage = open(cluster)) {
            for (Entry entry : LogScan.after(storage.log(), 0)) {
                bytes += entry.data().length;
            }
        }
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void theLogStaysWithinAQuarterOfTheQuota(int runs) throws Exception {
        try (TestCluster cluster = cluster()) {
            for (int run = 0; run < runs; run++) {
                overwrite(start(cluster), 200 / runs);
                long bytes = stopAndMeasureLog(cluster);
                assertTrue(bytes <= QUOTA_BYTES / 4, "the log has " + bytes + " bytes");
                assertTrue(bytes > QUOTA_BYTES / 10, "only " + bytes + " bytes to catch up from");
            }
            assertEquals(VALUE, read(start(cluster), "key"));
        }
    }

    @Test
    void aDefragmentationAlsoShortensTheLog() throws Exception {
        try (TestCluster cluster = cluster()) {
            NodeRuntime node = start(cluster);
            overwrite(node, 30);
            get(node.maintenance().defragment());
            long bytes = stopAndMeasureLog(cluster);
            assertTrue(bytes <= 256 << 10, "the log has " + bytes + " bytes");
            assertEquals(VALUE, read(start(cluster), "key"));
        }
    }

    @Test
    void snapshotsThatWereNeverInstalledAreDeleted() throws Exception {
        try (TestCluster cluster = cluster()) {
            put(start(cluster), "key", "value");
            cluster.stop("m1");
            try (Storage storage = open(cluster)) {
                for (long index = 100; index < 103; index++) {
                    try (SnapshotStore.Writer writer = storage.snapshots().create(index, 1)) {
                        writer.publish();
                    }
                }
            }
            assertEquals("value", read(start(cluster), "key"));
            cluster.stop("m1");
            try (Storage storage = open(cluster)) {
                assertEquals(Optional.empty(), storage.snapshots().latest());
            }
        }
    }
}
