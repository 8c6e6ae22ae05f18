package org.pdtoolkit.schedule.checker;

import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Feature;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.RegionFit.RuleFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Repairs one region against its placement rules, one operator at a time. The order is: add missing
 * peers, replace down or offline peers, fix roles, and improve isolation.
 */
final class RuleRepair {
    /** The refusal if no store is suitable. {@link RuleChecker#noStore} knows for how long. */
    static final OperatorRefused NO_STORE = new OperatorRefused("no suitable store was found");

    private final Cluster cluster;
    private final Region region;
    private final RegionFit fit;
    private final OrphanRepair orphans;
    private final RuleChecker checker;
    private final DiagnosisListener trail;
    private final boolean witnesses;

    /** Whether a down peer waits for its store's limit. No working peer is replaced before it. */
    private boolean removalThrottled;

    RuleRepair(
            Cluster cluster,
            Region region,
            RegionFit fit,
            OrphanRepair orphans,
            RuleChecker checker,
            DiagnosisListener trail) {
        this.cluster = cluster;
        this.region = region;
        this.fit = fit;
        this.orphans = orphans;
        this.checker = checker;
        this.trail = trail;
        witnesses =
                cluster.rulesEnabled()
                        && cluster.settings().enabled(Setting.ENABLE_WITNESS)
                        && Feature.SWITCH_WITNESS.supported(cluster.settings());
    }

    /**
     * Returns the next operator for the rule, or null if the rule needs no repair.
     *
     * @throws OperatorRefused if the rule needs a repair that is not possible now
     */
    Operator repair(RuleFit served) {
        if (Replicas.lacksPeer(cluster, region, fit, served)
                && ReplicaAction.MAKE_UP.enabled(cluster)) {
            return named(add(served));
        }
        OperatorRefused refused = null;
        for (Peer peer : downFirst(served.peers())) {
            if (removalThrottled && region.down(peer.id()) == null) {
                break;
            }
            try {
                Operator operator = named(repairDownOrOffline(served, peer));
                if (operator != null) {
                    return operator;
                }
            } catch (OperatorRefused e) {
                refused = refused != null && e == NO_STORE ? refused : e;
            }
        }
        for (Peer peer : served.otherRole()) {
            if (served.rule().role() != Rule.Role.LEARNER && isStuckLearner(peer)) {
                return OperatorFactory.removePeer(
                        cluster, region, "remove-stuck-learner", peer.storeId());
            }
            Operator operator = named(repairRole(served.rule(), peer));
            if (operator != null) {
                return operator;
            }
        }
        if (refused != null) {
            throw refused;
        }
        // The location of a peer on an unregistered store is unknown.
        return served.peers().size() < served.rule().count() ? null : named(improve(served));
    }

    /**
     * Returns whether a learner will not catch up soon, and keeps the region from another voter.
     */
    private boolean isStuckLearner(Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        return peer.isLearner()
                && (region.isPending(peer.id()) || !cluster.assess(store).connected())
                && !store.inMaintenance()
                && (cluster.assess(store).outOfSpace()
                        || store.copyFailed(cluster.now())
                        || StoreWaits.locationMillisLeft(cluster, store) == 0);
    }

    private Operator named(Operator repair) {
        return ReplicaAction.apply(cluster, region, repair);
    }

    /**
     * Orders the peers so that a down peer is replaced before a working one on an Offline store.
     */
    private List<Peer> downFirst(List<Peer> peers) {
        return region.downPeers().isEmpty()
                ? peers
                : peers.stream()
                        .sorted(Comparator.comparing(peer -> region.down(peer.id()) == null))
                        .toList();
    }

    private Operator add(RuleFit served) {
        StorePicker.Pick pick =
                picker(served.rule(), asWitness(served.rule())).toAdd(served.stores());
        if (pick.store() != null) {
            return addTo(served.rule(), pick.store());
        }
        checker.noStore(region, pick);
        throw NO_STORE;
    }

    private Operator addTo(Rule rule, Store store) {
        Peer peer = newPeer(rule, store, asWitness(rule));
        return OperatorFactory.addPeer(cluster, region, "add-rule-peer", peer, OperatorKind.REPLICA)
                .priority(Priority.HIGH);
    }

    private boolean asWitness(Rule rule) {
        return rule.witness() && witnesses;
    }

    private static Peer newPeer(Rule rule, Store store, boolean witness) {
        return new Peer(0, store.id(), rule.role().peerRole(), witness);
    }

    private Operator repairDownOrOffline(RuleFit served, Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        if (region.down(peer.id()) != null) {
            if (Replicas.lost(cluster, region, peer)) {
                if (!RepairHold.holds(cluster, region, peer)) {
                    return replace(served, peer, "down");
                }
                trail.onSkipped(
                        RuleChecker.NAME, Reason.STORE_MAINTENANCE, region.id(), store.id());
            }
            Peer witness = witnesses && !peer.isLearner() ? liveWitness(peer) : null;
            if (witness != null) {
                return switchWitness("promote-witness-for-down", witness, false);
            }
        }
        if (store.up()) {
            return null;
        }
        Operator learner = addTiFlashLearner();
        return learner != null ? learner : replace(served, peer, "offline");
    }

    private Peer liveWitness(Peer without) {
        for (Peer peer : region.peers()) {
            if (peer.witness()
                    && peer.id() != without.id()
                    && region.down(peer.id()) == null
                    && cluster.stores().get(peer.storeId()) != null) {
                return peer;
            }
        }
        return null;
    }

    /**
     * Adds a missing TiFlash learner. This takes priority over replacing a peer on an offline
     * store, because queries wait for the TiFlash replica, whereas an offline store delays no
     * query.
     */
    private Operator addTiFlashLearner() {
        for (RuleFit served : fit.rules()) {
            Rule rule = served.rule();
            if (Replicas.lacksPeer(cluster, region, fit, served)
                    && rule.role() == Rule.Role.LEARNER
                    && rule.constraints().contains(LabelConstraint.in("engine", "tiflash"))) {
                StorePicker.Pick pick = picker(rule, asWitness(rule)).toAdd(served.stores());
                try {
                    return pick.store() == null ? null : addTo(rule, pick.store());
                } catch (OperatorRefused e) {
                    checker.postpone();
                    return null;
                }
            }
        }
        return null;
    }

    /**
     * Returns an operator that replaces the peer.
     *
     * @param why the cause in the operator description: {@code down} or {@code offline}
     */
    private Operator replace(RuleFit served, Peer peer, String why) {
        Rule rule = served.rule();
        Store store = cluster.stores().get(peer.storeId());
        // Where possible, add the replacement as a witness, which needs no data and is ready
        // immediately. It can become a full peer later.
        boolean fast =
                witnesses && !store.info().tiflash() && (why.equals("down") || rule.witness());
        StorePicker picker = picker(rule, fast);
        if (!fit.orphans().isEmpty() && picker.exhausted(served.stores(), store.id())) {

            // An orphan occupies the only store that is left, so use it even in a worse location.
            Operator operator =
                    orphans.replaceWithOrphan(
                            peer,
                            other ->
                                    other.up()
                                            && picker.allows(other, served.stores(), store.id()));
            if (operator != null) {
                return operator;
            }
        }
        StorePicker.Pick pick = picker.toReplace(served.stores(), store.id());
        if (pick.store() == null) {
            checker.noStore(region, pick);
            Operator operator = orphans.replaceWithOrphan(peer);
            if (operator == null) {
                throw NO_STORE;
            }
            return operator;
        }
        if (!fast && !checker.mayRemove(region, peer, trail)) {
            removalThrottled |= why.equals("down");
            throw new OperatorRefused("the peer's store has reached its remove-peer limit");
        }
        Peer added = newPeer(rule, pick.store(), fast);
        // If the rules place the leader, the builder chooses it by the final layout.
        Peer leader =
                region.leader().id() == peer.id() && !judge().placesLeader()
                        ? nextLeader(peer)
                        : null;
        Operator operator;
        if (leader != null && leader.id() != peer.id()) {
            operator =
                    OperatorBuilder.of(cluster, region, "replace-rule-" + why + "-leader-peer")
                            .remove(store.id())
                            .add(added)
                            .leader(leader.storeId())
                            .kinds(OperatorKind.REPLICA)
                            .build();
        } else {
            String description = (fast ? "fast-" : "") + "replace-rule-" + why + "-peer";
            operator =
                    OperatorFactory.movePeer(
                            cluster, region, description, store.id(), added, OperatorKind.REPLICA);
        }
        if (leader != null) {
            checker.leaderMovesTo(leader.storeId(), 1);
        }
        return operator.priority(fast ? Priority.URGENT : Priority.HIGH);
    }

    /**
     * Chooses the peer that leads the region while the current leader's peer is replaced. Picks the
     * store that recently received the fewest leaders, so that the outgoing store does not send all
     * the snapshots. The current leader is also a candidate.
     */
    private Peer nextLeader(Peer leader) {
        Peer next = null;
        for (Peer peer : region.peers()) {
            boolean fewer =
                    next == null
                            || checker.leaderMovesTo(peer.storeId())
                                    < checker.leaderMovesTo(next.storeId());
            boolean healthy = region.down(peer.id()) == null && !region.isPending(peer.id());
            if (fewer && (peer.id() == leader.id() || (healthy && mayLead(peer)))) {
                next = peer;
            }
        }
        return next;
    }

    private boolean mayLead(Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        if (peer.isLearner() || peer.witness() || store == null) {
            return false;
        }
        Reason reason =
                StoreFilter.check(cluster, store, StoreFilter.Role.LEADER_TARGET, Priority.MEDIUM);
        if (reason != null) {
            trail.onSkipped(RuleChecker.NAME, reason, region.id(), store.id());
            return false;
        }
        return fit.rules().stream()
                .map(RuleFit::rule)
                .anyMatch(rule -> rule.role().mayLead() && rule.allows(store));
    }

    private Operator repairRole(Rule rule, Peer peer) {
        boolean leads = region.leader().id() == peer.id();
        if (peer.isLearner() && rule.role() != Rule.Role.LEARNER) {
            return OperatorBuilder.of(cluster, region, "fix-peer-role")
                    .promote(peer.storeId())
                    .build();
        }
        if (!leads && rule.role() == Rule.Role.LEADER) {
            return transferLeader("fix-leader-role", peer);
        }
        if (leads && rule.role() == Rule.Role.FOLLOWER) {
            return transferLeader("fix-follower-role", peer);
        }
        if (!peer.isLearner() && rule.role() == Rule.Role.LEARNER) {
            return OperatorBuilder.of(cluster, region, "fix-demote-voter")
                    .demote(peer.storeId())
                    .build();
        }
        if (leads && rule.witness()) {
            return transferLeader("fix-follower-role", peer);
        }
        if (!peer.witness() && asWitness(rule)) {
            checker.postpone();
            boolean wait =
                    checker.becameFullLately(region.id()) || !region.pendingPeers().isEmpty();
            return wait ? null : switchWitness("fix-witness-peer", peer, true);
        }
        return peer.witness() && !asWitness(rule)
                ? switchWitness("fix-non-witness-peer", peer, false)
                : null;
    }

    /**
     * Transfers the leader to a voter that the rules like better, if possible the preferred one.
     */
    private Operator transferLeader(String description, Peer preferred) {
        List<Long> candidates =
                region.peers().stream()
                        .filter(peer ->
                                region.down(peer.id()) == null && !region.isPending(peer.id()))
                        .filter(this::mayLead)
                        .map(Peer::storeId)
                        .toList();
        List<Long> best = judge().bestLeaders(region.peers(), candidates);
        if (!best.isEmpty() && !best.contains(region.leaderStoreId())) {
            long to = best.contains(preferred.storeId()) ? preferred.storeId() : best.get(0);
            Operator operator = OperatorFactory.transferLeader(cluster, region, description, to);
            if (operator.layoutChange().improves()) {
                return operator;
            }
        }
        throw new OperatorRefused(
                "cannot transfer the leader: no peer is eligible to lead the region");
    }

    private LayoutJudge judge() {
        return Replicas.judge(cluster, region, fit.rules().stream().map(RuleFit::rule).toList());
    }

    private Operator switchWitness(String description, Peer peer, boolean witness) {
        return OperatorBuilder.of(cluster, region, description)
                .witness(peer.storeId(), witness)
                .kinds(OperatorKind.WITNESS)
                .build();
    }

    private Operator improve(RuleFit served) {
        if (served.rule().locationLabels().isEmpty()) {
            return null;
        }
        StorePicker picker = picker(served.rule(), asWitness(served.rule()));
        StorePicker.Pick old = picker.toLeave(served.stores());
        if (old.store() == null) {
            return null;
        }
        StorePicker.Pick better = picker.toImprove(fit.neighbours(served), old.store());
        if (better.temporarilyUnavailable()
                || (better.store() != null && old.temporarilyUnavailable())) {
            checker.noStore(region, StorePicker.Pick.LATER);
            return null;
        }
        return better.store() == null
                ? null
                : OperatorFactory.movePeer(
                        cluster,
                        region,
                        "move-to-better-location",
                        old.store().id(),
                        newPeer(served.rule(), better.store(), asWitness(served.rule())),
                        OperatorKind.REPLICA);
    }

    private StorePicker picker(Rule rule, boolean witness) {
        return checker.picker(region, rule, witness, trail);
    }
}
