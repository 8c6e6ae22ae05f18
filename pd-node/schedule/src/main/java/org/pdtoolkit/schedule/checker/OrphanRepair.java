package org.pdtoolkit.schedule.checker;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.Orders;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Store;

/**
 * Sees to the peers of one region that no rule claims. While the claimed ones are not all well, an
 * orphan may be the replica that saves the region, so it is kept or takes a place over.
 */
final class OrphanRepair {
    private final Cluster cluster;
    private final Region region;
    private final RegionFit fit;
    private final Trail trail;

    OrphanRepair(Cluster cluster, Region region, RegionFit fit, Trail trail) {
        this.cluster = cluster;
        this.region = region;
        this.fit = fit;
        this.trail = trail;
    }

    Operator repair() {
        List<Peer> orphans = fit.orphans();
        if (orphans.isEmpty()) {
            return null;
        }
        boolean well = true;
        Peer sick = null;
        for (RegionFit.RuleFit served : fit.rules()) {
            // What a rule lacks comes first; then there is no place to take over.
            sick = served.satisfied() ? firstSick(served.peers()) : null;
            well = served.satisfied() && sick == null;
            if (!well) {
                break;
            }
        }
        if (well) {
            // PD removes the orphan, only to copy the same data to another store.
            Peer leaving = firstLeaving();
            Operator operator = leaving == null ? null : takeOver(leaving);
            return operator == null ? remove("remove-orphan-peer", orphans.get(0)) : operator;
        }
        Operator operator = sick == null || !silent(sick) ? null : takeOver(sick);
        if (operator == null && orphans.size() >= 2) {
            operator = removeSpare();
        }
        if (operator == null) {
            for (Peer orphan : orphans) {
                trail.passedOver(
                        RuleChecker.NAME, Reason.REGION_UNHEALTHY, region.id(), orphan.storeId());
            }
        }
        return operator;
    }

    /** The first that is down, pending or on a store out of touch; null when all are well. */
    private Peer firstSick(List<Peer> peers) {
        for (Peer peer : peers) {
            if (outOfTouch(peer) || unhealthy(peer)) {
                return peer;
            }
        }
        return null;
    }

    /** The first claimed peer on a store that is being emptied; null when there is none. */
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

    private boolean outOfTouch(Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        return store == null || store.disconnected(cluster.now());
    }

    /** Unlike {@link #outOfTouch}, never true just because this leader is new. */
    private boolean silent(Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        return store == null || store.silent(cluster.now());
    }

    private boolean unhealthy(Peer peer) {
        return region.isPending(peer.id()) || region.down(peer.id()) != null;
    }

    /** Puts a healthy orphan in the place of a peer that cannot stay; null when none fits. */
    Operator takeOver(Peer old) {
        if (old.witness()) {
            return null;
        }
        for (Peer orphan : fit.orphans()) {
            if (unhealthy(orphan)
                    || outOfTouch(orphan)
                    || orphan.witness()
                    || !fit.replace(old.storeId(), cluster.stores().get(orphan.storeId()))) {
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

    /** Of several orphans all but a healthy one may go. */
    private Operator removeSpare() {
        boolean oneIsHealthy = false;
        for (Peer orphan : fit.orphans()) {
            if (unhealthy(orphan)) {
                return remove("remove-unhealthy-orphan-peer", orphan);
            }
            if (oneIsHealthy && fit.surplus() > 0) {
                Peer lost =
                        fit.orphans().stream().filter(this::outOfTouch).findFirst().orElse(null);
                return remove("remove-orphan-peer", lost == null ? orphan : lost);
            }
            oneIsHealthy = true;
        }
        return null;
    }

    /**
     * Removes an orphan that will not come back, so that the region needs fewer votes and the rest
     * can be repaired. Null when there is none.
     */
    Operator removeLost() {
        for (Peer orphan : fit.orphans()) {
            Store store = cluster.stores().get(orphan.storeId());
            if (region.down(orphan.id()) != null
                    && (store == null || StoreFilter.down(cluster, store))) {
                return remove("remove-unhealthy-orphan-peer", orphan);
            }
        }
        return null;
    }

    private Operator remove(String description, Peer peer) {
        return Orders.removePeer(cluster, region, description, peer.storeId());
    }
}
