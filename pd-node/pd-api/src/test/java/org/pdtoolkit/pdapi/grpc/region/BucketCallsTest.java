package org.pdtoolkit.pdapi.grpc.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.pdapi.grpc.CallsPort;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.schedule.cluster.StoreConfig;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.wire.metapb.Buckets;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** Tests that the buckets a store reports are returned by region lookups. */
class BucketCallsTest {
    private static final String BUCKETS =
            "buckets { region_id: 2 version: 7 keys: \"a\" keys: \"g\" keys: \"m\" }";

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster = new ScriptedScheduling();

    private final BucketReports reports = new BucketReports(cluster, (store, taken, millis) -> {});
    private final CallsPort port;

    BucketCallsTest() {
        RegionQueryMetrics counters = new RegionQueryMetrics();
        counters.register(new MetricRegistry());
        PdChecks checks = new PdChecks(placement, placement);
        port =
                new CallsPort(
                        placement,
                        List.of(
                                new RegionCalls(
                                        checks, cluster, () -> true, counters, Runnable::run)));
        enable(true);
        cluster.submitHeartbeat(region(2, "a", "m", 5));
        cluster.submitHeartbeat(region(3, "m", "", 5));
        report(7, "a", "g", "m");
    }

    @AfterEach
    void close() {
        port.close();
    }

    private void enable(boolean buckets) {
        cluster.scheduling
                .cluster()
                .storeConfig(new StoreConfig(RegionSizes.DEFAULT, buckets, false));
    }

    private static Region region(long id, String start, String end, long version) {
        Peer peer = new Peer(10 * id, 1, PeerRole.VOTER, false);
        return Region.builder(id)
                .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                .epoch(new Epoch(version, 2))
                .peers(List.of(peer))
                .leader(peer)
                .reported(true)
                .build();
    }

    private void report(long version, String... keys) {
        Buckets.Builder buckets = Buckets.newBuilder().setRegionId(2).setVersion(version);
        Stream.of(keys).map(ByteString::copyFromUtf8).forEach(buckets::addKeys);
        reports.onReport(buckets.build());
    }

    /**
     * Runs five kinds of region lookup and returns how many of them return region 2 with its
     * buckets.
     */
    private long lookupsWithBuckets(boolean needed) throws InterruptedException {
        String need = "need_buckets: " + needed;
        return Stream.of(
                        port.call(PDGrpc.getGetRegionMethod(), need + " region_key: 'b'"),
                        port.call(PDGrpc.getGetPrevRegionMethod(), need + " region_key: 'z'"),
                        port.call(PDGrpc.getGetRegionByIDMethod(), need + " region_id: 2"),
                        port.call(PDGrpc.getBatchScanRegionsMethod(), need + " ranges {}"),
                        CallsPort.next(
                                port.stream(PDGrpc.getQueryRegionMethod(), need + " ids: 2")))
                .filter(response -> response.contains(BUCKETS))
                .count();
    }

    @Test
    void everyLookupReturnsBucketsOnRequestIfTheStoresEnableThem() throws InterruptedException {
        assertEquals(5, lookupsWithBuckets(true));
        assertEquals(0, lookupsWithBuckets(false));

        enable(false);
        assertEquals(0, lookupsWithBuckets(true));
        cluster.submitHeartbeat(region(2, "a", "m", 5));
        assertEquals(List.of(), cluster.regions().get(2).details().buckets());
    }

    @Test
    void bucketsOutliveHeartbeatsButNotASplit() throws InterruptedException {
        Region heartbeat = region(2, "a", "m", 5).toBuilder().flow(RegionFlow.ofSize(9, 9)).build();
        assertTrue(cluster.regions().isRoutine(heartbeat));
        cluster.submitHeartbeat(heartbeat);
        assertEquals(5, lookupsWithBuckets(true));

        cluster.submitHeartbeat(region(2, "c", "m", 6));
        assertEquals(List.of(), cluster.regions().get(2).details().buckets());
    }

    @Test
    void olderAndMalformedReportsAreIgnored() throws InterruptedException {
        report(6, "a", "m");
        report(8, "a");
        report(8, "a", "k", "c", "m");
        report(8, "a", "", "m");

        assertEquals(5, lookupsWithBuckets(true));
    }
}
