package org.pdtoolkit.tests.bench;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetRegionByIDRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Bootstraps a new pd-node or PD, and reports regions with three peers and keys as long as TiDB's
 * row keys. The stores are in three zones, and each region has a peer in each zone.
 */
public final class RegionLoader {
    static final long STORE_HEARTBEAT_MILLIS = 10_000;

    private static final int REPLICAS = 3;
    private static final long FIRST_ID = 100;
    static final long FIRST_TABLE = 100;
    private static final long FIRST_CONF_VER = 5;

    private final Channel channel;
    private final int regions;
    private final int stores;
    private final int regionsPerTable;
    private final RequestHeader header;

    /** The number of calls of {@link #reportAgain}. */
    private int round;

    private RegionLoader(Channel channel, int regions, int stores, int regionsPerTable) {
        this.regionsPerTable = regionsPerTable;
        this.stores = stores;
        this.channel = channel;
        this.regions = regions;
        ResponseHeader members =
                pd().getMembers(GetMembersRequest.getDefaultInstance()).getHeader();
        header = RequestHeader.newBuilder().setClusterId(members.getClusterId()).build();
    }

    /** Fills a cluster of three stores. They are balanced, so neither server schedules anything. */
    public static RegionLoader fill(Channel channel, int regions)
            throws InterruptedException, StatusException {
        return fill(channel, regions, REPLICAS);
    }

    static RegionLoader fill(Channel channel, int regions, int stores)
            throws InterruptedException, StatusException {
        return fill(channel, regions, stores, Integer.MAX_VALUE);
    }

    /** Fills a cluster whose regions belong to consecutive tables from {@link #FIRST_TABLE} on. */
    static RegionLoader fill(Channel channel, int regions, int stores, int regionsPerTable)
            throws InterruptedException, StatusException {
        RegionLoader loader = new RegionLoader(channel, regions, stores, regionsPerTable);
        loader.bootstrap();
        loader.reportStores();
        long reportedAt = System.nanoTime();
        for (int store = 0; store < stores; store++) {
            loader.report(store);
            if (Timing.millisSince(reportedAt) > STORE_HEARTBEAT_MILLIS) {
                loader.reportStores();
                reportedAt = System.nanoTime();
            }
        }
        return loader;
    }

    /**
     * Reports every region again, a third of them with another size and load, and waits until the
     * server has processed the last heartbeat of each store.
     */
    void reportAgain() throws InterruptedException, StatusException {
        round++;
        for (int store = 0; store < stores; store++) {
            report(store);
        }
    }

    int regions() {
        return regions;
    }

    int stores() {
        return stores;
    }

    public RequestHeader header() {
        return header;
    }

    /** Sends the stores' heartbeats. Stores count as disconnected 20 seconds after the last one. */
    void reportStores() {
        for (int i = 0; i < stores; i++) {
            reportStore(i);
        }
    }

    void reportStore(int index) {
        require(pd().storeHeartbeat(storeHeartbeat(index)).getHeader());
    }

    StoreHeartbeatRequest storeHeartbeat(int index) {
        StoreStats.Builder stats =
                StoreStats.newBuilder()
                        .setStoreId(1L + index)
                        .setCapacity(1L << 46)
                        .setAvailable(1L << 45);
        return StoreHeartbeatRequest.newBuilder().setHeader(header).setStats(stats).build();
    }

    /** Returns the start key of the region at this position: a row key of table 100, encoded. */
    static ByteString startKey(int index) {
        if (index == 0) {
            return ByteString.EMPTY;
        }
        ByteBuffer row =
                ByteBuffer.allocate(24).put((byte) 't').putLong(Long.MIN_VALUE + FIRST_TABLE);
        row.put((byte) '_').put((byte) 'r').putLong(Long.MIN_VALUE + index * 1_000_000L);
        ByteBuffer key = ByteBuffer.allocate(27);
        key.put(row.array(), 0, 8).put((byte) 0xff).put(row.array(), 8, 8).put((byte) 0xff);
        return ByteString.copyFrom(key.put(row.array(), 16, 8).put((byte) 0xfa).array());
    }

    /** Like {@link #startKey}, but the first region of each later table starts at its prefix. */
    ByteString boundary(int index) {
        if (index < regionsPerTable) {
            return startKey(index);
        }
        Bytes key =
                Bytes.utf8("t")
                        .concat(
                                Bytes.ofLong(
                                        Long.MIN_VALUE + FIRST_TABLE + index / regionsPerTable));
        if (index % regionsPerTable != 0) {
            key =
                    key.concat(Bytes.utf8("_r"))
                            .concat(Bytes.ofLong(Long.MIN_VALUE + index * 1_000_000L));
        }
        return ByteString.copyFrom(EncodedKey.encode(key).toArray());
    }

    private PDGrpc.PDBlockingStub pd() {
        return PDGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private void bootstrap() {
        Region first = Region.newBuilder().setId(id(0)).addPeers(peer(0, 0)).build();
        BootstrapRequest.Builder request = BootstrapRequest.newBuilder().setHeader(header);
        require(pd().bootstrap(request.setStore(store(0)).setRegion(first).build()).getHeader());
        for (int i = 0; i < stores; i++) {
            register(i);
        }
    }

    void register(int index) {
        PutStoreRequest.Builder put = PutStoreRequest.newBuilder().setHeader(header);
        require(pd().putStore(put.setStore(store(index)).build()).getHeader());
    }

    /** Sends the heartbeats of the regions that one store leads, and waits for the last one. */
    private void report(int store) throws InterruptedException, StatusException {
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                PDGrpc.newBlockingV2Stub(channel).regionHeartbeat();
        int last = store;
        for (int index = store; index < regions; index += stores) {
            stream.write(heartbeat(index));
            last = index;
        }
        GetRegionByIDRequest lookup =
                GetRegionByIDRequest.newBuilder().setHeader(header).setRegionId(id(last)).build();
        Await.until(
                "region " + id(last),
                ScaleClient.PATIENCE,
                () -> {
                    GetRegionResponse found = pd().getRegionByID(lookup);
                    return found.hasLeader()
                            && found.getRegion().getRegionEpoch().getConfVer()
                                    == FIRST_CONF_VER + round;
                });
        stream.cancel("all regions are reported", null);
    }

    /** Returns a heartbeat. The last region of each store has the round in its epoch. */
    public RegionHeartbeatRequest heartbeat(int index) {
        return heartbeat(index, round).build();
    }

    /** Returns a heartbeat whose size and load change in one of three consecutive passes. */
    RegionHeartbeatRequest.Builder heartbeat(int index, int pass) {
        int changes = (pass + index / stores % 3) / 3;
        Region.Builder region =
                Region.newBuilder()
                        .setId(id(index))
                        .setStartKey(boundary(index))
                        .setEndKey(boundary((index + 1) % regions))
                        .setRegionEpoch(
                                RegionEpoch.newBuilder()
                                        .setVersion(50)
                                        .setConfVer(
                                                FIRST_CONF_VER
                                                        + (index >= regions - stores ? round : 0)));
        for (int zone = 0; zone < REPLICAS; zone++) {
            region.addPeers(peer(index, zone));
        }
        return RegionHeartbeatRequest.newBuilder()
                .setHeader(header)
                .setRegion(region)
                .setLeader(peer(index, index % stores % REPLICAS))
                .setTerm(6)
                .setBytesWritten(changes * 4_096L)
                .setApproximateSize((96L + changes % 2) << 20)
                .setApproximateKeys(960_000);
    }

    /** Returns the id of the region at this position. Its peers have the three next ids. */
    static long id(int index) {
        return FIRST_ID + (REPLICAS + 1L) * index;
    }

    /** Returns the position of the region with this id. */
    static int index(long id) {
        return (int) ((id - FIRST_ID) / (REPLICAS + 1));
    }

    /** Returns a region's peer in a zone. The leaders are assigned to the stores in turn. */
    private Peer peer(int index, int zone) {
        int leader = index % stores;
        int inZone = (stores - zone + REPLICAS - 1) / REPLICAS;
        int store =
                leader % REPLICAS == zone
                        ? leader
                        : zone
                                + REPLICAS
                                        * ((leader / REPLICAS + index / stores * (zone + 1))
                                                % inZone);
        return Peer.newBuilder().setId(id(index) + 1 + zone).setStoreId(1L + store).build();
    }

    static Store store(int index) {
        return Store.newBuilder()
                .setId(1L + index)
                .setAddress("mock://store-" + index)
                .addLabels(
                        StoreLabel.newBuilder()
                                .setKey("zone")
                                .setValue("z" + (1 + index % REPLICAS)))
                .setVersion("8.5.0")
                .build();
    }

    private static void require(ResponseHeader header) {
        if (header.hasError()) {
            throw new IllegalStateException(header.getError().getMessage());
        }
    }
}
