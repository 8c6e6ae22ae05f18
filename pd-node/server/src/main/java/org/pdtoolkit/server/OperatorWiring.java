package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.cluster.operator.Explanations;
import org.pdtoolkit.cluster.operator.OperatorControl;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.operator.RegionSplits;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.operator.OperatorCalls;
import org.pdtoolkit.pdapi.grpc.operator.SplitCalls;
import org.pdtoolkit.pdapi.http.operator.CheckerEndpoints;
import org.pdtoolkit.pdapi.http.operator.ExplainEndpoints;
import org.pdtoolkit.pdapi.http.operator.OperatorEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerConfigEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;

/** Wires up operators, schedulers, checkers, and region splitting and scattering. */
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
                new SplitCalls(
                        new RegionSplits(
                                scheduling,
                                placement.driver(),
                                cluster.replication()::splitsPaused)),
                new OperatorCalls(new RegionRequests(scheduling, node.threads().timer())));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        PdCluster bootstrap = placement.cluster();
        PdScheduling scheduling = cluster.scheduling();
        SystemClock clock = SystemClock.INSTANCE;
        GoTimes times = new GoTimes(clock::wallMillis, clock::monotonicMillis);
        SchedulerRequests schedulers = new SchedulerRequests(scheduling);
        return List.of(
                new OperatorEndpoints(
                        bootstrap, new OperatorControl(scheduling, times::text), times),
                new SchedulerEndpoints(bootstrap, schedulers, times),
                new SchedulerConfigEndpoints(schedulers),
                new CheckerEndpoints(bootstrap, schedulers, times),
                new ExplainEndpoints(bootstrap, new Explanations(scheduling)));
    }
}
