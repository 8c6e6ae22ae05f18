package org.pdtoolkit.schedule.operator;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/** Detects running operators that can no longer succeed and would only block their region. */
final class StaleOperatorCheck {
    /**
     * A store without a heartbeat for this long is unreachable, and operators stop waiting for it.
     */
    static final long UNREACHABLE_MILLIS = 120_000;

    private final Cluster cluster;

    StaleOperatorCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the reason to cancel the operator, or null if it may continue.
     *
     * @param reported whether {@code region} comes from a heartbeat just received; only then is the
     *     region checked for unexpected changes
     */
    CancelReason cancelReason(Operator operator, Step current, Region region, boolean reported) {
        String stale = reported ? current.staleReason(cluster, region) : null;
        if (stale != null) {
            operator.info("stale-reason", stale);
            return CancelReason.STALE_STATUS;
        }
        long growth = region.epoch().confVer() - operator.epoch().confVer();
        if (reported && growth > operator.confVerGrowth(region) && !operator.survivesConfChange()) {
            return CancelReason.EPOCH_NOT_MATCH;
        }
        if (current instanceof AddLearner add && closedToPeers(add.peer().storeId())) {
            return CancelReason.STORE_UNAVAILABLE;
        }
        if (current instanceof TransferLeader && needsNoTransfer(operator, region)) {
            operator.info("stale-reason", "the leader has changed to a voter that stays");
            return CancelReason.STALE_STATUS;
        }
        if (current instanceof TransferLeader transfer
                && TargetCheck.lostTargets(cluster, operator, transfer, region)) {
            return CancelReason.STORE_UNAVAILABLE;
        }
        if (!TargetCheck.chosenByPd(operator)) {
            // Do not cancel an admin operator because of an unreachable store: the administrator
            // may know that the store will return.
            return null;
        }
        if (current instanceof AddLearner add
                && cluster.assess(add.peer().storeId()).outOfSpace()) {
            return CancelReason.STORE_UNAVAILABLE;
        }
        if (TargetCheck.barred(cluster, operator, current, region)) {
            return CancelReason.STORE_UNAVAILABLE;
        }
        for (Step step :
                operator.steps().subList(operator.currentStep(), operator.steps().size())) {
            if (!step.finished(region)
                    && !step.possible(
                            id -> reachable(id) && !barredByMaintenance(operator, step, id))) {
                return CancelReason.STORE_UNAVAILABLE;
            }
        }
        return null;
    }

    /**
     * Returns whether the region can leave the joint state under its present leader. The operator's
     * transfer may have a target that is only acceptable as a last resort.
     */
    private static boolean needsNoTransfer(Operator operator, Region region) {
        Peer leader = region.leader() == null ? null : region.peer(region.leader().id());
        return operator.description().equals(OperatorFactory.LEAVE_JOINT_STATE)
                && leader != null
                && leader.canLead();
    }

    /** Returns whether the step would give a leader or a new peer to a store in maintenance. */
    private boolean barredByMaintenance(Operator operator, Step step, long storeId) {
        return cluster.stores().get(storeId).inMaintenance()
                && (step instanceof TransferLeader
                        || operator.steps().stream()
                                .anyMatch(one ->
                                        one instanceof AddLearner add
                                                && add.peer().storeId() == storeId));
    }

    private boolean closedToPeers(long storeId) {
        Store store = cluster.stores().get(storeId);
        return store != null && store.closedToPeers();
    }

    private boolean reachable(long storeId) {
        Store store = cluster.stores().get(storeId);
        return store != null
                && !store.removed()
                && store.silentMillis(cluster.now()) <= UNREACHABLE_MILLIS;
    }
}
