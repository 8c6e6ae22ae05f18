package org.pdtoolkit.schedule.scheduler;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Decides which stores can share one kind of load. Any other idle store would lower the average
 * until every possible target seems too hot. An instance is valid for one scheduler run.
 */
final class HotReceivers {
    /** The most hot peers per store whose placement rules are looked up. */
    private static final int SAMPLED_PEERS = 100;

    private final Cluster cluster;
    private final HotKind kind;
    private final List<StoreLoad> loads;

    /** The label constraints of the rules that place the load; null until they are needed. */
    private Set<List<LabelConstraint>> constraints;

    HotReceivers(Cluster cluster, HotKind kind, List<StoreLoad> loads) {
        this.cluster = cluster;
        this.kind = kind;
        this.loads = loads;
    }

    /** Returns whether the store can take load. A busy or throttled store soon can, and counts. */
    boolean includes(StoreLoad load) {
        Store store = load.store();
        Role role = kind.leaders() ? Role.LEADER_TARGET : Role.HOT_REGION_TARGET;
        if (cluster.assess(store).is(State.MAINTENANCE)
                || StoreFilter.checkPermanent(cluster, store, role) != null
                || StoreFilter.specialTarget(store, StoreFilter.HOT_REGION_USE) != null) {
            return false;
        }
        return !load.peers().isEmpty()
                || constraints().isEmpty()
                || constraints().stream()
                        .anyMatch(one -> LabelConstraint.allMatch(store.info(), one));
    }

    private Set<List<LabelConstraint>> constraints() {
        if (constraints == null) {
            constraints = new HashSet<>();
            for (StoreLoad load : loads) {
                load.peers().stream()
                        .limit(SAMPLED_PEERS)
                        .map(peer -> cluster.regions().get(peer.regionId()))
                        .filter(Objects::nonNull)
                        .forEach(this::addRules);
            }
        }
        return constraints;
    }

    private void addRules(Region region) {
        List<Rule> rules = Replicas.rules(cluster, region);
        boolean pinned = rules.stream().anyMatch(rule -> rule.role() == Rule.Role.LEADER);
        for (Rule rule : rules) {
            if (!kind.leaders() || rule.role() == (pinned ? Rule.Role.LEADER : Rule.Role.VOTER)) {
                constraints.add(rule.constraints());
            }
        }
    }
}
