package org.pdtoolkit.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.pdapi.http.member.ReloadEndpoints;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.server.start.Standby;

/**
 * The {@link Wiring} of every feature area of the node, in start order.
 *
 * @param placement the wiring of PD leader election, TSO and id allocation; empty with {@code
 *     --etcd-only}
 */
record NodeWiring(List<Wiring> all, Optional<PlacementWiring> placement) {
    NodeWiring {
        all = List.copyOf(all);
    }

    /** Builds the wiring of a node that has no command line, and so cannot reload. */
    static NodeWiring of(NodeContext node) {
        return of(
                node,
                dryRun -> {
                    throw new ReloadEndpoints.RejectedException(
                            "this node was not started from a command line");
                });
    }

    /** Builds the wiring. A new feature area needs a {@link Wiring} class and an entry here. */
    static NodeWiring of(NodeContext node, ReloadEndpoints.Reloader reloader) {
        EtcdWiring etcd = new EtcdWiring(node);
        CertificateWiring certificates = new CertificateWiring(node);
        if (node.config().etcdOnly()) {
            return new NodeWiring(List.of(etcd, certificates), Optional.empty());
        }
        PlacementWiring placement = new PlacementWiring(node);
        HistoryWiring history = new HistoryWiring(node, placement);
        ClusterWiring cluster =
                new ClusterWiring(node, placement.driver(), placement.store(), history.history());
        RegionWiring regions = new RegionWiring(node, placement, cluster, history);
        List<Wiring> all =
                List.of(
                        etcd,
                        history,
                        placement,
                        cluster,
                        new IdentityWiring(node, placement, cluster),
                        new SettingsWiring(node, placement, cluster),
                        new StoreWiring(node, placement, cluster),
                        regions,
                        new HeatWiring(node, cluster, history),
                        new RuleWiring(placement, cluster),
                        new OperatorWiring(node, placement, cluster),
                        new DryRunWiring(node, placement, cluster),
                        new ReplicationWiring(node, placement, cluster),
                        new AccessWiring(node, placement, etcd.tokens()),
                        new ReloadWiring(reloader),
                        certificates,
                        new MaintenanceWiring(placement, cluster, regions, etcd.checks()),
                        new KeyspaceWiring(node, placement, cluster),
                        new DiagnosticsWiring(node),
                        new GcWiring(node, placement, cluster),
                        new ResourceGroupWiring(node, placement, cluster),
                        new MetaStorageWiring(placement, etcd.guardedKv()));
        return new NodeWiring(all, Optional.of(placement));
    }

    /** Gives the node the regions from a {@link Standby}, before it starts. */
    NodeWiring carrying(Optional<CompletableFuture<RegionIndex>> regions) {
        for (Wiring part : all) {
            if (part instanceof ClusterWiring cluster) {
                regions.ifPresent(cluster::carry);
            }
        }
        return this;
    }

    int regionsRead() {
        for (Wiring part : all) {
            if (part instanceof ClusterWiring cluster) {
                return cluster.regionsRead();
            }
        }
        return 0;
    }

    /** Collects one kind of handler, such as gRPC services, from every {@link Wiring}. */
    <T> List<T> collect(Function<Wiring, List<T>> kind) {
        return all.stream().flatMap(subject -> kind.apply(subject).stream()).toList();
    }

    void start() {
        all.forEach(Wiring::start);
    }

    void stop() {
        backwards(Wiring::stop);
    }

    void close() {
        backwards(Wiring::close);
    }

    private void backwards(Consumer<Wiring> action) {
        List<Wiring> reversed = new ArrayList<>(all);
        Collections.reverse(reversed);
        reversed.forEach(action);
    }
}
