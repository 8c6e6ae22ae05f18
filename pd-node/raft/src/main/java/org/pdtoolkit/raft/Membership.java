package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.raft.confchange.Changer;
import org.pdtoolkit.raft.confchange.ConfChangeException;
import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.invariant.InvariantViolation;
import org.pdtoolkit.raft.tracker.Configuration;
import org.pdtoolkit.raft.tracker.ProgressTracker;

/**
 * Handles membership changes. A change is validated when proposed and takes effect when applied
 * (thesis 4, with etcd's variant of joint consensus).
 */
final class Membership {
    private final Raft raft;

    /**
     * The log index of the pending membership change. At most one change may be unapplied, so the
     * next is accepted only once the applied index reaches this value. May overestimate the index,
     * but never underestimates it.
     */
    private long pendingIndex;

    Membership(Raft raft) {
        this.raft = raft;
    }

    void reset() {
        pendingIndex = 0;
    }

    long pendingIndex() {
        return pendingIndex;
    }

    void assumePendingUpTo(long index) {
        pendingIndex = index;
    }

    /**
     * Returns the proposals, with each rejected membership change replaced by an empty entry.
     *
     * @throws RaftException PROPOSAL_DROPPED if a change cannot be decoded
     */
    List<Entry> validateProposals(List<Entry> proposals) {
        List<Entry> result = proposals;
        for (int i = 0; i < proposals.size(); i++) {
            Entry entry = proposals.get(i);
            if (entry.type() == EntryType.NORMAL) {
                continue;
            }
            ConfChange change = decode(entry);
            String reason = rejectionReason(change);
            if (reason == null) {
                pendingIndex = raft.log().lastIndex() + i + 1;
                continue;
            }
            raft.emit(
                    new RaftEvent.ConfChangeIgnored(
                            raft.id(), change, raft.tracker().configuration().toString(), reason));
            if (result == proposals) {
                result = new ArrayList<>(proposals);
            }
            result.set(i, Entry.emptyProposal());
        }
        return result;
    }

    private ConfChange decode(Entry entry) {
        try {
            return ConfChange.decode(entry);
        } catch (IllegalArgumentException e) {
            raft.emit(
                    new RaftEvent.ProposalDropped(
                            raft.id(), "cannot decode the conf change (" + e.getMessage() + ")"));
            throw new RaftException(RaftException.Kind.PROPOSAL_DROPPED);
        }
    }

    private String rejectionReason(ConfChange change) {
        boolean joint = raft.tracker().configuration().isJoint();
        boolean noChanges = change.changes().isEmpty();
        if (!raft.config().disableConfChangeValidation()) {
            if (pendingIndex > raft.log().applied()) {
                return "possible unapplied conf change at index "
                        + pendingIndex
                        + " (applied to "
                        + raft.log().applied()
                        + ")";
            }
            if (joint && !noChanges) {
                return "must transition out of joint config first";
            }
            if (!joint && noChanges) {
                return "not in joint state; refusing empty conf change";
            }
        }
        if (noChanges && change.isEnterJoint()) {
            // Reject this change. It is empty, like a request to leave a joint configuration, but
            // asks to enter one and would crash every node that applies it.
            return "an empty conf change cannot enter a joint config";
        }
        return raft.config().disableConfChangeValidation() ? null : dryRun(change);
    }

    /**
     * Dry-runs the change and returns its error, or null. No other change is pending, so a change
     * that fails now would also fail on apply, where failure is fatal.
     */
    private String dryRun(ConfChange change) {
        try {
            compute(change);
            return null;
        } catch (ConfChangeException e) {
            return e.getMessage();
        }
    }

    private ProgressTracker compute(ConfChange change) {
        ProgressTracker base = raft.tracker();
        if (change.isLeaveJoint()) {
            return changer().leaveJoint(base);
        }
        if (change.isEnterJoint()) {
            boolean autoLeave = change.transition() != Transition.JOINT_EXPLICIT;
            return changer().enterJoint(base, autoLeave, change.operations());
        }
        return changer().simple(base, change.operations());
    }

    private Changer changer() {
        return new Changer(
                raft.log().lastIndex(),
                raft.config().maxInflightMessages(),
                raft.config().maxInflightBytes());
    }

    /** Applies a committed change. */
    ConfState apply(ConfChange change) {
        try {
            return switchTo(compute(change));
        } catch (ConfChangeException e) {
            throw new InvariantViolation("cannot apply committed conf change " + change, e);
        }
    }

    /** Replaces the configuration with the one from a snapshot or the storage. */
    void restore(ConfState confState) {
        Configuration wanted = confState.toConfiguration();
        ProgressTracker restored;
        try {
            restored = changer().restore(wanted);
        } catch (ConfChangeException e) {
            throw new InvariantViolation("cannot restore invalid configuration " + confState, e);
        }
        Invariant.check(
                restored.configuration().equals(wanted),
                "the restored configuration differs from the stored one");
        switchTo(restored);
    }

    private ConfState switchTo(ProgressTracker tracker) {
        raft.setTracker(tracker);
        Configuration configuration = tracker.configuration();
        raft.emit(new RaftEvent.ConfigurationSwitched(raft.id(), configuration.toString()));
        ConfState confState = ConfState.of(configuration);
        if (raft.role() != Role.LEADER) {
            return confState;
        }
        if (tracker.get(raft.id()) == null || raft.isLearner()) {
            // A removed leader that does not step down keeps replicating until a new leader is
            // elected.
            if (raft.config().stepDownOnRemoval()) {
                raft.becomeFollower(raft.term(), Raft.NONE);
            }
            return confState;
        }
        raft.leaderRole().configurationChanged();
        if (raft.transferee() != Raft.NONE && !configuration.voters().contains(raft.transferee())) {
            raft.abortTransfer("target is no longer a voter");
        }
        return confState;
    }

    /**
     * Proposes to leave the joint configuration if its {@code autoLeave} flag is set. Called
     * whenever entries were applied.
     */
    void leaveJointIfDue() {
        Configuration configuration = raft.tracker().configuration();
        if (raft.role() != Role.LEADER
                || !configuration.autoLeave()
                || raft.log().applied() < pendingIndex) {
            return;
        }
        Entry leave = new Entry(0, 0, EntryType.CONF_CHANGE_V2, new byte[0]);
        try {
            raft.step(Message.builder(MessageType.PROP).entries(List.of(leave)).build());
            raft.emit(new RaftEvent.AutoLeaveStarted(configuration.toString()));
        } catch (RaftException e) {
            // The proposal was dropped because a leader transfer is in progress. Retry after the
            // next applied entry.
            raft.note(
                    RaftEvent.Level.DEBUG,
                    "not initiating automatic transition out of joint configuration %s: %s",
                    configuration,
                    e.getMessage());
        }
    }
}
