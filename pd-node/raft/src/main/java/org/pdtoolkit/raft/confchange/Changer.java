package org.pdtoolkit.raft.confchange;

import java.util.function.Consumer;
import org.pdtoolkit.raft.quorum.IdSet;
import org.pdtoolkit.raft.tracker.Configuration;
import org.pdtoolkit.raft.tracker.Progress;
import org.pdtoolkit.raft.tracker.ProgressTracker;

/**
 * Computes the {@link ProgressTracker} that results from a configuration change, without modifying
 * the original. An invalid change throws {@link ConfChangeException}.
 *
 * <p>Implements etcd raft's variant of joint consensus (thesis 4.3), in which a configuration takes
 * effect when its entry is applied.
 */
public final class Changer {
    private final long lastIndex;
    private final int inflightCountMax;
    private final long inflightBytesMax;

    /**
     * @param lastIndex the last index of the local log, where probing of a new node starts
     * @param inflightCountMax a new node's inflight limit in messages
     * @param inflightBytesMax a new node's inflight limit in bytes; 0 for no limit
     */
    public Changer(long lastIndex, int inflightCountMax, long inflightBytesMax) {
        this.lastIndex = lastIndex;
        this.inflightCountMax = inflightCountMax;
        this.inflightBytesMax = inflightBytesMax;
    }

    /**
     * Applies a simple change, which may change at most one voter and requires a non-joint
     * configuration.
     */
    public ProgressTracker simple(ProgressTracker base, Consumer<ConfigurationDraft> operations) {
        if (base.configuration().isJoint()) {
            throw new ConfChangeException("can't apply simple config change in joint config");
        }
        ConfigurationDraft draft = edit(base, operations);
        if (base.configuration().voters().incoming().differences(draft.incoming()) > 1) {
            throw new ConfChangeException(
                    "more than one voter changed without entering joint config");
        }
        return draft.finish(false);
    }

    /**
     * Enters a joint configuration, in which a quorum needs a majority of both the old and the new
     * voters.
     */
    public ProgressTracker enterJoint(
            ProgressTracker base, boolean autoLeave, Consumer<ConfigurationDraft> operations) {
        if (base.configuration().isJoint()) {
            throw new ConfChangeException("config is already joint");
        }
        if (base.configuration().voters().incoming().isEmpty()) {
            // Reject a configuration without voters: the outgoing voter set would be empty, so the
            // result would not be joint.
            throw new ConfChangeException("can't make a zero-voter config joint");
        }
        ConfigurationDraft draft =
                edit(
                        base,
                        started -> {
                            started.startJoint();
                            operations.accept(started);
                        });
        return draft.finish(autoLeave);
    }

    /** Leaves the joint configuration, keeping only the incoming voters. */
    public ProgressTracker leaveJoint(ProgressTracker base) {
        if (!base.configuration().isJoint()) {
            throw new ConfChangeException("can't leave a non-joint config");
        }
        ConfigurationDraft draft = new ConfigurationDraft(this, base);
        draft.endJoint();
        return draft.finish(false);
    }

    /** Builds a tracker for {@code wanted} by applying a sequence of changes to an empty one. */
    public ProgressTracker restore(Configuration wanted) {
        ProgressTracker tracker = ProgressTracker.empty();
        IdSet outgoing = wanted.voters().outgoing();
        if (outgoing.isEmpty()) {
            IdSet incoming = wanted.voters().incoming();
            for (int i = 0; i < incoming.size(); i++) {
                long id = incoming.get(i);
                tracker = simple(tracker, draft -> draft.addVoter(id));
            }
            for (int i = 0; i < wanted.learners().size(); i++) {
                long id = wanted.learners().get(i);
                tracker = simple(tracker, draft -> draft.addLearner(id));
            }
            return tracker;
        }
        for (int i = 0; i < outgoing.size(); i++) {
            long id = outgoing.get(i);
            tracker = simple(tracker, draft -> draft.addVoter(id));
        }
        return enterJoint(tracker, wanted.autoLeave(), draft -> rebuildIncoming(draft, wanted));
    }

    private static void rebuildIncoming(ConfigurationDraft draft, Configuration wanted) {
        IdSet outgoing = wanted.voters().outgoing();
        for (int i = 0; i < outgoing.size(); i++) {
            draft.remove(outgoing.get(i));
        }
        IdSet incoming = wanted.voters().incoming();
        for (int i = 0; i < incoming.size(); i++) {
            draft.addVoter(incoming.get(i));
        }
        for (int i = 0; i < wanted.learners().size(); i++) {
            draft.addLearner(wanted.learners().get(i));
        }
        for (int i = 0; i < wanted.learnersNext().size(); i++) {
            draft.addLearner(wanted.learnersNext().get(i));
        }
    }

    private ConfigurationDraft edit(ProgressTracker base, Consumer<ConfigurationDraft> operations) {
        ConfigurationDraft draft = new ConfigurationDraft(this, base);
        operations.accept(draft);
        if (draft.incoming().isEmpty()) {
            throw new ConfChangeException("removed all voters");
        }
        return draft;
    }

    /**
     * Creates a new node's progress. The node is marked as recently active, because otherwise the
     * leader's next quorum check could fail before the node has had time to respond.
     */
    Progress newProgress() {
        Progress progress =
                new Progress(Math.max(lastIndex, 1), inflightCountMax, inflightBytesMax);
        progress.setRecentActive(true);
        return progress;
    }
}
