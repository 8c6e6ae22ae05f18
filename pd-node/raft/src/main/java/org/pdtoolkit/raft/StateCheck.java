package org.pdtoolkit.raft;

import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.tracker.Configuration;
import org.pdtoolkit.raft.tracker.Progress;
import org.pdtoolkit.raft.tracker.ProgressState;
import org.pdtoolkit.raft.tracker.ProgressTracker;

/** Checks the node's invariants after every call if {@code verify} is enabled. */
final class StateCheck {
    private StateCheck() {}

    static void check(Raft raft) {
        checkLog(raft);
        checkRole(raft);
        if (raft.role() == Role.LEADER) {
            ProgressTracker tracker = raft.tracker();
            for (int i = 0; i < tracker.size(); i++) {
                checkProgress(raft, tracker, i);
            }
        }
    }

    private static void checkLog(Raft raft) {
        RaftLog log = raft.log();
        Invariant.check(
                log.applied() <= log.applying(),
                "applied index %d is beyond index %d, the last one given to the application",
                log.applied(),
                log.applying());
        // The applying index (the last one given to the application) may lag behind the commit
        // index. A snapshot advances the commit index at once, but advances the applying index only
        // when the snapshot is durable.
        Invariant.check(
                log.applying() <= log.committed() && log.committed() <= log.lastIndex(),
                "expected applying index (%d) <= commit index (%d) <= last index (%d)",
                log.applying(),
                log.committed(),
                log.lastIndex());
        Unstable unstable = log.unstable();
        Invariant.check(
                unstable.offset() <= unstable.offsetInProgress()
                        && unstable.offsetInProgress() <= unstable.offset() + unstable.count(),
                "inconsistent unstable log: expected offset (%d) <= offsetInProgress"
                        + " (%d) <= offset + count (count is %d)",
                unstable.offset(),
                unstable.offsetInProgress(),
                unstable.count());
        Invariant.check(
                raft.term() == 0 || log.lastTerm() <= raft.term(),
                "the last log entry has term %d, which is higher than the current term %d",
                log.lastTerm(),
                raft.term());
        Invariant.check(
                raft.membership().pendingIndex() <= log.lastIndex(),
                "the pending membership change at index %d is beyond the last log index %d",
                raft.membership().pendingIndex(),
                log.lastIndex());
    }

    private static void checkRole(Raft raft) {
        boolean leads = raft.role() == Role.LEADER;
        Invariant.check(
                leads == (raft.leader() == raft.id()),
                "the node's role is inconsistent with the id of its known leader, %x",
                raft.leader());
        Invariant.check(
                leads || raft.transferee() == Raft.NONE,
                "leader transfer in progress on a non-leader");
        if (raft.role() == Role.CANDIDATE) {
            Invariant.check(
                    raft.vote() == raft.id(),
                    "a candidate must vote for itself, but voted for %x",
                    raft.vote());
        }
        if (raft.role() == Role.CANDIDATE || raft.role() == Role.PRE_CANDIDATE) {
            Invariant.check(
                    raft.leader() == Raft.NONE,
                    "a candidate must have no known leader, but has leader %x",
                    raft.leader());
        }
        if (leads) {
            Invariant.check(
                    raft.log().lastTerm() == raft.term(),
                    "leader of term %d has no entry in that term, last term is %d",
                    raft.term(),
                    raft.log().lastTerm());
        }
    }

    private static void checkProgress(Raft raft, ProgressTracker tracker, int position) {
        long id = tracker.idAt(position);
        Progress progress = tracker.progressAt(position);
        Configuration configuration = tracker.configuration();
        Invariant.check(
                progress.match() < progress.next(),
                "match index %d of node %x must be less than its next index %d",
                progress.match(),
                id,
                progress.next());
        Invariant.check(
                progress.match() <= raft.log().lastIndex(),
                "match index %d of node %x is beyond the leader's last log index %d",
                progress.match(),
                id,
                raft.log().lastIndex());
        Invariant.check(
                (progress.state() == ProgressState.SNAPSHOT) == (progress.pendingSnapshot() > 0),
                "pending snapshot index %d of node %x is inconsistent with its progress state",
                progress.pendingSnapshot(),
                id);
        Invariant.check(
                progress.isLearner() == configuration.learners().contains(id),
                "the learner flag in the progress of node %x does not match the configuration",
                id);
        long previous = progress.match();
        for (int i = 0; i < progress.inflights().count(); i++) {
            long index = progress.inflights().indexAt(i);
            Invariant.check(
                    index > previous && index < progress.next(),
                    "the inflight appends to node %x are out of order or were never"
                            + " sent: index %d follows index %d",
                    id,
                    index,
                    previous);
            previous = index;
        }
        if (id == raft.id()) {
            Invariant.check(
                    progress.state() == ProgressState.REPLICATE,
                    "the progress that leader %x tracks for itself must be in StateReplicate",
                    id);
        }
    }
}
