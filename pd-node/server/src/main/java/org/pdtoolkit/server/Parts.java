package org.pdtoolkit.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The parts of a node, in the order in which they start.
 *
 * @param placement the one that knows the PD leader; absent with {@code --etcd-only}
 */
record Parts(List<Part> all, Optional<PlacementPart> placement) {
    Parts {
        all = List.copyOf(all);
    }

    /** Builds them. A new part is a class and a line here. */
    static Parts of(NodeSetup node) {
        List<Part> all = new ArrayList<>();
        EtcdPart etcd = new EtcdPart(node);
        all.add(etcd);
        if (node.config().etcdOnly()) {
            return new Parts(all, Optional.empty());
        }
        PlacementPart placement = new PlacementPart(node);
        all.add(placement);
        ClusterPart cluster = new ClusterPart(node, placement.driver(), placement.store());
        all.add(cluster);
        all.add(new AdminPart(node, placement, cluster));
        all.add(new ToolsPart(node, placement, cluster, etcd.checks()));
        all.add(new DataPart(node, placement, cluster.scheduling(), etcd.guardedKv()));
        return new Parts(all, Optional.of(placement));
    }

    /** What all of them offer of one kind. */
    <T> List<T> offers(Function<Part, List<T>> kind) {
        return all.stream().flatMap(part -> kind.apply(part).stream()).toList();
    }

    void start() {
        all.forEach(Part::start);
    }

    void stop() {
        backwards(Part::stop);
    }

    void close() {
        backwards(Part::close);
    }

    private void backwards(Consumer<Part> action) {
        List<Part> reversed = new ArrayList<>(all);
        Collections.reverse(reversed);
        reversed.forEach(action);
    }
}
