package org.pdtoolkit.ctl.command.recover;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.RecoveryProgress;
import org.pdtoolkit.ctl.model.UnregisteredStores;

/**
 * What {@code recover} advises for the stores and regions. A pure function of {@link Facts}.
 *
 * @param remove the arguments of {@code unsafe remove-failed-stores}; empty if it is not offered.
 *     Except for {@link Action#RUN_AGAIN}, it applies only if these stores cannot return.
 */
public record RegionVerdict(Action action, List<Long> remove) {
    /** The next step. */
    public enum Action {
        WAIT_FOR_RECOVERY,
        /** Restart the stores without a record, and start the silent stores. */
        REGISTER_STORES,
        /** Start the silent stores. */
        START_STORES,
        RUN_AGAIN,
        /** Nothing, except to wait until all stores and regions have reported. */
        CONFIRM
    }

    /**
     * The observations.
     *
     * @param settled whether the PD leader knows for each store if it is alive
     * @param lost the number of regions without a quorum
     * @param holes the number of key ranges that no region covers
     * @param tombstones the removed stores that may still have peers
     * @param lockedOut those of the silent stores that run, but whose registration PD refuses
     */
    public record Facts(
            RecoveryProgress.State progress,
            boolean settled,
            long lost,
            long holes,
            List<Long> silent,
            List<Long> tombstones,
            UnregisteredStores unregistered,
            List<Long> lockedOut) {}

    public static RegionVerdict decide(Facts facts) {
        Action action = action(facts);
        SortedSet<Long> remove = new TreeSet<>(Long::compareUnsigned);
        if (action != Action.WAIT_FOR_RECOVERY && action != Action.CONFIRM && mayRemove(facts)) {
            remove.addAll(facts.silent());
            remove.addAll(facts.tombstones());
            remove.addAll(facts.unregistered().ids());
        }
        return new RegionVerdict(action, List.copyOf(remove));
    }

    private static Action action(Facts facts) {
        if (facts.progress() == RecoveryProgress.State.RUNNING) {
            return Action.WAIT_FOR_RECOVERY;
        }
        if (!facts.unregistered().ids().isEmpty()) {
            return Action.REGISTER_STORES;
        }
        boolean holes = facts.holes() > 0 && facts.settled();
        if (!facts.silent().isEmpty() && (facts.lost() > 0 || holes)) {
            return Action.START_STORES;
        }
        boolean unfinished =
                (facts.lost() > 0 && facts.progress() != RecoveryProgress.State.FINISHED)
                        || (holes && facts.progress() == RecoveryProgress.State.FAILED);
        return unfinished ? Action.RUN_AGAIN : Action.CONFIRM;
    }

    /**
     * Returns whether unsafe recovery cannot replace the data of a running store. A server that
     * does not track unregistered stores would fill a hole that their regions leave.
     */
    private static boolean mayRemove(Facts facts) {
        return facts.settled()
                && facts.lockedOut().isEmpty()
                && facts.unregistered().connected().isEmpty()
                && (facts.holes() == 0 || facts.unregistered().tracked());
    }
}
