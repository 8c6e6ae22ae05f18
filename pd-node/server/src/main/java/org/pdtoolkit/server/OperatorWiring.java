package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.cluster.operator.LongRequests;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.operator.OperatorCalls;
import org.pdtoolkit.pdapi.grpc.operator.SplitCalls;
import org.pdtoolkit.pdapi.http.operator.CheckerEndpoints;
import org.pdtoolkit.pdapi.http.operator.ExplainEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerConfigEndpoints;
import org.pdtoolkit.pdapi.http.operator.TimedEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;

/** Operators, schedulers, checkers, splits and scatters. */
final class OperatorWiring implements Wiring {

    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;

    OperatorWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
    }

    @Override
    public List<PdCalls> calls() {
        PdScheduling scheduling = cluster.scheduling();
        return List.of(
                new SplitCalls(scheduling, placement.driver(), cluster.replication()::splitsPaused),
                new OperatorCalls(
                        scheduling, new LongRequests(scheduling, node.threads().timer())));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        PdCluster bootstrap = placement.cluster();
        PdScheduling scheduling = cluster.scheduling();
        SystemClock clock = SystemClock.INSTANCE;
        return List.of(
                new TimedEndpoints(
                        bootstrap, scheduling, clock::wallMillis, clock::monotonicMillis),
                new SchedulerConfigEndpoints(scheduling),
                new CheckerEndpoints(bootstrap, scheduling),
                new ExplainEndpoints(bootstrap, scheduling));
    }
}
