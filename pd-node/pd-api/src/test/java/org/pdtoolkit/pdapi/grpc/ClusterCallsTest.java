package org.pdtoolkit.pdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.cluster.operator.RegionSplits;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.region.RegionHeartbeatDecoder;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.replication.ReplicationRecords;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.grpc.operator.SplitCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatStreams;
import org.pdtoolkit.pdapi.grpc.region.RegionCalls;
import org.pdtoolkit.pdapi.grpc.region.RegionQueryMetrics;
import org.pdtoolkit.pdapi.grpc.store.StoreCalls;
import org.pdtoolkit.pdapi.metrics.HeartbeatMetrics;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.metapb.Buckets;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.AskBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.AskBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.AskSplitRequest;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.KeyRange;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;
import org.pdtoolkit.wire.pdpb.QueryRegionResponse;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ReportBucketsRequest;
import org.pdtoolkit.wire.pdpb.ReportBucketsResponse;
import org.pdtoolkit.wire.pdpb.ReportSplitRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreStats;

/** Tests the region and store calls of the gRPC API through a real port. */
class ClusterCallsTest {
    private static final RequestHeader HEADER = RequestHeader.newBuilder().setClusterId(7).build();

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final HeartbeatStreams streams = new HeartbeatStreams(placement, stores);
    private final MetricRegistry metrics = new MetricRegistry();
    private final HeartbeatMetrics heartbeats = new HeartbeatMetrics(metrics, id -> "host" + id);
    private final RegionQueryMetrics queries = new RegionQueryMetrics();
    private final AdapterTimer timer = new AdapterTimer();
    private ClientPort port;
    private PdServices services;
    private ManagedChannel channel;
    private PDGrpc.PDBlockingStub pd;

    @BeforeEach
    void open() {
        placement.clusterId = 7;
        placement.bootstrapped = true;
        queries.register(metrics);
        cluster.listener =
                change -> {
                    if (change.refused()) {
                        streams.sendError(change.region(), change.newer());
                    }
                };
        PdChecks checks = new PdChecks(placement, placement);
        ReplicationMode replication =
                new ReplicationMode(cluster, placement, new ReplicationRecords(), () -> 1);
        services =
                new PdServices(
                        CallAdmission.of(placement, placement, PdCallsOf.NO_WAIT),
                        1,
                        List.of(
                                new StoreCalls(
                                        placement,
                                        cluster,
                                        stores,
                                        new StoreHeartbeats(cluster, stores, () -> 1_000_000),
                                        replication),
                                new HeartbeatCalls(
                                        checks,
                                        cluster,
                                        stores,
                                        streams,
                                        new BucketReports(cluster, heartbeats::bucketsReported),
                                        replication),
                                new RegionCalls(
                                        checks, cluster, () -> false, queries, Runnable::run),
                                new SplitCalls(new RegionSplits(cluster, placement, () -> false))),
                        MemberDialer.ofClient(Optional.empty()));
        port =
                ClientPorts.open(
                        services.services(),
                        call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        channel = ClientPorts.channel(port);
        pd = PDGrpc.newBlockingStub(channel);
        for (long id = 1; id <= 2; id++) {
            pd.putStore(
                    PutStoreRequest.newBuilder()
                            .setHeader(HEADER)
                            .setStore(
                                    Store.newBuilder()
                                            .setId(id)
                                            .setAddress("host" + id)
                                            .setVersion("8.5.0"))
                            .build());
        }
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
        services.close();
        timer.close();
    }

    /** Collects the messages of a stream. The final status is added as the last item. */
    private static final class Responses<T> implements StreamObserver<T> {
        private final BlockingQueue<Object> items = new LinkedBlockingQueue<>();

        @Override
        public void onNext(T answer) {
            items.add(answer);
        }

        @Override
        public void onError(Throwable failure) {
            items.add(((StatusRuntimeException) failure).getStatus());
        }

        @Override
        public void onCompleted() {
            items.add(Status.OK);
        }

        @SuppressWarnings("unchecked")
        T next() throws InterruptedException {
            return (T) items.poll(Await.SECONDS, TimeUnit.SECONDS);
        }

        Status end() throws InterruptedException {
            return (Status) items.poll(Await.SECONDS, TimeUnit.SECONDS);
        }
    }

    private static Peer peer(long id, long store) {
        return Peer.newBuilder().setId(id).setStoreId(store).build();
    }

    private static RegionHeartbeatRequest report(
            long id, String start, String end, long version, long leaderStore) {
        return RegionHeartbeatRequest.newBuilder()
                .setHeader(HEADER)
                .setRegion(
                        Region.newBuilder()
                                .setId(id)
                                .setStartKey(ByteString.copyFromUtf8(start))
                                .setEndKey(ByteString.copyFromUtf8(end))
                                .setRegionEpoch(
                                        RegionEpoch.newBuilder().setConfVer(2).setVersion(version))
                                .addPeers(peer(10 * id + 1, 1))
                                .addPeers(peer(10 * id + 2, 2)))
                .setLeader(peer(10 * id + leaderStore, leaderStore))
                .build();
    }

    private void report(RegionHeartbeatRequest report) {
        try {
            RegionHeartbeatDecoder reader = new RegionHeartbeatDecoder();
            reader.read(report.toByteArray());
            cluster.submitHeartbeat(reader.region(null));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private GetRegionResponse at(String key) {
        return pd.getRegion(
                GetRegionRequest.newBuilder()
                        .setHeader(HEADER)
                        .setRegionKey(ByteString.copyFromUtf8(key))
                        .build());
    }

    @Test
    void aStaleHeartbeatIsRejectedWithoutClosingTheStream() throws Exception {
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        var store = PDGrpc.newStub(channel).regionHeartbeat(answers);
        store.onNext(report(2, "", "m", 5, 1));
        store.onNext(report(2, "", "m", 4, 1));
        RegionHeartbeatResponse refused = answers.next();
        assertTrue(
                refused.getHeader()
                        .getError()
                        .getMessage()
                        .startsWith("region is stale: region id:2 end_key:\"m\" "));
        assertEquals(peer(21, 1), refused.getTargetPeer());
        GetRegionResponse region = at("a");
        assertEquals(report(2, "", "m", 5, 1).getRegion(), region.getRegion());
        assertEquals(peer(21, 1), region.getLeader());
        assertFalse(at("x").hasRegion(), "the leader knows that there is none");
        store.onCompleted();
        assertEquals("EOF", answers.end().getDescription());
    }

    static Stream<RegionHeartbeatRequest> malformedReports() {
        RegionHeartbeatRequest.Builder twoPeersOnAStore = report(3, "m", "", 9, 1).toBuilder();
        twoPeersOnAStore.getRegionBuilder().addPeers(peer(33, 2));
        RegionHeartbeatRequest.Builder lastPeerId = report(3, "m", "", 9, 1).toBuilder();
        lastPeerId.getRegionBuilder().addPeers(peer(-1, 3));
        return Stream.of(
                report(3, "z", "a", 9, 1),
                report(2, "z", "a", 9, 1),
                report(3, "c", "c", 9, 1),
                report(-1, "m", "", 9, 1),
                twoPeersOnAStore.build(),
                lastPeerId.build());
    }

    @ParameterizedTest
    @MethodSource("malformedReports")
    void aMalformedRegionIsRefusedAndLeavesTheIndexAlone(RegionHeartbeatRequest malformed)
            throws Exception {
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        StreamObserver<RegionHeartbeatRequest> store =
                PDGrpc.newStub(channel).regionHeartbeat(answers);
        store.onNext(report(2, "", "m", 5, 1));
        store.onNext(malformed);
        String message = answers.next().getHeader().getError().getMessage();
        assertTrue(message.startsWith("invalid request region, id:"), message);
        assertEquals(1, cluster.regions().size());
        assertEquals(report(2, "", "m", 5, 1).getRegion(), at("c").getRegion());
    }

    @Test
    void aRegionThatCouldNotBeSentToClientsIsNotParsed() {
        // Region 2 with field 6, encryption_meta, holding a truncated message.
        byte[] damaged = {0x12, 5, 0x08, 2, 0x32, 1, 0x0a};
        assertThrows(
                InvalidProtocolBufferException.class,
                () -> new RegionHeartbeatDecoder().read(damaged));
        RegionHeartbeatRequest.Builder crowded = report(2, "", "", 5, 1).toBuilder();
        for (long store = 3; store <= 257; store++) {
            crowded.getRegionBuilder().addPeers(peer(100 + store, store));
        }
        byte[] tooManyPeers = crowded.build().toByteArray();
        assertThrows(
                InvalidProtocolBufferException.class,
                () -> new RegionHeartbeatDecoder().read(tooManyPeers));
    }

    @Test
    void idsOfRefusedRequestsAreObservedToo() throws Exception {
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        PDGrpc.newStub(channel).regionHeartbeat(answers).onNext(report(700, "", "", 5, 9));
        assertEquals("invalid store ID 9, not found", answers.end().getDescription());
        assertEquals(7_002, placement.idPool().highest());
        StoreHeartbeatRequest.Builder unknown =
                StoreHeartbeatRequest.newBuilder().setHeader(HEADER);
        unknown.getStatsBuilder().setStoreId(8_000).setRegionCount(1);
        assertTrue(pd.storeHeartbeat(unknown.build()).getHeader().hasError());
        assertEquals(8_000, placement.idPool().highest());
        assertEquals(
                List.of(9L, 8_000L),
                cluster.query(state -> state.recovery().unregistered().ids()).join());
        PutStoreRequest.Builder lastId = PutStoreRequest.newBuilder().setHeader(HEADER);
        lastId.getStoreBuilder().setId(-1).setAddress("last").setVersion("8.5.0");
        assertTrue(pd.putStore(lastId.build()).getHeader().hasError());
        assertFalse(stores.contains(-1));
    }

    /**
     * A leader that briefly stops serving after a pause usually keeps its leadership. It must keep
     * accepting heartbeats, so that stores do not have to reconnect.
     */
    @Test
    void reportsAreTakenWhileTheLeadersFenceIsClosedForAMoment() throws Exception {
        placement.serving = false;
        placement.fenced = true;
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        var store = PDGrpc.newStub(channel).regionHeartbeat(answers);
        store.onNext(report(2, "", "m", 5, 1));
        store.onNext(report(0, "", "", 1, 1));
        assertTrue(answers.next().getHeader().hasError(), "region 0");
        assertEquals(5, cluster.regions().get(2).epoch().version());
        store.onCompleted();
        assertEquals("EOF", answers.end().getDescription());
    }

    @Test
    void aStreamOutlivesTheTimeWithoutALeader() throws Exception {
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        var store = PDGrpc.newStub(channel).regionHeartbeat(answers);
        store.onNext(report(0, "", "", 1, 1));
        assertTrue(answers.next().getHeader().hasError(), "region 0");
        Optional<Member> self = placement.leader;
        placement.leader = Optional.empty();
        placement.serving = false;
        placement.bootstrapped = false;
        store.onNext(report(0, "", "", 1, 1));
        assertNull(answers.items.poll(500, TimeUnit.MILLISECONDS), "the report is dropped");
        placement.leader = self;
        placement.serving = true;
        placement.bootstrapped = true;
        store.onNext(report(0, "", "", 1, 1));
        assertTrue(answers.next().getHeader().hasError(), "region 0");
        placement.serving = false;
        store.onNext(report(2, "", "", 5, 1));
        assertEquals("not leader", answers.end().getDescription(), "another leads");
    }

    @Test
    void anUnparsableHeartbeatClosesTheStream() throws Exception {
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        var method =
                PDGrpc.getRegionHeartbeatMethod().toBuilder(
                                RawBytesMarshaller.INSTANCE,
                                PDGrpc.getRegionHeartbeatMethod().getResponseMarshaller())
                        .build();
        ClientCalls.asyncBidiStreamingCall(channel.newCall(method, CallOptions.DEFAULT), answers)
                .onNext(new byte[] {0x12, 0x7f, 1});
        assertEquals(Status.Code.INTERNAL, answers.end().getCode());
    }

    @Test
    void aCommandGoesToTheNewestStreamOfTheLeadersStore() throws Exception {
        Responses<RegionHeartbeatResponse> old = new Responses<>();
        PDGrpc.newStub(channel).regionHeartbeat(old).onNext(report(0, "", "", 1, 1));
        assertTrue(old.next().getHeader().hasError(), "region 0");
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        PDGrpc.newStub(channel).regionHeartbeat(answers).onNext(report(0, "", "", 1, 1));
        answers.next();
        report(report(2, "", "", 5, 1));
        var region = cluster.regions().get(2);
        streams.sendCommand(
                new Command(region, new Command.TransferLeader(region.peers().get(1), List.of())));
        RegionHeartbeatResponse command = answers.next();
        assertEquals(2, command.getRegionId());
        assertEquals(5, command.getRegionEpoch().getVersion());
        assertEquals(peer(21, 1), command.getTargetPeer());
        assertEquals(peer(22, 2), command.getTransferLeader().getPeer());
        streams.keepAlive();
        assertEquals(7, answers.next().getHeader().getClusterId());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    NODE        | STORE | END
                    leader      | 9     | invalid store ID 9, not found
                    resigning   | 1     | not leader
                    follower    | 1     |
                    """)
    void theStreamClosesIfHeartbeatsCannotBeAccepted(String node, long storeId, String end)
            throws Exception {
        placement.serving = node.equals("leader");
        placement.bootstrapped = !node.equals("follower");
        Responses<RegionHeartbeatResponse> answers = new Responses<>();
        PDGrpc.newStub(channel).regionHeartbeat(answers).onNext(report(2, "", "", 5, storeId));
        if (node.equals("follower")) {
            assertEquals(
                    ErrorType.NOT_BOOTSTRAPPED, answers.next().getHeader().getError().getType());
        }
        assertEquals(end, answers.end().getDescription());
    }

    @Test
    void aDamagedPeerIsRemoved() {
        report(report(2, "", "", 5, 1));
        pd.storeHeartbeat(
                StoreHeartbeatRequest.newBuilder()
                        .setHeader(HEADER)
                        .setStats(
                                StoreStats.newBuilder()
                                        .setStoreId(2)
                                        .addDamagedRegionsId(99)
                                        .addDamagedRegionsId(2))
                        .build());
        assertEquals("rm peer: store [2]", cluster.scheduling.operators().get(2).brief());
    }

    @Test
    void queryRegionResultsKeepTheRequestOrder() throws Exception {
        report(report(2, "", "m", 5, 1));
        report(report(3, "m", "", 5, 2));
        Responses<QueryRegionResponse> answers = new Responses<>();
        var client = PDGrpc.newStub(channel).queryRegion(answers);
        client.onNext(
                QueryRegionRequest.newBuilder()
                        .setHeader(HEADER)
                        .addKeys(ByteString.copyFromUtf8("z"))
                        .addKeys(ByteString.EMPTY)
                        .addPrevKeys(ByteString.copyFromUtf8("a"))
                        .addPrevKeys(ByteString.copyFromUtf8("n"))
                        .addIds(99)
                        .build());
        QueryRegionResponse answer = answers.next();
        assertEquals(List.of(3L, 2L), answer.getKeyIdMapList());
        assertEquals(List.of(0L, 2L), answer.getPrevKeyIdMapList());
        assertEquals(java.util.Set.of(2L, 3L, 99L), answer.getRegionsByIdMap().keySet());
        assertFalse(answer.getRegionsByIdOrThrow(99).hasRegion());
        client.onCompleted();
        assertEquals(Status.Code.OK, answers.end().getCode());
        Map<String, Double> figures = MetricText.read(metrics.scrape());
        assertEquals(1, figures.get("pd_server_query_region_duration_seconds_count"));
        assertEquals(2, figures.get("pd_core_query_region_count{type=\"keys\"}"));
        assertEquals(2, figures.get("pd_core_query_region_count{type=\"prev-keys\"}"));
        assertEquals(1, figures.get("pd_core_query_region_count{type=\"ids\"}"));
        String searches = "pd_core_query_region_duration_seconds_count{type=";
        assertEquals(1, figures.get(searches + "\"by-prev-keys\"}"));
    }

    @Test
    void failedLookupsAreCountedByCaller() throws Exception {
        placement.serving = false;
        Responses<QueryRegionResponse> answers = new Responses<>();
        var client = PDGrpc.newStub(channel).queryRegion(answers);
        for (int caller = 0; caller < 120; caller++) {
            RequestHeader header =
                    HEADER.toBuilder()
                            .setCallerId("tidb" + caller)
                            .setCallerComponent("ddl")
                            .build();
            client.onNext(QueryRegionRequest.newBuilder().setHeader(header).build());
            assertTrue(answers.next().getHeader().hasError());
        }
        client.onCompleted();
        Map<String, Double> figures = MetricText.read(metrics.scrape());
        String counts = "pd_server_region_request_cnt{request=\"QueryRegion\",caller_id=";
        String failed = "event=\"failed\"}";
        assertEquals(1, figures.get(counts + "\"tidb5\",caller_component=\"ddl\"," + failed));
        assertEquals(20, figures.get(counts + "\"others\",caller_component=\"others\"," + failed));
    }

    @Test
    void bucketReportsAreCounted() throws Exception {
        report(report(2, "", "m", 5, 1));
        Responses<ReportBucketsResponse> answers = new Responses<>();
        var store = PDGrpc.newStub(channel).reportBuckets(answers);
        Buckets buckets =
                Buckets.newBuilder()
                        .setRegionId(2)
                        .setVersion(1)
                        .addKeys(ByteString.EMPTY)
                        .addKeys(ByteString.copyFromUtf8("m"))
                        .setPeriodInMs(10_000)
                        .build();
        store.onNext(
                ReportBucketsRequest.newBuilder().setHeader(HEADER).setBuckets(buckets).build());
        store.onCompleted();
        assertEquals("EOF", answers.end().getDescription());
        String counts = "pd_server_bucket_report{address=\"host1\",store=\"1\",type=\"report\"";
        Map<String, Double> figures = MetricText.read(metrics.scrape());
        assertEquals(1, figures.get(counts + ",status=\"ok\"}"));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    RANGES  | LIMIT | ALL   | REGIONS | ERROR
                    # regions 2 = [ '', m), 3 = [m, p), 5 = [s, ''); a hole between p and s
                    a-b,c-n | 0     | false | 2 3     | -
                    a-b,c-n | 1     | false | 2       | -
                    a-b,b-n | 0     | true  | 2 3     | -
                    a-z     | 0     | false | 2 3 5   | -
                    a-z     | 0     | true  | -       | found a hole region between region
                    a-r     | 0     | true  | -       | [70, 72) is missing
                    a-z     | 1     | true  | 2       | -
                    b-a     | 0     | false | -       | start key > end key
                    a-c,b-d | 0     | false | -       | ranges overlapped
                    """)
    void severalRangesAreScannedAtOnce(
            String ranges, int limit, boolean all, String regions, String error) {
        report(report(2, "", "m", 5, 1));
        report(report(3, "m", "p", 5, 1));
        report(report(5, "s", "", 5, 1));
        BatchScanRegionsRequest.Builder request =
                BatchScanRegionsRequest.newBuilder()
                        .setHeader(HEADER)
                        .setLimit(limit)
                        .setContainAllKeyRange(all);
        for (String range : ranges.split(",")) {
            request.addRanges(
                    KeyRange.newBuilder()
                            .setStartKey(ByteString.copyFromUtf8(range.substring(0, 1)))
                            .setEndKey(ByteString.copyFromUtf8(range.substring(2))));
        }
        BatchScanRegionsResponse response = pd.batchScanRegions(request.build());
        if (error == null) {
            List<String> ids =
                    response.getRegionsList().stream()
                            .map(region -> String.valueOf(region.getRegion().getId()))
                            .toList();
            assertEquals(regions, String.join(" ", ids));
        } else {
            String message = response.getHeader().getError().getMessage();
            assertTrue(message.contains(error), message);
        }
    }

    @Test
    void aStoreGetsIdsForTheRegionsOfItsSplit() {
        report(report(2, "", "", 5, 1));
        AskBatchSplitRequest.Builder request =
                AskBatchSplitRequest.newBuilder()
                        .setHeader(HEADER)
                        .setRegion(report(2, "", "", 5, 1).getRegion())
                        .setSplitCount(2);
        AskBatchSplitResponse ids = pd.askBatchSplit(request.build());
        long first = ids.getIds(0).getNewRegionId();
        assertEquals(List.of(first + 1, first + 2), ids.getIds(0).getNewPeerIdsList());
        assertEquals(first + 3, ids.getIds(1).getNewRegionId());
        assertEquals(List.of(first + 4, first + 5), ids.getIds(1).getNewPeerIdsList());
        String tooMany =
                pd.askBatchSplit(request.setSplitCount(-1).build())
                        .getHeader()
                        .getError()
                        .getMessage();
        assertTrue(tooMany.contains("id exhausted"), tooMany);
    }

    @Test
    void anImpossibleSplitIsQuotedAsGoPrintsIt() {
        report(report(2, "", "m", 5, 1));
        AskSplitRequest.Builder request = AskSplitRequest.newBuilder().setHeader(HEADER);
        request.getRegionBuilder().setId(9).setStartKey(ByteString.copyFromUtf8("n"));
        assertEquals(
                "region not found, request region: id:9 start_key:\"6E\"",
                pd.askSplit(request.build()).getHeader().getError().getMessage());
        request.getRegionBuilder().clearStartKey();
        assertEquals(
                "invalid region epoch, request: <nil>, current: conf_ver:2 version:5 ",
                pd.askSplit(request.build()).getHeader().getError().getMessage());
    }

    @Test
    void aHeartbeatTellsTheStoreWhatItNeeds() {
        StoreHeartbeatRequest.Builder beat =
                StoreHeartbeatRequest.newBuilder()
                        .setHeader(HEADER)
                        .setStats(StoreStats.newBuilder().setStoreId(1).setCapacity(100));
        StoreHeartbeatResponse answer = pd.storeHeartbeat(beat.build());
        assertEquals("8.5.0", answer.getClusterVersion());
        assertTrue(answer.hasReplicationStatus());
        assertEquals(1_000_000, stores.get(1).getLastHeartbeat());
        assertEquals(100, stores.stats(1).getCapacity());
        assertNull(stores.get(9));
        Status status =
                assertThrows(
                                StatusRuntimeException.class,
                                () -> pd.storeHeartbeat(beat.clearStats().build()))
                        .getStatus();
        assertTrue(status.getDescription().startsWith("invalid store heartbeat command, but "));
    }

    @Test
    void aSplitWithoutBothSidesIsRefused() {
        Region left = report(2, "", "m", 5, 1).getRegion();
        ReportSplitRequest.Builder split =
                ReportSplitRequest.newBuilder().setHeader(HEADER).setLeft(left);
        assertEquals("invalid split region", refusal(split));
        assertEquals("invalid split region", refusal(split.clearLeft()));
        split.setLeft(left).setRight(report(3, "m", "", 5, 1).getRegion());
        assertEquals("", refusal(split));
    }

    private String refusal(ReportSplitRequest.Builder split) {
        return pd.reportSplit(split.build()).getHeader().getError().getMessage();
    }

    @Test
    void tiflashGetsNoStoreListThatMayOmitALostStore() {
        GetAllStoresRequest all = GetAllStoresRequest.newBuilder().setHeader(HEADER).build();
        pd.storeHeartbeat(
                StoreHeartbeatRequest.newBuilder()
                        .setHeader(HEADER)
                        .setStats(StoreStats.newBuilder().setStoreId(5).setRegionCount(1))
                        .build());
        ManagedChannel other = CallsPort.tiflashChannel(port);
        try {
            PDGrpc.PDBlockingStub tiflash = PDGrpc.newBlockingStub(other);
            assertEquals(2, tiflash.getAllStores(all).getStoresCount(), "no record was lost");
            cluster.query(
                            state -> {
                                state.recovery().unregistered().mayHaveLostRecords(true);
                                return null;
                            })
                    .join();
            StatusRuntimeException early =
                    assertThrows(StatusRuntimeException.class, () -> tiflash.getAllStores(all));
            assertEquals(Status.Code.UNAVAILABLE, early.getStatus().getCode());
            // TiKV does not start if the call fails.
            assertEquals(2, pd.getAllStores(all).getStoresCount());
        } finally {
            other.shutdownNow();
        }
    }
}
