package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Transfers all leaders away from the given stores, as fast as the limits allow.
 *
 * <p>Leaders go to the stores with the fewest leaders. An operator may list several followers as
 * acceptable targets. A follower is listed only if the balance-leader scheduler would not move the
 * leader away from it again, and the placement rules like no other available voter better.
 */
final class LeaderEviction {
    private final Cluster cluster;
    private final OperatorController operators;
    private final String name;
    private final Priority priority;
    private final RegionPicker regions;

    /** Creates an eviction whose operators have urgent priority. */
    LeaderEviction(Cluster cluster, OperatorController operators, String name) {
        this(cluster, operators, name, Priority.URGENT);
    }

    /**
     * @param name the scheduler name, also used as the operator description
     */
    LeaderEviction(Cluster cluster, OperatorController operators, String name, Priority priority) {
        this.cluster = cluster;
        this.operators = operators;
        this.name = name;
        this.priority = priority;
        regions = new RegionPicker(cluster, operators);
    }

    /**
     * Runs one scheduling round and returns the leader transfer operators that it creates.
     *
     * @param stores the key ranges to evict leaders from, keyed by store id
     * @param batch the maximum number of leaders to evict per store
     */
    List<Operator> round(Map<Long, List<KeySpan>> stores, int batch, DiagnosisListener trail) {
        Round round = new Round(new SkipRecorder(trail, name));
        // The waiting operator queue may admit only some of the operators, so shuffle the stores to
        // give each the same chance.
        List<Long> order = RegionPicker.shuffled(stores.keySet(), cluster.random());
        for (int i = 0; i < batch && round.found.size() <= batch; i++) {
            int before = round.found.size();
            order.forEach(store -> round.evict(store, stores.get(store)));
            if (round.found.size() == before) {
                break;
            }
        }
        return round.found;
    }

    private final class Round {
        private final SkipRecorder skips;
        private final BalanceScorer balance;
        private final Set<Long> used = new HashSet<>();
        private final List<Operator> found = new ArrayList<>();

        /** The eligible target stores of the most recently checked region, best first. */
        private List<Store> targets = List.of();

        Round(SkipRecorder skips) {
            this.skips = skips;
            ClusterScope scope = new ClusterScope(cluster, Ranges.ALL);
            balance = BalanceScorer.ofLeaders(scope, cluster, operators);
        }

        /**
         * Evicts one leader from the store. Prefers healthy regions, but falls back to regions with
         * down or pending peers, because every leader must leave.
         */
        void evict(long storeId, List<KeySpan> spans) {
            Region region = pick(storeId, spans, regions::healthy);
            if (region == null) {
                region = pick(storeId, spans, any -> null);
            }
            if (region == null) {
                return;
            }
            for (Store target : targets) {
                if (tryTransfer(region, target)) {
                    return;
                }
            }
        }

        private Region pick(long storeId, List<KeySpan> spans, RegionPicker.RegionFilter health) {
            return regions.pick(
                    storeId,
                    Part.LEADER,
                    spans,
                    skips,
                    region -> used.contains(region.id()) ? Reason.REGION_HAS_OPERATOR : null,
                    regions.noOperator(priority),
                    health,
                    this::findTargets);
        }

        /**
         * Sets {@link #targets} for the region, sorted by ascending leader score. Returns a reason
         * if there is no target.
         */
        private Reason findTargets(Region region) {
            targets = new ArrayList<>();
            for (Peer peer : region.peers()) {
                if (peer.id() == region.leader().id() || !peer.canLead()) {
                    continue;
                }
                Reason reason = rejectReason(region, peer);
                if (reason == null) {
                    targets.add(cluster.stores().get(peer.storeId()));
                } else {
                    skips.target(region.id(), peer.storeId(), reason);
                }
            }
            List<Long> best =
                    Replicas.judge(cluster, region)
                            .bestLeaders(region.peers(), targets.stream().map(Store::id).toList());
            targets.removeIf(store -> !best.contains(store.id()));
            targets.sort(Comparator.comparingDouble(balance::score));
            return targets.isEmpty() ? Reason.REGION_NO_TARGET_STORE : null;
        }

        private Reason rejectReason(Region region, Peer peer) {
            if (region.isPending(peer.id()) || region.down(peer.id()) != null) {
                return Reason.REGION_UNHEALTHY;
            }
            Store store = cluster.stores().get(peer.storeId());
            return store == null
                    ? Reason.STORE_NOT_EXISTED
                    : StoreFilter.check(cluster, store, Role.LEADER_TARGET, priority);
        }

        private boolean tryTransfer(Region region, Store target) {
            List<Long> any =
                    targets.stream()
                            .filter(store ->
                                    balance.sourceScore(store) <= balance.targetScore(target))
                            .map(Store::id)
                            .toList();
            try {
                Operator operator =
                        OperatorFactory.forceLeader(
                                        cluster,
                                        region,
                                        name,
                                        target.id(),
                                        any,
                                        OperatorKind.LEADER)
                                .priority(priority);
                found.add(operator);
                used.add(region.id());
                balance.add(operator.influence(region));
                return true;
            } catch (OperatorRefused e) {
                skips.target(region.id(), target.id(), Reason.CREATE_OPERATOR_FAILED);
                return false;
            }
        }
    }
}
