package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.option.Feature;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Keeps running operators from giving a leader or a peer to a store whose state has changed since
 * PD chose it. An operator waits while the state is temporary, and is canceled otherwise.
 */
public final class TargetCheck {
    private TargetCheck() {}

    /** Returns whether PD, and not an administrator, has chosen the operator's stores. */
    public static boolean chosenByPd(Operator operator) {
        return !operator.kinds().contains(OperatorKind.ADMIN)
                || operator.description().equals(OperatorFactory.SCATTER_REGION);
    }

    /** A region must leave the joint state even if no remaining voter's store takes leaders. */
    private static boolean applies(Cluster cluster, Operator operator, Region region) {
        if (!operator.description().equals(OperatorFactory.LEAVE_JOINT_STATE)) {
            return chosenByPd(operator);
        }
        return region.peers().stream()
                .filter(Peer::canLead)
                .anyMatch(peer -> available(cluster, peer, Role.LEADER_TARGET));
    }

    /** Returns whether a lasting state rules out every target of the operator's current step. */
    static boolean barred(Cluster cluster, Operator operator, Step step, Region region) {
        if (!applies(cluster, operator, region)) {
            return false;
        }
        if (step instanceof TransferLeader transfer) {
            return transfer.targets().stream()
                    .allMatch(id -> barred(cluster, id, Role.GRANTED_LEADER_TARGET));
        }
        return step instanceof AddLearner add
                && region.peerOn(add.peer().storeId()) == null
                && barred(cluster, add.peer().storeId(), Role.SCATTER_TARGET);
    }

    /**
     * Returns whether no target of a transfer sends heartbeats. Waiting would keep the region from
     * its eviction, and use up {@code leader-schedule-limit}, while a new transfer costs nothing.
     */
    static boolean lostTargets(
            Cluster cluster, Operator operator, TransferLeader transfer, Region region) {
        return (operator.steps().size() == 1 || applies(cluster, operator, region))
                && transfer.targets().stream().allMatch(id -> cluster.assess(id).absent());
    }

    private static boolean barred(Cluster cluster, long storeId, Role role) {
        Store store = cluster.stores().get(storeId);
        return store == null || StoreFilter.checkPermanent(cluster, store, role) != null;
    }

    /** Returns the step's command with only its available targets, or null if none is due. */
    static Command.Action command(Cluster cluster, Operator operator, Step step, Region region) {
        Command.Action action =
                step.command(region, Feature.JOINT_CONSENSUS.supported(cluster.settings()));
        if (!applies(cluster, operator, region)) {
            return action;
        }
        if (action instanceof Command.TransferLeader transfer) {
            Predicate<Peer> takes = peer -> available(cluster, peer, Role.GRANTED_LEADER_TARGET);
            List<Peer> others = transfer.any().stream().filter(takes).toList();
            if (takes.test(transfer.to())) {
                return new Command.TransferLeader(transfer.to(), others);
            }
            return others.isEmpty() ? null : new Command.TransferLeader(others.get(0), others);
        }
        return step instanceof AddLearner add
                        && !available(cluster, add.peer(), Role.SCATTER_TARGET)
                ? null
                : action;
    }

    private static boolean available(Cluster cluster, Peer peer, Role role) {
        Store store = cluster.stores().get(peer.storeId());
        return store != null && StoreFilter.check(cluster, store, role, Priority.HIGH) == null;
    }
}
