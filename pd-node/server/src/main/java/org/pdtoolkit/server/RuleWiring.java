package org.pdtoolkit.server;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.rule.AffinityRequests;
import org.pdtoolkit.cluster.rule.LabelRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.http.rule.AffinityEndpoints;
import org.pdtoolkit.pdapi.http.rule.LabelEndpoints;
import org.pdtoolkit.pdapi.http.rule.RuleEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;

/** Wires up placement rules, region label rules and affinity groups. */
final class RuleWiring implements Wiring {

    private final PlacementWiring placement;
    private final ClusterWiring cluster;

    RuleWiring(PlacementWiring placement, ClusterWiring cluster) {
        this.placement = placement;
        this.cluster = cluster;
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        PdCluster bootstrap = placement.cluster();
        PdScheduling scheduling = cluster.scheduling();
        LongSupplier wallMillis = SystemClock.INSTANCE::wallMillis;
        Executor readPool = cluster.readPool().executor();
        return List.of(
                new RuleEndpoints(bootstrap, new RuleRequests(scheduling, wallMillis), readPool),
                new LabelEndpoints(
                        bootstrap, scheduling, new LabelRequests(scheduling), wallMillis, readPool),
                new AffinityEndpoints(bootstrap, new AffinityRequests(scheduling, wallMillis)));
    }
}
