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
                "applied %d is beyond applying %d",
                log.applied(),
                log.applying());
        // The applying index may lag behind the commit index: a snapshot advances the commit index
        // at once, but the applying index only when the snapshot is durable.
        Invariant.check(
                log.applying() <= log.committed() && log.committed() <= log.lastIndex(),
                "applying %d, committed %d, last index %d are out of order",
                log.applying(),
                log.committed(),
                log.lastIndex());
        Unstable unstable = log.unstable();
        Invariant.check(
                unstable.offset() <= unstable.offsetInProgress()
                        && unstable.offsetInProgress() <= unstable.offset() + unstable.count(),
                "unstable offset %d, in progress %d, count %d are out of order",
                unstable.offset(),
                unstable.offsetInProgress(),
                unstable.count());
        Invariant.check(
                raft.term() == 0 || log.lastTerm() <= raft.term(),
                "last term %d is above term %d",
                log.lastTerm(),
                raft.term());
        Invariant.check(
                raft.membership().pendingIndex() <= log.lastIndex(),
                "pending change %d is beyond last index %d",
                raft.membership().pendingIndex(),
                log.lastIndex());
    }

    private static void checkRole(Raft raft) {
        boolean leads = raft.role() == Role.LEADER;
        Invariant.check(
                leads == (raft.leader() == raft.id()),
                "role is inconsistent with leader id %x",
                raft.leader());
        Invariant.check(
                leads || raft.transferee() == Raft.NONE,
                "leader transfer in progress on a non-leader");
        if (raft.role() == Role.CANDIDATE) {
            Invariant.check(raft.vote() == raft.id(), "candidate voted for %x", raft.vote());
        }
        if (raft.role() == Role.CANDIDATE || raft.role() == Role.PRE_CANDIDATE) {
            Invariant.check(raft.leader() == Raft.NONE, "candidate knows leader %x", raft.leader());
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
                "match %d of %x is not below next %d",
                progress.match(),
                id,
                progress.next());
        Invariant.check(
                progress.match() <= raft.log().lastIndex(),
                "match %d of %x is beyond last index %d",
                progress.match(),
                id,
                raft.log().lastIndex());
        Invariant.check(
                (progress.state() == ProgressState.SNAPSHOT) == (progress.pendingSnapshot() > 0),
                "pending snapshot %d of %x does not match the progress state",
                progress.pendingSnapshot(),
                id);
        Invariant.check(
                progress.isLearner() == configuration.learners().contains(id),
                "learner flag of %x is wrong",
                id);
        long previous = progress.match();
        for (int i = 0; i < progress.inflights().count(); i++) {
            long index = progress.inflights().indexAt(i);
            Invariant.check(
                    index > previous && index < progress.next(),
                    "inflight window of %x has invalid index %d after %d",
                    id,
                    index,
                    previous);
            previous = index;
        }
        if (id == raft.id()) {
            Invariant.check(
                    progress.state() == ProgressState.REPLICATE, "leader %x probes itself", id);
        }
    }
}
