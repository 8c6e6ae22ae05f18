package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Finds the groups of stores that can share one kind of load under the placement rules. Any other
 * cool store would lower the average until every possible target seems too hot.
 */
final class HotPools {
    /** The most hot peers per store whose placement rules are looked up. */
    private static final int SAMPLED_PEERS = 100;

    /**
     * The stores among which some hot peers may move. Pools can overlap.
     *
     * @param givers the stores that have those peers
     * @param receivers the stores that can take them
     */
    record Pool(Set<Long> givers, Set<Long> receivers) {}

    private HotPools() {}

    /** Returns the pools among stores of one engine. Without hot peers, they all form one. */
    static List<Pool> of(Cluster cluster, HotKind kind, List<StoreLoad> loads) {
        Map<List<List<LabelConstraint>>, Set<Long>> givers = new LinkedHashMap<>();
        for (StoreLoad load : loads) {
            for (List<Rule> rules : rulesOfPeers(cluster, load.peers())) {
                List<Rule> placing =
                        kind.leaders()
                                ? Rule.leading(rules)
                                : rules.stream().filter(rule -> rule.allows(load.store())).toList();
                givers.computeIfAbsent(
                                placing.stream().map(Rule::constraints).toList(),
                                constraints -> new HashSet<>())
                        .add(load.store().id());
            }
        }
        if (givers.isEmpty()) {
            givers.put(List.of(), Set.of());
        }
        List<Store> open =
                loads.stream()
                        .map(StoreLoad::store)
                        .filter(s -> receives(cluster, kind, s))
                        .toList();
        List<Pool> pools = new ArrayList<>();
        givers.forEach((constraints, ids) -> pools.add(new Pool(ids, allowed(open, constraints))));
        return pools;
    }

    private static List<List<Rule>> rulesOfPeers(Cluster cluster, List<HotPeer> peers) {
        List<List<Rule>> all = new ArrayList<>();
        for (HotPeer peer : peers.subList(0, Math.min(peers.size(), SAMPLED_PEERS))) {
            Region region = cluster.regions().get(peer.regionId());
            List<Rule> rules = region == null ? List.of() : Replicas.rules(cluster, region);
            if (!rules.isEmpty() && (all.isEmpty() || !all.getLast().equals(rules))) {
                all.add(rules);
            }
        }
        return all;
    }

    /** Returns the stores that match one of the lists of constraints, or all if there is none. */
    private static Set<Long> allowed(List<Store> stores, List<List<LabelConstraint>> constraints) {
        Set<Long> ids = new HashSet<>();
        for (Store store : stores) {
            if (constraints.isEmpty()
                    || constraints.stream()
                            .anyMatch(one -> LabelConstraint.allMatch(store.info(), one))) {
                ids.add(store.id());
            }
        }
        return ids;
    }

    /** Returns whether the store can take load. A busy or throttled store soon can, and counts. */
    private static boolean receives(Cluster cluster, HotKind kind, Store store) {
        Role role = kind.leaders() ? Role.LEADER_TARGET : Role.HOT_REGION_TARGET;
        return !cluster.assess(store).is(State.MAINTENANCE)
                && StoreFilter.checkPermanent(cluster, store, role) == null
                && StoreFilter.specialTarget(store, StoreFilter.HOT_REGION_USE) == null;
    }
}
