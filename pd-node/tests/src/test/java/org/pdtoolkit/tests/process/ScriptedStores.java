package org.pdtoolkit.tests.process;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/** Stores that send a member only the heartbeats that a test asks for, and execute nothing. */
final class ScriptedStores {
    private final String url;
    private final Channel channel;
    private final RequestHeader header;

    /** Bootstraps a cluster with region 100 and the stores from 1 to {@code count}. */
    ScriptedStores(ProcessCluster cluster, int count) {
        url = cluster.leaderUrl();
        channel = cluster.endpoints().channel(url);
        header = RequestHeader.newBuilder().setClusterId(cluster.endpoints().clusterId()).build();
        PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(channel);
        Region first = Region.newBuilder().setId(100).addPeers(peer(100, 1)).build();
        pd.bootstrap(
                BootstrapRequest.newBuilder()
                        .setHeader(header)
                        .setStore(store(1))
                        .setRegion(first)
                        .build());
        for (long id = 1; id <= count; id++) {
            pd.putStore(PutStoreRequest.newBuilder().setHeader(header).setStore(store(id)).build());
        }
        reportStores(count);
    }

    /** Sends a heartbeat of the stores from 1 to {@code last}. */
    void reportStores(int last) {
        for (long id = 1; id <= last; id++) {
            StoreStats.Builder stats =
                    StoreStats.newBuilder()
                            .setStoreId(id)
                            .setCapacity(1L << 44)
                            .setAvailable(1L << 43);
            PDGrpc.newBlockingStub(channel)
                    .storeHeartbeat(
                            StoreHeartbeatRequest.newBuilder()
                                    .setHeader(header)
                                    .setStats(stats)
                                    .build());
        }
    }

    /** Sends region heartbeats, and waits until the member has {@code total} regions. */
    void reportRegions(List<RegionHeartbeatRequest> heartbeats, int total)
            throws InterruptedException, StatusException {
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).regionHeartbeat();
        for (RegionHeartbeatRequest heartbeat : heartbeats) {
            stream.write(heartbeat.toBuilder().setHeader(header).build());
        }
        TestHttp http = TestHttp.plain();
        Await.until(
                total + " regions",
                () ->
                        http.get(url + "/pd/api/v1/regions/count")
                                .body()
                                .matches("(?s).*\\b" + total + "\\b.*"));
        stream.cancel("all regions are sent", null);
    }

    private static Store store(long id) {
        Store.Builder store =
                Store.newBuilder().setId(id).setAddress("mock://store-" + id).setVersion("8.5.0");
        store.addLabelsBuilder().setKey("zone").setValue("z" + id % 3);
        return store.build();
    }

    static Peer peer(long region, long store) {
        return Peer.newBuilder().setId(region + store).setStoreId(store).build();
    }

    static ByteString rowKey(long table, long row) {
        Bytes raw =
                Bytes.utf8("t")
                        .concat(Bytes.ofLong(Long.MIN_VALUE + table))
                        .concat(Bytes.utf8("_r"))
                        .concat(Bytes.ofLong(Long.MIN_VALUE + row));
        return ByteString.copyFrom(EncodedKey.encode(raw).toArray());
    }
}
