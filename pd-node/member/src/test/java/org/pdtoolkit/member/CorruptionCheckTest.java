package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.member.TestCluster.error;
import static org.pdtoolkit.member.TestCluster.get;
import static org.pdtoolkit.member.TestCluster.put;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.loop.CorruptionCheck;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;

@Tag("slow")
class CorruptionCheckTest {
    @TempDir Path directory;

    /**
     * Corrupts the last byte of the last value. Writes through the storage API, so that the
     * storage's own checksums stay valid.
     */
    private static void plantDifference(Path dataDir) {
        try (Storage storage = StorageChoice.of("file").open(dataDir)) {
            OrderedStore store = storage.ordered();
            OrderedStore.Pair last;
            try (OrderedStore.View view = store.view()) {
                last = view.scanBackward(Space.HISTORY, null, null).next();
            }
            byte[] value = last.value().toArray();
            value[value.length - 1] ^= 1;
            store.commit(
                    new Batch().put(Space.HISTORY, last.key(), Bytes.wrap(value)), store.applied());
            store.sync();
        }
    }

    private static List<Alarm> alarms(NodeRuntime node) {
        return node.maintenance().progress().alarms();
    }

    @Test
    void aCorruptMemberIsDetectedAfterItsRestart() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            put(cluster.leader(), "k", "v");
            cluster.settle();
            String name = cluster.nameOf(cluster.followers().get(0));
            long id = cluster.node(name).consensus().memberId();
            cluster.stop(name);
            plantDifference(cluster.dataDir(name));
            cluster.start(name);

            List<Alarm> expected = List.of(new Alarm(id, Alarm.Type.CORRUPT, false));
            cluster.await(() -> cluster.nodes().stream().allMatch(n -> !alarms(n).isEmpty()));
            cluster.nodes().forEach(node -> assertEquals(expected, alarms(node)));
        }
    }

    @Test
    void commandsThatTheAlarmRejectsAreNotWrittenToTheLog() throws Exception {
        try (TestCluster cluster = TestCluster.steady(directory)) {
            NodeRuntime leader = cluster.leader();
            NodeRuntime follower = cluster.followers().get(0);
            get(leader.alarms().activate(1, Alarm.Type.CORRUPT));
            get(follower.etcd().barrier());
            long last = leader.lastLogEntry().index();
            Op.Put write = Op.Put.of(Bytes.utf8("k"), Bytes.EMPTY);
            // The new members may still publish their URLs and history, in a few entries.
            int rounds = 30;
            for (int i = 0; i < 2 * rounds; i++) {
                NodeRuntime node = i < rounds ? leader : follower;
                assertEquals(KvError.CORRUPT, error(node.kv().put(write)));
                assertEquals(KvError.CORRUPT, error(node.kv().leaseGrant(0, 5)));
                assertEquals(KvError.CORRUPT, error(node.kv().leaseRevoke(7)));
                assertEquals(KvError.CORRUPT, error(node.etcd().compact(1, false)));
            }
            long added = leader.lastLogEntry().index() - last;
            assertTrue(added < rounds, added + " entries were added");
            get(leader.alarms().deactivate(1, Alarm.Type.CORRUPT));
            get(follower.kv().put(write));
        }
    }

    @Test
    void membersThatAgreeRaiseNothing() throws Exception {
        try (TestCluster cluster = TestCluster.started(directory)) {
            put(cluster.leader(), "k", "v");
            String name = cluster.nameOf(cluster.followers().get(0));
            cluster.stop(name);
            put(cluster.leader(), "meanwhile", "v");
            long before = cluster.leader().appliedIndex();
            NodeRuntime back = cluster.start(name);
            // Wait until the check is applied: one entry that requests checksums (HASH_ASK) and one
            // checksum entry (HASH_TELL) from each of the three members.
            cluster.await(() -> back.appliedIndex() >= before + 4);
            cluster.settle();
            cluster.nodes().forEach(node -> assertEquals(List.of(), alarms(node)));
        }
    }

    @Test
    void aReportIsReadAsItWasWritten() {
        CorruptionCheck.Report report = new CorruptionCheck.Report(7, -3, 9, -1, -5);
        assertEquals(report, CorruptionCheck.Report.decode(report.encode()));
        assertEquals(36, report.encode().size());
        for (int size : new int[] {0, 35, 37}) {
            Bytes wrong = Bytes.wrap(new byte[size]);
            assertThrows(
                    IllegalArgumentException.class, () -> CorruptionCheck.Report.decode(wrong));
        }
    }
}
