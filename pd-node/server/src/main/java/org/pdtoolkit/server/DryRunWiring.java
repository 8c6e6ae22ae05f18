package org.pdtoolkit.server;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.cluster.dryrun.DryRun;
import org.pdtoolkit.cluster.dryrun.Effect;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.store.MaintenanceRequests;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.http.dryrun.DryRunEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerConfigEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints;
import org.pdtoolkit.pdapi.http.rule.RuleEndpoints;
import org.pdtoolkit.pdapi.http.store.LimitEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreMaintenanceEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.server.observe.Logging;

/** Wires up dry runs: the endpoints that administrators write to, on top of a {@link DryRun}. */
final class DryRunWiring implements Wiring {
    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final SettingsWiring settings;

    DryRunWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
        this.settings = new SettingsWiring(node, placement, cluster);
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new DryRunEndpoints(
                        placement.cluster(),
                        () ->
                                new DryRun(
                                        cluster.scheduling(),
                                        placement.kv(),
                                        node.threads().timer()),
                        this::endpoints,
                        cluster.readPool().executor()));
    }

    private List<HttpEndpoints> endpoints(DryRun run) {
        PdCluster bootstrap = placement.cluster();
        SystemClock clock = SystemClock.INSTANCE;
        StoreChanges stores = new StoreChanges(run, new StoreDirectory(run));
        SchedulerRequests schedulers = new SchedulerRequests(run);
        List<HttpEndpoints> all =
                new ArrayList<>(
                        settings.endpoints(
                                run,
                                run,
                                level ->
                                        run.report(
                                                new Effect("log.level", Logging.level(), level))));
        all.add(new StoreEndpoints(bootstrap, new StoreQueries(run, cluster.stores()), stores));
        all.add(new LimitEndpoints(bootstrap, stores));
        all.add(
                new StoreMaintenanceEndpoints(
                        bootstrap, new MaintenanceRequests(run, cluster.readPool().executor())));
        all.add(
                new RuleEndpoints(
                        bootstrap,
                        new RuleRequests(run, clock::wallMillis),
                        cluster.readPool().executor()));
        all.add(
                new SchedulerEndpoints(
                        bootstrap,
                        schedulers,
                        new GoTimes(clock::wallMillis, clock::monotonicMillis)));
        all.add(new SchedulerConfigEndpoints(schedulers));
        return all;
    }
}
