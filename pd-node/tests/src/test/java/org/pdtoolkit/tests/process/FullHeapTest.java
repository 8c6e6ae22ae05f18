package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.AlarmRequest;
import org.pdtoolkit.wire.etcdserverpb.CompactionRequest;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.StatusRequest;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;

/**
 * A node with default settings rejects writes before its heap is full, and can recover afterwards.
 */
@Tag("long")
class FullHeapTest {
    private static final String FULL =
            "RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded";
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final List<String> ALONE = List.of("--etcd-only");
    private static final int TXN_OPS = 100;

    /** The number of the first key, large enough that all keys have the same number of digits. */
    private static final long FIRST_KEY = 100_000_000_000L;

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"file, 80m, 2048", "file, 80m, 8", "h2, 80m, 8"})
    void theAlarmComesBeforeTheHeapIsFull(String storage, String heap, int valueBytes) {
        fillEmptyAndFillAgain(storage, ALONE, List.of("-Xmx" + heap), valueBytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void aFullStoreHasSpaceAgainAfterACompaction(String storage) {
        List<String> arguments = List.of("--etcd-only", "--quota-backend-bytes=16777216");
        fillEmptyAndFillAgain(storage, arguments, List.of(), 2_048);
    }

    /**
     * Tests that an asynchronous compaction (physical=false, as etcdctl sends it) proceeds promptly
     * on an idle node. At one compaction step per second it would take 100 seconds, and the test
     * would time out.
     */
    @Test
    void anAsynchronousCompactionFreesSpaceWithoutFurtherWrites() {
        try (ProcessCluster cluster =
                        new ProcessCluster(ClusterSpec.of(1, directory).flags(ALONE));
                EtcdSession session = EtcdSession.anonymous(cluster.clientUrls().get(0))) {
            cluster.start();
            EtcdSession.untilServed(Await.LIMIT, () -> session.kv().range(keys(1)));
            for (int i = 0; i < 1_000; i++) {
                assertEquals("OK", put(session, 0, 8));
            }
            long full = bytesInUse(session);
            long revision = session.kv().range(keys(1)).getHeader().getRevision();
            session.kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
            Await.until("space", Duration.ofSeconds(30), () -> bytesInUse(session) < full / 10);
        }
    }

    private static long bytesInUse(EtcdSession session) {
        return session.maintenance().status(StatusRequest.getDefaultInstance()).getDbSizeInUse();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"file, 256m", "h2, 256m", "file, 1g", "h2, 1g"})
    void theQuotaAlsoProtectsProductionSizedHeaps(String storage, String heap) {
        List<String> flags =
                List.of("-XX:-UseSerialGC", "-XX:+UseParallelGC", "-Xms" + heap, "-Xmx" + heap);
        fillEmptyAndFillAgain(storage, ALONE, flags, 2_048);
    }

    private void fillEmptyAndFillAgain(
            String storage, List<String> arguments, List<String> jvmFlags, int valueBytes) {
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(List.of(storage), directory)
                                .flags(arguments)
                                .jvmFlags(name -> jvmFlags))) {
            cluster.start();
            NodeProcess node = cluster.nodes().get(0);
            long written;
            try (EtcdSession session = EtcdSession.anonymous(cluster.clientUrls().get(0))) {
                EtcdSession.untilServed(Await.LIMIT, () -> session.kv().range(keys(1)));
                written = fill(session, valueBytes);
                requireFullAndReadable(session, written);
            }
            assertEquals(0, node.stop());
            node.start();
            try (EtcdSession session = EtcdSession.anonymous(cluster.clientUrls().get(0))) {
                EtcdSession.untilServed(Await.LIMIT, () -> session.kv().range(keys(1)));
                requireFullAndReadable(session, written);
                empty(session);
                Await.until("the end of the alarm", () -> alarms(session) == 0);
                assertEquals("OK", put(session, 0, valueBytes));
            }
            assertTrue(node.isAlive());
        }
    }

    /** Returns how many keys were written until there was no more space. */
    private static long fill(EtcdSession session, int valueBytes) {
        long written = 0;
        String refusal = put(session, written, valueBytes);
        while (refusal.equals("OK")) {
            written += TXN_OPS;
            refusal = put(session, written, valueBytes);
        }
        assertEquals(FULL, refusal);
        return written;
    }

    private static String put(EtcdSession session, long first, int valueBytes) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        for (long i = first; i < first + TXN_OPS; i++) {
            ByteString key = ByteString.copyFromUtf8("key-" + (FIRST_KEY + i));
            txn.addSuccess(
                    RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)));
        }
        return EtcdSession.refusal(() -> session.kv().txn(txn.build()));
    }

    /**
     * Returns a request that counts all keys and reads the first {@code limit} with their values.
     */
    private static RangeRequest keys(int limit) {
        return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setLimit(limit).build();
    }

    private static void requireFullAndReadable(EtcdSession session, long written) {
        Await.until("the alarm", () -> alarms(session) == 1);
        assertEquals(FULL, put(session, written, 1));
        assertEquals(written, session.kv().range(keys(1_000)).getCount());
    }

    private static void empty(EtcdSession session) {
        DeleteRangeRequest all =
                DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
        // On a slow machine, deleting a gigabyte of keys outlasts the server's request timeout.
        long revision =
                Await.success(
                                "the deletion of all keys",
                                () -> session.kv().deleteRange(all),
                                failure -> TransientErrors.matches(failure.toString()))
                        .getHeader()
                        .getRevision();
        session.kv()
                .withDeadlineAfter(Await.LIMIT)
                .compact(
                        CompactionRequest.newBuilder()
                                .setRevision(revision)
                                .setPhysical(true)
                                .build());
    }

    private static int alarms(EtcdSession session) {
        return session.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount();
    }
}
