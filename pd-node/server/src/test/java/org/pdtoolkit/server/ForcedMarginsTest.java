package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.placement.RecoveryPlan;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;

/**
 * Tests that force-new-cluster skips the ids and timestamps that a lost majority may have issued.
 */
@Tag("slow")
class ForcedMarginsTest {
    private static final String FORCE = "--force-new-cluster";
    private static final long MARGIN_MILLIS = RecoveryPlan.LEAD_MILLIS;
    private static final long IDS = 1_000_000_000;

    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @TempDir private Path data;

    private record Issued(long id, long keyspaceId, long millis, long revision) {}

    /**
     * @param interrupted whether the forced start ends before PD runs, and the next start lacks the
     *     flag
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void addsTheMarginsOnce(boolean interrupted) {
        String[] flags = interrupted ? new String[0] : new String[] {FORCE};
        Issued before = startAndAllocate();
        if (interrupted) {
            EmbeddedCluster.single(data, FORCE, "--etcd-only").close();
        }
        Issued forced = startAndAllocate(flags);
        assertTrue(forced.id() > before.id() + IDS, forced + " after " + before);
        assertTrue(forced.millis() > before.millis() + MARGIN_MILLIS, forced + " after " + before);
        assertTrue(
                forced.keyspaceId() >= before.keyspaceId() + RecoveryPlan.KEYSPACE_IDS,
                forced + " after " + before);

        assertTrue(forced.revision() > before.revision() + IDS, forced + " after " + before);

        Issued later = startAndAllocate(flags);
        assertTrue(later.revision() < forced.revision() + 1_000, later + " after " + forced);
        assertTrue(
                later.id() > forced.id() && later.id() < forced.id() + IDS,
                later + " after " + forced);
        assertTrue(later.millis() > forced.millis(), later + " after " + forced);
        assertEquals(forced.keyspaceId(), later.keyspaceId());
    }

    @Test
    void addsTheMarginsToAStateWhoseLogIsLost() throws IOException {
        Issued before = startAndAllocate();
        Directories.deleteAll(data.resolve("log"));
        assertThrows(StorageException.Corrupt.class, this::startAndAllocate);

        Issued forced = startAndAllocate(FORCE);

        assertTrue(forced.id() > before.id() + IDS, forced + " after " + before);
        assertTrue(forced.millis() > before.millis() + MARGIN_MILLIS, forced + " after " + before);
    }

    /** Returns the last allocated keyspace id. Stores one first, as a bootstrap would. */
    private static long lastKeyspaceId(EmbeddedCluster node, long cluster) {
        ByteString key =
                ByteString.copyFromUtf8(
                        new KeyPath(cluster).of(KeyPath.KEYSPACE_ALLOC_ID).toUtf8());
        RangeRequest range = RangeRequest.newBuilder().setKey(key).build();
        RangeResponse stored = node.rpc(to -> KVGrpc.newBlockingStub(to).range(range));
        if (stored.getKvsCount() > 0) {
            return stored.getKvs(0).getValue().asReadOnlyByteBuffer().getLong();
        }
        ByteString zero = ByteString.copyFrom(new byte[Long.BYTES]);
        PutRequest put = PutRequest.newBuilder().setKey(key).setValue(zero).build();
        node.rpc(to -> KVGrpc.newBlockingStub(to).put(put));
        return 0;
    }

    private Issued startAndAllocate(String... flags) {
        try (EmbeddedCluster node = EmbeddedCluster.single(data, flags)) {
            node.get("/pd/api/v1/leader");
            GetMembersRequest members = GetMembersRequest.getDefaultInstance();
            long cluster =
                    node.rpc(to -> PDGrpc.newBlockingStub(to).getMembers(members))
                            .getHeader()
                            .getClusterId();
            RequestHeader header = RequestHeader.newBuilder().setClusterId(cluster).build();
            AllocIDRequest id = AllocIDRequest.newBuilder().setHeader(header).build();
            TsoRequest tso = TsoRequest.newBuilder().setHeader(header).setCount(1).build();
            RangeRequest any = RangeRequest.newBuilder().setKey(KEY).build();
            long revision =
                    node.rpc(to -> KVGrpc.newBlockingStub(to).range(any)).getHeader().getRevision();
            return new Issued(
                    node.rpc(to -> PDGrpc.newBlockingStub(to).allocID(id)).getId(),
                    lastKeyspaceId(node, cluster),
                    node.rpc(to ->
                                    ClientCalls.blockingServerStreamingCall(
                                                    to,
                                                    PDGrpc.getTsoMethod(),
                                                    CallOptions.DEFAULT,
                                                    tso)
                                            .next())
                            .getTimestamp()
                            .getPhysical(),
                    revision);
        }
    }
}
