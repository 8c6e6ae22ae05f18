package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Maintains {@code max-replicas} voters per region while placement rules are disabled.
 *
 * <p>Corresponds to PD's pkg/schedule/checker/replica_checker.go.
 */
final class ReplicaChecker {
    static final String NAME = "replica-checker";

    private final Cluster cluster;
    private final RecheckQueue waiting;
    private final LongUnaryOperator pendingMib;

    /**
     * @param pendingMib returns the region size in MiB that running operators will add to a store
     */
    ReplicaChecker(Cluster cluster, RecheckQueue waiting, LongUnaryOperator pendingMib) {
        this.cluster = cluster;
        this.waiting = waiting;
        this.pendingMib = pendingMib;
    }

    /** Returns the next operator for the region, or null if none is possible or needed. */
    Operator check(Region region, DiagnosisListener trail) {
        if (!region.hasValidLeader()) {
            trail.onSkipped(NAME, Reason.REGION_NO_LEADER, region.id(), 0);
            return null;
        }
        RuleSet asked = RuleSet.defaults(cluster.settings());
        return new Repair(region, asked.of(region).get(0), trail).repair();
    }

    private boolean on(Setting setting) {
        return cluster.settings().enabled(setting);
    }

    /** Holds the state of checking the replicas of one region. */
    private final class Repair {
        private final Region region;
        private final Rule rule;
        private final DiagnosisListener trail;
        private final StorePicker picker;
        private final List<Store> stores = new ArrayList<>();
        private final long voters;

        /** Whether a peer waits for its store's limit. No other change is made before that one. */
        private boolean removalThrottled;

        Repair(Region region, Rule rule, DiagnosisListener trail) {
            this.region = region;
            this.rule = rule;
            this.trail = trail;
            picker = new StorePicker(cluster, region, rule, false, pendingMib, NAME, trail);
            for (Peer peer : region.peers()) {
                Store store = cluster.stores().get(peer.storeId());
                if (store != null) {
                    stores.add(store);
                }
            }
            voters = region.peers().stream().filter(peer -> !peer.isLearner()).count();
        }

        Operator repair() {
            Operator operator = replaceDown();
            if (operator == null && !removalThrottled) {
                operator = replaceOffline();
            }
            if (operator == null && removalThrottled) {
                return null;
            }
            if (operator == null) {
                operator = makeUp();
            }
            if (operator != null) {
                return operator.priority(Priority.HIGH);
            }
            operator = removeExtra();
            return operator == null ? improve() : operator;
        }

        private Operator replaceDown() {
            if (!on(Setting.ENABLE_REMOVE_DOWN_REPLICA)) {
                return null;
            }
            for (Region.DownPeer down : region.downPeers()) {
                Store store = known(down.peer());
                if (store == null) {
                    return null;
                }
                if (Replicas.lost(cluster, region, down.peer())) {
                    if (RepairHold.holds(cluster, region, down.peer())) {
                        recordSkip(Reason.STORE_MAINTENANCE, store.id());
                        continue;
                    }
                    Operator operator = replace(store, "down");
                    if (operator != null) {
                        return operator;
                    }
                }
            }
            return null;
        }

        private Operator replaceOffline() {
            boolean learners = voters < region.peers().size();
            if (!on(Setting.ENABLE_REPLACE_OFFLINE_REPLICA) || learners) {
                return null;
            }
            for (Peer peer : region.peers()) {
                if (Replicas.awaitsRegistration(cluster, region, peer)) {
                    continue;
                }
                Store store = known(peer);
                if (store == null) {
                    return null;
                }
                if (!store.up()) {
                    return replace(store, "offline");
                }
            }
            return null;
        }

        private Store known(Peer peer) {
            Store store = cluster.stores().get(peer.storeId());
            if (store == null) {
                recordSkip(Reason.STORE_NOT_EXISTED, peer.storeId());
            }
            return store;
        }

        private Operator replace(Store store, String why) {
            if (voters > rule.count()) {
                return remove("remove-extra-" + why + "-replica", store);
            }
            Store target = found(picker.toReplace(stores, store.id()));
            Peer old = region.peerOn(store.id());
            if (target == null || old == null) {
                return null;
            }
            if (!waiting.mayRemove(region, old, NAME, trail)) {
                removalThrottled = true;
                return null;
            }
            return move("replace-" + why + "-replica", store, target);
        }

        private Operator makeUp() {
            if (!on(Setting.ENABLE_MAKE_UP_REPLICA) || region.peers().size() >= rule.count()) {
                return null;
            }
            Store target = found(picker.toAdd(stores));
            if (target == null) {
                return null;
            }
            Peer peer = Peer.voter(0, target.id());
            return orNull(
                    () ->
                            OperatorFactory.addPeer(
                                    cluster,
                                    region,
                                    "make-up-replica",
                                    peer,
                                    OperatorKind.REPLICA));
        }

        private Operator removeExtra() {
            if (!on(Setting.ENABLE_REMOVE_EXTRA_REPLICA) || voters <= rule.count()) {
                return null;
            }
            Store store = picker.toRemove(stores);
            if (store == null) {
                waiting.recheckSoon(region.id());
                return null;
            }
            return Replicas.keptAfterRecovery(cluster, region, region.peerOn(store.id()))
                    ? null
                    : remove("remove-extra-replica", store);
        }

        private Operator improve() {
            Store old = on(Setting.ENABLE_LOCATION_REPLACEMENT) ? picker.toRemove(stores) : null;
            Store better = old == null ? null : picker.toImprove(stores, old).store();
            return better == null ? null : move("move-to-better-location", old, better);
        }

        /**
         * Returns the picked store, or null. Queues the region for an early check if a store is
         * only temporarily unavailable.
         */
        private Store found(StorePicker.Pick pick) {
            if (pick.temporarilyUnavailable()) {
                waiting.recheckSoon(region.id());
            }
            return pick.store();
        }

        private Operator remove(String description, Store store) {
            return orNull(
                    () ->
                            OperatorFactory.removePeer(
                                    cluster,
                                    region,
                                    description,
                                    store.id(),
                                    OperatorKind.REPLICA));
        }

        private Operator move(String description, Store from, Store to) {
            Peer peer = Peer.voter(0, to.id());
            return orNull(
                    () ->
                            OperatorFactory.movePeer(
                                    cluster,
                                    region,
                                    description,
                                    from.id(),
                                    peer,
                                    OperatorKind.REPLICA));
        }

        private Operator orNull(Supplier<Operator> order) {
            try {
                return order.get();
            } catch (OperatorRefused e) {
                recordSkip(Reason.CREATE_OPERATOR_FAILED, 0);
                return null;
            }
        }

        private void recordSkip(Reason reason, long storeId) {
            trail.onSkipped(NAME, reason, region.id(), storeId);
        }
    }
}
