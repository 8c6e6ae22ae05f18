package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * Handles the orphan peers of one region, which match no placement rule. While any rule lacks
 * healthy peers, the region may depend on an orphan, so the orphan is kept or replaces an unhealthy
 * peer.
 */
final class OrphanRepair {
    private final Cluster cluster;
    private final Region region;
    private final RegionFit fit;
    private final RuleChecker checker;
    private final DiagnosisListener trail;

    /** The orphans, except those that may match a rule once their store has registered. */
    private final List<Peer> orphans;

    OrphanRepair(
            Cluster cluster,
            Region region,
            RegionFit fit,
            RuleChecker checker,
            DiagnosisListener trail) {
        this.cluster = cluster;
        this.region = region;
        this.fit = fit;
        this.checker = checker;
        this.trail = trail;
        orphans =
                fit.orphans().isEmpty()
                        ? List.of()
                        : fit.orphans().stream()
                                .filter(peer -> !Replicas.awaitsRegistration(cluster, region, peer))
                                .toList();
    }

    Operator repair() {

        if (orphans.isEmpty()) {
            return null;
        }
        boolean well = true;
        Peer unhealthyPeer = null;
        for (RegionFit.RuleFit served : fit.rules()) {
            // If a rule is not satisfied, do not look for a peer to replace with an orphan: that
            // rule must be repaired first.
            unhealthyPeer = served.satisfied() ? firstUnhealthy(served.peers()) : null;
            well = served.satisfied() && unhealthyPeer == null;
            if (!well) {
                break;
            }
        }
        if (well) {
            // If a peer is on a store that is being removed, let an orphan replace it. PD instead
            // removes the orphan and later copies the same data to another store.
            Peer leaving = firstLeaving();
            Operator operator = leaving == null ? null : replaceWithOrphan(leaving);
            return operator == null ? removeFirst() : operator;
        }
        boolean replaceable =
                unhealthyPeer != null
                        && silent(unhealthyPeer)
                        && !RepairHold.holds(cluster, region, unhealthyPeer);
        Operator operator = replaceable ? replaceWithOrphan(unhealthyPeer) : null;
        if (operator == null && orphans.size() >= 2) {
            operator = removeSpare();
        }
        if (operator == null) {
            operator = removeLeaving();
        }
        if (operator == null) {
            for (Peer orphan : orphans) {
                trail.onSkipped(
                        RuleChecker.NAME, Reason.REGION_UNHEALTHY, region.id(), orphan.storeId());
            }
        }
        return operator;
    }

    private Operator removeFirst() {
        for (Peer orphan : cluster.rulesEnabled() ? orphans : fullestFirst()) {
            if (!Replicas.keptAfterRecovery(cluster, region, orphan)) {
                return remove("remove-orphan-peer", orphan);
            }
        }
        return null;
    }

    /** Among equally good voters, PD's replica checker removes the one on the fullest store. */
    private List<Peer> fullestFirst() {
        List<Store> stores = new ArrayList<>(fit.rules().get(0).stores());
        for (Peer orphan : orphans) {
            if (orphan.isLearner()
                    || unhealthy(orphan)
                    || disconnected(orphan)
                    || MissingPeer.isDue(cluster, region, orphan)) {
                return orphans;
            }
            stores.add(cluster.stores().get(orphan.storeId()));
        }
        Store fullest =
                checker.picker(region, fit.rules().get(0).rule(), false, trail)
                        .toLeave(stores)
                        .store();
        Peer peer = region.peerOn(fullest.id());
        return !Replicas.keptAfterRecovery(cluster, region, peer)
                        && remove("remove-orphan-peer", peer).layoutChange().improves()
                ? List.of(peer)
                : orphans;
    }

    /**
     * Returns the first peer that is down, pending or on a disconnected store, or null if all are
     * healthy.
     */
    private Peer firstUnhealthy(List<Peer> peers) {
        for (Peer peer : peers) {
            if (disconnected(peer) || unhealthy(peer)) {
                return peer;
            }
        }
        return null;
    }

    /**
     * Returns the first peer that matches a placement rule but is on a store that is being removed,
     * or null if there is none.
     */
    private Peer firstLeaving() {
        for (RegionFit.RuleFit served : fit.rules()) {
            for (Peer peer : served.peers()) {
                if (!cluster.stores().get(peer.storeId()).up()) {
                    return peer;
                }
            }
        }
        return null;
    }

    private boolean disconnected(Peer peer) {
        return !cluster.assess(peer.storeId()).connected();
    }

    /**
     * Returns whether the peer's store has stopped sending heartbeats. Unlike {@link
     * #disconnected}, returns false if the PD leader was elected too recently to have received a
     * heartbeat.
     */
    private boolean silent(Peer peer) {
        return cluster.assess(peer.storeId()).absent();
    }

    private boolean unhealthy(Peer peer) {
        return region.isPending(peer.id()) || region.down(peer.id()) != null;
    }

    /**
     * Returns an operator that replaces {@code old} with a healthy orphan, or null if no orphan
     * fits.
     */
    Operator replaceWithOrphan(Peer old) {
        return replaceWithOrphan(old, store -> Moves.allowPeer(cluster, fit, old.storeId(), store));
    }

    /** Like {@link #replaceWithOrphan(Peer)}, with the caller's test of the orphan's store. */
    Operator replaceWithOrphan(Peer old, Predicate<Store> fits) {
        if (old.witness()) {
            return null;
        }
        for (Peer orphan : orphans) {
            if (unhealthy(orphan)
                    || disconnected(orphan)
                    || cluster.stores().get(orphan.storeId()).inMaintenance()
                    || orphan.witness()
                    || !fits.test(cluster.stores().get(orphan.storeId()))) {
                continue;
            }
            if (orphan.isLearner() == old.isLearner()) {
                return remove("remove-replaced-orphan-peer", old);
            }
            OperatorBuilder builder =
                    OperatorBuilder.of(cluster, region, "replace-down-peer-with-orphan-peer");
            if (orphan.isLearner()) {
                builder.promote(orphan.storeId());
            } else {
                builder.demote(orphan.storeId());
            }
            return builder.remove(old.storeId()).build();
        }
        return null;
    }

    /**
     * Returns an operator that removes an orphan from an Offline store, or null. Such an orphan is
     * kept only for a rule that it could serve, so that an unsatisfiable rule for another engine
     * does not block the drain.
     */
    private Operator removeLeaving() {
        for (Peer orphan : orphans) {
            Store store = cluster.stores().get(orphan.storeId());
            if (store != null
                    && !store.up()
                    && fit.rules().stream().noneMatch(served -> mayNeed(served, store))) {
                return remove("remove-orphan-peer", orphan);
            }
        }
        return null;
    }

    private boolean mayNeed(RegionFit.RuleFit served, Store store) {
        boolean related =
                served.rule().allows(store)
                        || (served.rule().role() != Rule.Role.LEARNER && !store.info().tiflash());
        return related && (!served.satisfied() || firstUnhealthy(served.peers()) != null);
    }

    /**
     * If the region has several orphan peers, returns an operator that removes one of them and
     * keeps a healthy one. Returns null if none can be removed.
     */
    private Operator removeSpare() {
        boolean oneIsHealthy = false;
        for (Peer orphan : orphans) {
            if (unhealthy(orphan)) {
                return remove("remove-unhealthy-orphan-peer", orphan);
            }
            if (oneIsHealthy
                    && fit.surplus() > 0
                    && !Replicas.keptAfterRecovery(cluster, region, orphan)) {
                Peer lost = orphans.stream().filter(this::disconnected).findFirst().orElse(null);
                return remove("remove-orphan-peer", lost == null ? orphan : lost);
            }
            oneIsHealthy = true;
        }
        return null;
    }

    /**
     * Returns an operator that removes an orphan on a down store, or null if there is none. This
     * shrinks the quorum so that the other peers can be repaired.
     */
    Operator removeDownOrphan() {
        for (Peer orphan : orphans) {
            Store store = cluster.stores().get(orphan.storeId());
            if (region.down(orphan.id()) != null
                    && (store == null || StoreFilter.down(cluster, store))) {
                return remove("remove-unhealthy-orphan-peer", orphan);
            }
        }
        return null;
    }

    private Operator remove(String description, Peer peer) {
        return OperatorFactory.removePeer(cluster, region, description, peer.storeId());
    }
}
