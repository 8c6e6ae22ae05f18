package org.pdtoolkit.pdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.pdapi.grpc.CallsPort.next;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.GcTime;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.keyspace.KeyspaceRecords;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.grpc.gc.GcCalls;
import org.pdtoolkit.pdapi.grpc.gc.LegacyGcCalls;
import org.pdtoolkit.pdapi.grpc.keyspace.KeyspaceCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.AuthenticatedKv;
import org.pdtoolkit.pdapi.grpc.metastorage.GlobalConfigCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.MetaStorageService;
import org.pdtoolkit.pdapi.grpc.resource.ResourceManagerService;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.meta_storagepb.DeleteRequest;
import org.pdtoolkit.wire.meta_storagepb.GetRequest;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.meta_storagepb.PutRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.resource_manager.ListResourceGroupsRequest;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsResponse;

/** Tests the GC, keyspace, global config and MetaStorage RPCs through a gRPC client. */
class DataCallsTest {
    private volatile boolean oldClients;
    private volatile boolean quorumConfirms;
    private static final long NOW = 1_700_000_000_000L;

    private final MemoryKv kv = new MemoryKv();
    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new KeyspaceRecords(() -> NOW));
    private final AdapterTimer timer = new AdapterTimer();
    private final KeyspaceDirectory directory = new KeyspaceDirectory(cluster::records);
    private final SafePoints safePoints = new SafePoints(kv, directory, () -> GcTime.at(NOW));
    private final Keyspaces keyspaces = new Keyspaces(cluster, directory, () -> NOW, timer);
    private final ResourceGroups groups = new ResourceGroups(kv, () -> NOW);
    private final CallAdmission admission = CallAdmission.of(placement, placement, this::confirm);
    private final CallsPort port =
            new CallsPort(
                    placement,
                    List.of(
                            new GcCalls(safePoints),
                            new LegacyGcCalls(safePoints, placement),
                            new GlobalConfigCalls(
                                    new AuthenticatedKv(kv, new NoAuthentication()),
                                    placement::clusterId,
                                    () -> oldClients),
                            new KeyspaceCalls(
                                    new PdChecks(placement, placement), keyspaces, kv, kv)),
                    new MetaStorageService(admission, placement, kv),
                    new ResourceManagerService(admission, groups));

    private CompletableFuture<Void> confirm() {
        return CompletableFuture.runAsync(() -> placement.serving = quorumConfirms);
    }

    @Test
    void aLeaderThatWasPausedServesMetaStorageAndResourceGroupsWhenAQuorumConfirmsIt() {
        MetaStorageGrpc.MetaStorageBlockingStub meta =
                MetaStorageGrpc.newBlockingStub(port.channel());
        ResourceManagerGrpc.ResourceManagerBlockingStub resources =
                ResourceManagerGrpc.newBlockingStub(port.channel());
        groups.begin(new LeaderWriter(kv, List.of()), failure -> {});
        ByteString key = ByteString.copyFromUtf8("key");
        List<Supplier<Object>> calls =
                List.of(
                        () ->
                                resources.listResourceGroups(
                                        ListResourceGroupsRequest.getDefaultInstance()),
                        () -> meta.put(PutRequest.newBuilder().setKey(key).build()),
                        () -> meta.get(GetRequest.newBuilder().setKey(key).build()),
                        () -> meta.delete(DeleteRequest.newBuilder().setKey(key).build()));
        placement.fenced = true;
        for (Supplier<Object> call : calls) {
            placement.serving = false;
            quorumConfirms = false;
            assertEquals(
                    "UNAVAILABLE: not leader",
                    assertThrows(StatusRuntimeException.class, call::get).getMessage());
            quorumConfirms = true;
            assertFalse(call.get().toString().contains("error"));
        }
    }

    /** Lets every call through. {@code ApiGuardsTest} covers authentication on a real node. */
    private static final class NoAuthentication implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
            return next.startCall(call, metadata);
        }
    }

    @AfterEach
    void close() {
        port.close();
        timer.close();
    }

    @Test
    void gcErrorsAreInTheResponseHeader() {
        assertEquals(
                "new_txn_safe_point: 100",
                port.call(PDGrpc.getAdvanceTxnSafePointMethod(), "target: 100"));
        assertEquals(
                "header { error { type: UNKNOWN message: \"[PD:gc:ErrDecreasingTxnSafePoint]trying"
                        + " to update txn safe point to a smaller value, current value: 100, given:"
                        + " 90\" } }",
                port.call(PDGrpc.getAdvanceTxnSafePointMethod(), "target: 90"));
        assertEquals(
                "header { error { type: UNKNOWN message:"
                        + " \"[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist\" } }",
                port.call(PDGrpc.getGetGCStateMethod(), "keyspace_scope { keyspace_id: 5 }"));
    }

    @Test
    void noCallGivesAStoreAHeldSafePoint() {
        kv.with("/pd/7/gc/safe_point", "64");
        Recovery restore = new Recovery(Recovery.Cause.RESTORE, 1, NOW, 0, 0, 0, 1 << 24);
        kv.with("/pd/7/recovery/recovered", restore.encode().toUtf8());

        for (String response :
                List.of(
                        port.call(PDGrpc.getGetGCSafePointMethod(), ""),
                        port.call(PDGrpc.getGetGCSafePointV2Method(), "keyspace_id: 4294967295"),
                        port.call(PDGrpc.getGetAllGCSafePointV2Method(), ""),
                        port.call(PDGrpc.getUpdateGCSafePointMethod(), "safe_point: 0"),
                        port.call(PDGrpc.getUpdateGCSafePointV2Method(), "keyspace_id: 4294967295"),
                        port.call(PDGrpc.getGetGCStateMethod(), ""),
                        port.call(PDGrpc.getGetAllKeyspacesGCStatesMethod(), ""))) {
            assertTrue(
                    response.startsWith(
                            "header { error { type: UNKNOWN message: \"the GC safe point"
                                    + " is withheld"),
                    response);
        }
        // TiFlash ignores the header, and must read the stored safe point instead of 0.
        for (String response :
                List.of(
                        port.callAsTiflash(PDGrpc.getGetGCSafePointMethod(), ""),
                        port.callAsTiflash(
                                PDGrpc.getGetGCSafePointV2Method(), "keyspace_id: 4294967295"),
                        port.callAsTiflash(PDGrpc.getGetGCStateMethod(), ""))) {
            assertTrue(response.matches("header \\{ .*withheld.*safe_point: 100.*"), response);
        }

        String tidb =
                "header { cluster_id: " + placement.clusterId() + " caller_id: 'tidb-server' }";
        String state = port.call(PDGrpc.getGetGCStateMethod(), tidb);
        assertTrue(state.contains("gc_safe_point: 100"), state);
    }

    @Test
    void legacyGcErrorsAreGrpcStatuses() {
        assertEquals(
                "new_safe_point: 100",
                port.call(PDGrpc.getUpdateGCSafePointMethod(), "safe_point: 100"));
        assertEquals(
                "UNKNOWN TTL of gc_worker's service safe point must be infinity",
                port.call(
                        PDGrpc.getUpdateServiceGCSafePointMethod(),
                        "service_id: 'gc_worker' TTL: 100 safe_point: 110"));
        assertEquals(
                "UNKNOWN [PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist",
                port.call(PDGrpc.getGetGCSafePointV2Method(), "keyspace_id: 5"));
        placement.serving = false;
        assertEquals("UNAVAILABLE not leader", port.call(PDGrpc.getGetGCSafePointMethod(), ""));
    }

    @Test
    void aNewBarrierShowsAllOfTheTimeThatWasAskedFor() {
        AtomicLong clock = new AtomicLong(999);
        GcCalls slow =
                new GcCalls(new SafePoints(kv, directory, () -> GcTime.at(clock.getAndAdd(700))));
        try (CallsPort other = new CallsPort(placement, List.of(slow))) {
            assertEquals(
                    "new_barrier_info { barrier_id: \"cdc\" barrier_ts: 9 ttl_seconds: 60 }",
                    other.call(
                            PDGrpc.getSetGCBarrierMethod(),
                            "barrier_id: 'cdc' barrier_ts: 9 ttl_seconds: 60"));
        }
    }

    @Test
    void anUnreadableTimestampOfTidbIsNamed() {
        String lead =
                "header { error { type: UNKNOWN message: \"[PD:strconv:ErrStrconvParseUint]parse"
                        + " uint error: strconv.ParseUint: parsing ";
        kv.with("/tidb/server/minstartts/one", "abc");
        assertEquals(
                lead + "\\\"abc\\\": invalid syntax\" } }",
                port.call(PDGrpc.getAdvanceTxnSafePointMethod(), "target: 100"));
        kv.with("/tidb/server/minstartts/one", "99999999999999999999");
        assertEquals(
                lead + "\\\"99999999999999999999\\\": value out of range\" } }",
                port.call(PDGrpc.getAdvanceTxnSafePointMethod(), "target: 100"));
    }

    @Test
    void theStateHasBarriersOnlyWhereTheyAreWanted() {
        port.call(
                PDGrpc.getSetGCBarrierMethod(), "barrier_id: 'cdc' barrier_ts: 9 ttl_seconds: 60");
        port.call(
                PDGrpc.getSetGlobalGCBarrierMethod(),
                "barrier_id: 'br' barrier_ts: 8 ttl_seconds: 60");
        String scope = "gc_state { keyspace_scope { keyspace_id: 4294967295 }";
        String barrier = " gc_barriers { barrier_id: \"cdc\" barrier_ts: 9 ttl_seconds: 60 }";
        String global =
                " global_gc_barriers { barriers { barrier_id: \"br\" barrier_ts: 8 ttl_seconds: 60"
                        + " } }";
        assertEquals(scope + barrier + " }", port.call(PDGrpc.getGetGCStateMethod(), ""));
        assertEquals(
                scope + " }", port.call(PDGrpc.getGetGCStateMethod(), "exclude_gc_barriers: true"));
        assertEquals(
                scope + " }" + global,
                port.call(
                        PDGrpc.getGetGCStateMethod(),
                        "exclude_gc_barriers: true include_global_gc_barriers: true"));
    }

    @Test
    void globalSettingsAreReadOnAnyMember() {
        placement.serving = false;
        port.call(
                PDGrpc.getStoreGlobalConfigMethod(),
                "changes { name: 'a' payload: '1' } changes { name: 'b' value: '2' payload: '3' }");
        String b = "items { name: \"/global/config/b\" payload: \"2\" } revision: 2";
        loaded(
                "names: 'a' names: 'x'",
                "items { name: \"a\" payload: \"1\" } items { name: \"x\" error { type:"
                        + " GLOBAL_CONFIG_NOT_FOUND message: \"key x not found\" } }");
        loaded(
                "config_path: '/global/config'",
                "items { name: \"/global/config/a\" payload: \"1\" } " + b);
        loaded("config_path: '/global/config/b'", b);
        loaded("config_path: 'resource_group/controller'", "revision: 2");
        loaded(
                "config_path: 'resource_group/controller' names: 'a'",
                "INVALID_ARGUMENT global config path \"resource_group/controller\" is not allowed");
        loaded("config_path: '/pd'", "INVALID_ARGUMENT global config path \"/pd\" is not allowed");
    }

    private void loaded(String request, String answer) {
        assertEquals(answer, port.call(PDGrpc.getLoadGlobalConfigMethod(), request));
    }

    @Test
    void globalConfigChangesAreWatched() throws InterruptedException {
        port.call(PDGrpc.getStoreGlobalConfigMethod(), "changes { name: 'a' payload: '1' }");
        BlockingQueue<String> changes =
                port.stream(PDGrpc.getWatchGlobalConfigMethod(), "revision: 2");
        assertEquals(
                "changes { name: \"/global/config/a\" payload: \"1\" } revision: 2", next(changes));
        port.call(PDGrpc.getStoreGlobalConfigMethod(), "changes { kind: DELETE name: 'a' }");
        assertEquals(
                "changes { name: \"/global/config/a\" kind: DELETE payload: \"1\" } revision: 3",
                next(changes));
    }

    @Test
    void aWatchFromACompactedRevisionFails() throws InterruptedException {
        kv.with("/global/config/a", "1").with("/global/config/a", "2").with("b", "").compact();
        BlockingQueue<String> changes =
                port.stream(PDGrpc.getWatchGlobalConfigMethod(), "revision: 2");
        assertEquals(
                "header { error { type: DATA_COMPACTED message: \"required watch revision: 2 is"
                        + " smaller than current compact/min revision 4.\" } }",
                next(changes));
        assertEquals(
                "UNKNOWN etcdserver: mvcc: required revision has been compacted", next(changes));
    }

    @Test
    void metaStorageWatchReportsChanges() throws InterruptedException {
        BlockingQueue<String> changes =
                port.stream(
                        MetaStorageGrpc.getWatchMethod(),
                        "key: 'm/' range_end: 'm0' prev_kv: true start_revision: 2");
        kv.with("m/a", "1");
        assertEquals(
                "revision: 2 events { kv { key: \"m/a\" create_revision: 2 mod_revision: 2 version:"
                        + " 1 value: \"1\" } }",
                next(changes));
        port.call(MetaStorageGrpc.getDeleteMethod(), "key: 'm/a'");
        assertEquals(
                "revision: 3 events { type: DELETE kv { key: \"m/a\" mod_revision: 3 } prev_kv {"
                        + " key: \"m/a\" value: \"1\" } }",
                next(changes));
        placement.serving = false;
        assertEquals(
                "UNAVAILABLE not leader",
                next(port.stream(MetaStorageGrpc.getWatchMethod(), "key: 'm'")));
    }

    @Test
    void aRangeWithoutKeysCannotBeWatched() throws InterruptedException {
        BlockingQueue<String> changes =
                port.stream(MetaStorageGrpc.getWatchMethod(), "key: 'b' range_end: 'a'");
        assertEquals(
                "header { error { type: UNKNOWN message: \"watch channel meet other error mvcc:"
                        + " watcher range is empty.\" } }",
                next(changes));
        assertEquals("UNKNOWN mvcc: watcher range is empty", next(changes));
    }

    @Test
    void keyspacesAreFoundBeforeTheirRegionsAreSplit() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{\"keyspace\":{\"wait-region-split\":false}}"));
        keyspaces.create(OptionalLong.empty(), "shop", Map.of("a", "b")).join();
        String shop =
                "id: 1 name: \"shop\" created_at: 1700000000 state_changed_at: 1700000000 config {"
                        + " key: \"a\" value: \"b\" }";
        assertEquals(
                "keyspace { " + shop + " }",
                port.call(KeyspaceGrpc.getLoadKeyspaceByIDMethod(), "id: 1"));
        assertEquals(
                "keyspaces { " + shop + " }",
                port.call(KeyspaceGrpc.getGetAllKeyspacesMethod(), "start_id: 0 limit: 10"));
        String missing =
                "header { error { type: ENTRY_NOT_FOUND message:"
                        + " \"[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist\" } }";
        assertEquals(
                "keyspace { " + shop + " }",
                port.call(KeyspaceGrpc.getLoadKeyspaceMethod(), "name: 'shop'"));
        assertEquals(missing, port.call(KeyspaceGrpc.getLoadKeyspaceMethod(), "name: 'other'"));
        assertEquals(missing, port.call(KeyspaceGrpc.getLoadKeyspaceByIDMethod(), "id: 2"));
        assertTrue(
                port.call(KeyspaceGrpc.getUpdateKeyspaceStateMethod(), "id: 1 state: DISABLED")
                        .contains("state: DISABLED"));
        assertEquals(
                "header { error { type: UNKNOWN message: \"startID of the scan 16777216 exceeds"
                        + " spaceID Max 16777215\" } }",
                port.call(KeyspaceGrpc.getGetAllKeyspacesMethod(), "start_id: 16777216"));
        assertEquals(
                "FAILED_PRECONDITION mismatch cluster id, need 7 but got 4",
                port.call(
                        KeyspaceGrpc.getLoadKeyspaceMethod(),
                        "header { cluster_id: 4 } name: 'a'"));
    }

    @Test
    void aKeyspaceWatchStartsWithAllKeyspaces() throws InterruptedException {
        // Write the record directly, because the fake cluster does not write to this KV store.
        kv.with("/pd/7/keyspaces/meta/00000000", "\u0008\u0000\u0012\u0001a");
        BlockingQueue<String> seen = port.stream(KeyspaceGrpc.getWatchKeyspacesMethod(), "");
        assertEquals("keyspaces { id: 0 name: \"a\" }", next(seen));
        kv.with("/pd/7/keyspaces/meta/00000001", "\u0008\u0001\u0012\u0001b");
        assertEquals("keyspaces { id: 1 name: \"b\" }", next(seen));
        assertEquals(
                "FAILED_PRECONDITION mismatch cluster id, need 7 but got 4",
                next(
                        port.stream(
                                KeyspaceGrpc.getWatchKeyspacesMethod(),
                                "header { cluster_id: 4 }")));
    }

    @Test
    void globalConfigServesResourceGroupsOnlyForReading() throws InterruptedException {
        String path = "config_path: 'resource_group/settings' ";
        kv.with("resource_group/settings/a", "x");
        String item = "{ name: \"resource_group/settings/a\" payload: \"x\" }";
        assertTrue(port.call(PDGrpc.getLoadGlobalConfigMethod(), path).contains(item));
        assertTrue(
                port.stream(PDGrpc.getWatchGlobalConfigMethod(), path + "revision: 1")
                        .take()
                        .contains(item));
        assertTrue(
                port.call(PDGrpc.getStoreGlobalConfigMethod(), path + "changes { name: 'a' }")
                        .startsWith("INVALID_ARGUMENT"));
    }

    @Test
    void theOldestClientsGetGlobalConfigAsAValue() {
        oldClients = true;
        port.call(
                PDGrpc.getStoreGlobalConfigMethod(),
                "changes { name: 'a' value: '1' } changes { name: 'b' payload: '\\377' }");
        assertEquals(
                "items { name: \"a\" value: \"1\" payload: \"1\" }"
                        + " items { name: \"b\" payload: \"\\377\" }",
                port.call(PDGrpc.getLoadGlobalConfigMethod(), "names: 'a' names: 'b'"));
    }

    @Test
    void aTokenStreamWaitsForTheQuorumOfAPausedLeader() throws Exception {
        groups.begin(new LeaderWriter(kv, List.of()), failure -> {});
        placement.fenced = true;
        placement.serving = false;
        quorumConfirms = true;
        BlockingClientCall<TokenBucketsRequest, TokenBucketsResponse> stream =
                ResourceManagerGrpc.newBlockingV2Stub(port.channel()).acquireTokenBuckets();
        for (int i = 0; i < 3; i++) {
            stream.write(TokenBucketsRequest.getDefaultInstance());
        }
        stream.halfClose();

        for (int i = 0; i < 3; i++) {
            assertNotNull(stream.read());
        }
        assertNull(stream.read());
    }
}
