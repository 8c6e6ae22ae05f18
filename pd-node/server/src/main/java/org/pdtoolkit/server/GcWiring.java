package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.cluster.gc.FutureTimestamps;
import org.pdtoolkit.cluster.gc.GcHolds;
import org.pdtoolkit.cluster.gc.GcTime;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.gc.GcCalls;
import org.pdtoolkit.pdapi.grpc.gc.LegacyGcCalls;
import org.pdtoolkit.pdapi.http.gc.ComponentEndpoints;
import org.pdtoolkit.pdapi.http.gc.FutureTimestampEndpoints;
import org.pdtoolkit.pdapi.http.gc.GcEndpoints;
import org.pdtoolkit.pdapi.http.gc.GcHoldEndpoints;
import org.pdtoolkit.pdapi.metrics.GcMetrics;

/** Wires up GC safe points and barriers. */
final class GcWiring implements Wiring {
    /**
     * Limit on queued GC state reads. It is large because every store polls the GC safe point, so
     * reads come in bursts.
     */
    private static final int READS_QUEUED_MAX = 16_384;

    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final BackgroundPool readPool = new BackgroundPool("gc", 2, READS_QUEUED_MAX);
    private final SafePoints safePoints;

    GcWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.placement = placement;
        this.cluster = cluster;
        safePoints =
                new SafePoints(
                        placement.kv(),
                        cluster.keyspaces(),
                        () ->
                                new GcTime(
                                        SystemClock.INSTANCE.wallMillis(),
                                        placement.driver().lastTimestamp()),
                        readPool.executor(),
                        cluster.unreadableKeys());
        GcMetrics.register(node.metrics(), safePoints, placement.leadership()::serving);
    }

    @Override
    public List<PdCalls> calls() {
        return List.of(new GcCalls(safePoints), new LegacyGcCalls(safePoints, placement.driver()));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new GcEndpoints(placement.cluster(), safePoints),
                new ComponentEndpoints(placement.store(), readPool.executor()),
                new GcHoldEndpoints(
                        placement.cluster(), new GcHolds(safePoints, cluster.scheduling())),
                new FutureTimestampEndpoints(
                        placement.cluster(),
                        new FutureTimestamps(
                                safePoints,
                                cluster.timestamps(),
                                cluster.scheduling(),
                                () -> placement.driver().allocateGlobalTimestamps(1))));
    }

    @Override
    public void close() {
        // Do not use shutdownNow: interrupting a read would close the KV store's file channels.
        readPool.shutdown();
    }
}
