package org.pdtoolkit.tests.burst;

import static org.pdtoolkit.tests.burst.ProtocolViolation.require;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.tests.burst.Call.Shape;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveResponse;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.SnapshotRequest;
import org.pdtoolkit.wire.etcdserverpb.SnapshotResponse;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;
import org.pdtoolkit.wire.etcdserverpb.TxnResponse;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.mvccpb.Event;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.GetAllStoresResponse;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.GetStoreRequest;
import org.pdtoolkit.wire.pdpb.GetStoreResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Draws the calls of a burst: unary calls on gRPC's path and on the fast path, and streams in each
 * direction. Wherever possible, a response shows which request it belongs to.
 *
 * <p>Immutable.
 */
public final class CallMix {
    private static final Comparator<ByteString> KEYS =
            ByteString.unsignedLexicographicalComparator();

    /** The sizes of the values that bursts read. The last two exceed a frame and a batch. */
    private static final int[] VALUE_BYTES = {0, 10, 100, 300, 1_000, 3_000, 20_000, 100_000};

    private static final int WRITTEN_KEYS = 16;

    private final RequestHeader header;
    private final List<Long> stores;
    private final List<ByteString> regionKeys;
    private final List<RegionHeartbeatRequest> heartbeats;
    private final List<ByteString> values = new ArrayList<>();

    /** The kinds of calls, each as often as its weight. */
    private final List<Function<Random, Call>> kinds = new ArrayList<>();

    /**
     * Writes the keys that bursts read, and reads the stores and regions of a running cluster.
     *
     * @param heartbeats what bursts report; empty if the cluster has stores with their own streams
     */
    public CallMix(Channel leader, RequestHeader header, List<RegionHeartbeatRequest> heartbeats) {
        this.header = header;
        this.heartbeats = List.copyOf(heartbeats);
        for (int size : VALUE_BYTES) {
            ByteString value = bytes(new Random(size), size);
            KVGrpc.newBlockingStub(leader)
                    .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS)
                    .put(put(key("read", values.size()), value));
            values.add(value);
        }
        PDGrpc.PDBlockingStub pd =
                PDGrpc.newBlockingStub(leader).withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS);
        stores = pd.getAllStores(allStores()).getStoresList().stream().map(Store::getId).toList();
        regionKeys =
                pd.scanRegions(scan(ByteString.EMPTY, 1_000)).getRegionMetasList().stream()
                        .map(Region::getStartKey)
                        .toList();
        add(200, this::getStore);
        add(100, this::getAllStores);
        add(100, this::getMembers);
        add(300, this::getRegion);
        add(60, this::scanRegions);
        add(20, this::timestamps);
        add(150, this::range);
        add(30, this::transaction);
        add(15, this::keepAlive);
        add(5, this::watch);
        add(10, this::unknownMethod);
        add(heartbeats.isEmpty() ? 0 : 5, this::regionHeartbeats);
    }

    private void add(int weight, Function<Random, Call> kind) {
        for (int i = 0; i < weight; i++) {
            kinds.add(kind);
        }
    }

    /** Returns one burst. Every fourth has only three kinds of calls, as a benchmark's has. */
    List<Call> draw(Random random) {
        List<Function<Random, Call>> drawn =
                random.nextInt(4) > 0
                        ? kinds
                        : List.of(this::getStore, this::getAllStores, oneOf(random, frequent()));
        int size = ClientProfile.oneOf(random, 1 + random.nextInt(200), 500, 1_000, 2_000);
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            calls.add(oneOf(random, drawn).apply(random));
        }
        if (random.nextInt(4) == 0) {
            calls.set(random.nextInt(size), snapshot());
        }
        return calls;
    }

    private List<Function<Random, Call>> frequent() {
        return List.of(this::getMembers, this::getRegion, this::scanRegions, this::range);
    }

    private static <T> T oneOf(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static ByteString bytes(Random random, int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static ByteString key(String folder, int number) {
        return ByteString.copyFromUtf8("burst/" + folder + "/" + number);
    }

    private static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    private GetAllStoresRequest allStores() {
        return GetAllStoresRequest.newBuilder().setHeader(header).build();
    }

    private ScanRegionsRequest scan(ByteString key, int limit) {
        return ScanRegionsRequest.newBuilder()
                .setHeader(header)
                .setStartKey(key)
                .setLimit(limit)
                .build();
    }

    /** Returns the header's error if it has one, and otherwise requires the right content. */
    private static String verify(ResponseHeader response, boolean right) {
        require(right || response.hasError(), "the response is not the one to this request");
        return response.hasError() ? "error in the header: " + response.getError() : "";
    }

    private static String verify(boolean right) {
        return verify(ResponseHeader.getDefaultInstance(), right);
    }

    private Call getStore(Random random) {
        long id = oneOf(random, stores);
        return Call.unary(
                "pdpb.PD/GetStore",
                GetStoreRequest.newBuilder().setHeader(header).setStoreId(id).build(),
                (index, bytes) -> {
                    GetStoreResponse response = GetStoreResponse.parseFrom(bytes);
                    return verify(response.getHeader(), response.getStore().getId() == id);
                });
    }

    private Call getAllStores(Random random) {
        return Call.unary(
                "pdpb.PD/GetAllStores",
                allStores(),
                (index, bytes) -> {
                    GetAllStoresResponse response = GetAllStoresResponse.parseFrom(bytes);
                    return verify(response.getHeader(), response.getStoresCount() == stores.size());
                });
    }

    private Call getMembers(Random random) {
        return Call.unary(
                "pdpb.PD/GetMembers",
                GetMembersRequest.getDefaultInstance(),
                (index, bytes) -> {
                    GetMembersResponse response = GetMembersResponse.parseFrom(bytes);
                    return verify(response.getHeader(), response.getMembersCount() > 0);
                });
    }

    private static boolean endsAfter(Region region, ByteString key) {
        return region.getEndKey().isEmpty() || KEYS.compare(key, region.getEndKey()) < 0;
    }

    /** A key has no region between the heartbeats of the two halves of a split. */
    private Call getRegion(Random random) {
        ByteString key = oneOf(random, regionKeys);
        return Call.unary(
                "pdpb.PD/GetRegion",
                GetRegionRequest.newBuilder().setHeader(header).setRegionKey(key).build(),
                (index, bytes) -> {
                    GetRegionResponse response = GetRegionResponse.parseFrom(bytes);
                    Region region = response.getRegion();
                    return verify(
                            response.getHeader(),
                            (response.hasRegion() || heartbeats.isEmpty())
                                    && KEYS.compare(region.getStartKey(), key) <= 0
                                    && endsAfter(region, key));
                });
    }

    private Call scanRegions(Random random) {
        ByteString key = oneOf(random, regionKeys);
        int limit = ClientProfile.oneOf(random, 1, 4, 4, 16, 16, 16, 128, 300);
        return Call.unary(
                "pdpb.PD/ScanRegions",
                scan(key, limit),
                (index, bytes) -> {
                    ScanRegionsResponse response = ScanRegionsResponse.parseFrom(bytes);
                    List<Region> regions = response.getRegionMetasList();
                    return verify(
                            response.getHeader(),
                            regions.size() <= limit
                                    && (!regions.isEmpty() || heartbeats.isEmpty())
                                    && regions.stream().allMatch(one -> endsAfter(one, key)));
                });
    }

    private Call timestamps(Random random) {
        List<TsoRequest> requests =
                random.ints(1 + random.nextInt(60), 1, 20)
                        .mapToObj(n -> TsoRequest.newBuilder().setHeader(header).setCount(n))
                        .map(TsoRequest.Builder::build)
                        .toList();
        long[] last = {0};
        return Call.of(
                "pdpb.PD/Tso",
                Shape.PAIRED,
                requests,
                (index, bytes) -> {
                    TsoResponse response = TsoResponse.parseFrom(bytes);
                    long before = last[0];
                    last[0] =
                            (response.getTimestamp().getPhysical() << 18)
                                    + response.getTimestamp().getLogical();
                    int count = requests.get(index).getCount();
                    return verify(
                            response.getHeader(),
                            response.getCount() == count && last[0] - count >= before);
                });
    }

    /** As in PD, the stream ends with the error "EOF" when the client closes its side. */
    private Call regionHeartbeats(Random random) {
        List<RegionHeartbeatRequest> requests =
                Stream.generate(() -> oneOf(random, heartbeats))
                        .limit(1 + random.nextInt(500))
                        .toList();
        return Call.of(
                        "pdpb.PD/RegionHeartbeat",
                        Shape.STREAMED,
                        requests,
                        (index, bytes) ->
                                verify(RegionHeartbeatResponse.parseFrom(bytes).getHeader(), true))
                .endingWith(Status.Code.UNKNOWN);
    }

    private Call range(Random random) {
        int number = random.nextInt(values.size() - (random.nextInt(10) == 0 ? 0 : 2));
        return Call.unary(
                "etcdserverpb.KV/Range",
                RangeRequest.newBuilder()
                        .setKey(key("read", number))
                        .setSerializable(random.nextBoolean())
                        .build(),
                (index, bytes) -> verify(has(RangeResponse.parseFrom(bytes), values.get(number))));
    }

    private static boolean has(RangeResponse response, ByteString value) {
        return response.getKvsCount() == 1 && response.getKvs(0).getValue().equals(value);
    }

    /** Writes a value and reads it back. A few are large requests, which a worker parses. */
    private Call transaction(Random random) {
        ByteString key = key("write", random.nextInt(WRITTEN_KEYS));
        ByteString value = bytes(random, random.nextInt(50) == 0 ? 20_000 : 16);
        RangeRequest read = RangeRequest.newBuilder().setKey(key).build();
        return Call.unary(
                "etcdserverpb.KV/Txn",
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, value)))
                        .addSuccess(RequestOp.newBuilder().setRequestRange(read))
                        .build(),
                (index, bytes) -> {
                    TxnResponse response = TxnResponse.parseFrom(bytes);
                    return verify(
                            response.getResponsesCount() == 2
                                    && has(response.getResponses(1).getResponseRange(), value));
                });
    }

    /** A lease that does not exist gets a response with its id too. */
    private Call keepAlive(Random random) {
        List<LeaseKeepAliveRequest> requests =
                random.longs(1 + random.nextInt(3), 1, Long.MAX_VALUE)
                        .mapToObj(id -> LeaseKeepAliveRequest.newBuilder().setID(id).build())
                        .toList();
        return Call.of(
                "etcdserverpb.Lease/LeaseKeepAlive",
                Shape.PAIRED,
                requests,
                (index, bytes) ->
                        verify(
                                LeaseKeepAliveResponse.parseFrom(bytes).getID()
                                        == requests.get(index).getID()));
    }

    /** Watches a key that the transactions write. Its versions must arrive without a gap. */
    private Call watch(Random random) {
        ByteString key = key("write", random.nextInt(WRITTEN_KEYS));
        long id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
        WatchCreateRequest.Builder create =
                WatchCreateRequest.newBuilder().setKey(key).setWatchId(id);
        long[] version = {0};
        return Call.of(
                "etcdserverpb.Watch/Watch",
                Shape.ENDLESS,
                List.of(WatchRequest.newBuilder().setCreateRequest(create).build()),
                (index, bytes) -> {
                    WatchResponse response = WatchResponse.parseFrom(bytes);
                    for (Event event : response.getEventsList()) {
                        long next = event.getKv().getVersion();
                        verify(
                                event.getKv().getKey().equals(key)
                                        && (version[0] == 0 || next == version[0] + 1));
                        version[0] = next;
                    }
                    return verify(
                            response.getWatchId() == id && response.getCreated() == (index == 0));
                });
    }

    /** A server stream of large messages. Only a limited number run or wait at a time. */
    private static Call snapshot() {
        return Call.of(
                        "etcdserverpb.Maintenance/Snapshot",
                        Shape.STREAMED,
                        List.of(SnapshotRequest.getDefaultInstance()),
                        (index, bytes) ->
                                verify(!SnapshotResponse.parseFrom(bytes).getBlob().isEmpty()))
                .endingWith(Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED);
    }

    /** The server ends this call before it has read the request. */
    private Call unknownMethod(Random random) {
        return Call.of(
                        "etcdserverpb.KV/Unknown",
                        Shape.STREAMED,
                        List.of(put(key("read", 0), bytes(random, random.nextInt(3_000)))),
                        (index, bytes) -> verify(false))
                .endingWith(Status.Code.UNIMPLEMENTED);
    }
}
