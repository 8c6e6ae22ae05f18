package org.pdtoolkit.raft.tracker;

import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.quorum.AckedIndex;
import org.pdtoolkit.raft.quorum.Ballot;
import org.pdtoolkit.raft.quorum.IdSet;
import org.pdtoolkit.raft.quorum.Vote;
import org.pdtoolkit.raft.quorum.VoteResult;

/**
 * The configuration and one {@link Progress} for each of its nodes.
 *
 * <p>Uses two parallel arrays in ascending id order. For a few nodes a scan is faster than hashing,
 * and iteration is deterministic. A membership change replaces the tracker with a new one from a
 * {@link Builder}.
 */
public final class ProgressTracker {
    private final Configuration configuration;
    private final IdSet ids;
    private final Progress[] progress;

    // Looks up a node's match index. Kept in a field to avoid allocating a lambda for every
    // acknowledgement.
    private final AckedIndex matches = id -> required(id).match();
    private final AckedIndex readPositions = id -> required(id).readPosition();
    private final Ballot votes = id -> required(id).vote();
    private final Ballot activity =
            id -> required(id).isRecentActive() ? Vote.GRANTED : Vote.REJECTED;

    private ProgressTracker(Configuration configuration, IdSet ids, Progress[] progress) {
        this.configuration = configuration;
        this.ids = ids;
        this.progress = progress;
    }

    /** Returns a tracker without nodes. */
    public static ProgressTracker empty() {
        return new ProgressTracker(Configuration.EMPTY, IdSet.EMPTY, new Progress[0]);
    }

    public Configuration configuration() {
        return configuration;
    }

    /** Returns the number of tracked nodes, including learners. */
    public int size() {
        return progress.length;
    }

    /** Returns the id at {@code position} in ascending order. */
    public long idAt(int position) {
        return ids.get(position);
    }

    public Progress progressAt(int position) {
        return progress[position];
    }

    /** Returns the progress of {@code id}, or null if it is not tracked. */
    public Progress get(long id) {
        for (int i = 0; i < progress.length; i++) {
            if (ids.get(i) == id) {
                return progress[i];
            }
        }
        return null;
    }

    /** Returns the highest index that a quorum has acknowledged. */
    public long committed() {
        return configuration.voters().committedIndex(matches);
    }

    /** Returns the number of reads that a quorum has confirmed. */
    public long confirmedReads() {
        return configuration.voters().committedIndex(readPositions);
    }

    /** Returns whether a quorum has been active since the activity flags were last cleared. */
    public boolean isQuorumActive() {
        return configuration.voters().voteResult(activity) == VoteResult.WON;
    }

    /** Returns whether {@code id} is the only voter. */
    public boolean isOnlyVoter(long id) {
        return !configuration.isJoint()
                && configuration.voters().incoming().size() == 1
                && configuration.voters().incoming().contains(id);
    }

    public void clearVotes() {
        for (Progress each : progress) {
            each.setVote(Vote.MISSING);
        }
    }

    /** Records the vote of {@code id}. Only its first vote counts. */
    public void recordVote(long id, boolean granted) {
        Progress voter = get(id);
        if (voter != null && voter.vote() == Vote.MISSING) {
            voter.setVote(granted ? Vote.GRANTED : Vote.REJECTED);
        }
    }

    /** Returns the number of voters whose vote is {@code vote}. */
    public int countVotes(Vote vote) {
        int count = 0;
        for (Progress each : progress) {
            if (!each.isLearner() && each.vote() == vote) {
                count++;
            }
        }
        return count;
    }

    public VoteResult voteResult() {
        return configuration.voters().voteResult(votes);
    }

    /** Returns a builder for a modified copy of this tracker. */
    public Builder change() {
        return new Builder(this);
    }

    private Progress required(long id) {
        Progress found = get(id);
        Invariant.check(found != null, "no replication progress is tracked for voter %x", id);
        return found;
    }

    /**
     * Builds a modified tracker. Progress objects are copied, so a rejected change has no effect.
     */
    public static final class Builder {
        private IdSet ids;
        private Progress[] progress;

        private Builder(ProgressTracker base) {
            ids = base.ids;
            progress = new Progress[base.progress.length];
            for (int i = 0; i < progress.length; i++) {
                progress[i] = base.progress[i].copy();
            }
        }

        public boolean contains(long id) {
            return ids.contains(id);
        }

        public boolean isLearner(long id) {
            return progress[positionOf(id)].isLearner();
        }

        public void setLearner(long id, boolean learner) {
            progress[positionOf(id)].setLearner(learner);
        }

        /** Tracks a new node. */
        public void add(long id, Progress added) {
            IdSet grown = ids.with(id);
            Progress[] copy = new Progress[grown.size()];
            for (int i = 0; i < copy.length; i++) {
                copy[i] = grown.get(i) == id ? added : progress[positionOf(grown.get(i))];
            }
            ids = grown;
            progress = copy;
        }

        /** Stops tracking {@code id}. */
        public void remove(long id) {
            IdSet shrunk = ids.without(id);
            Progress[] copy = new Progress[shrunk.size()];
            for (int i = 0; i < copy.length; i++) {
                copy[i] = progress[positionOf(shrunk.get(i))];
            }
            ids = shrunk;
            progress = copy;
        }

        /** Builds the tracker. The builder must not be used afterwards. */
        public ProgressTracker build(Configuration configuration) {
            check(configuration);
            return new ProgressTracker(configuration, ids, progress);
        }

        /**
         * Checks the invariants of {@link Configuration}, and that exactly its nodes are tracked.
         */
        private void check(Configuration configuration) {
            IdSet outgoing = configuration.voters().outgoing();
            IdSet named = configuration.voters().all().union(configuration.learners());
            Invariant.check(
                    named.equals(ids),
                    "the nodes with replication progress differ from the nodes in the"
                            + " configuration");
            for (int i = 0; i < ids.size(); i++) {
                long id = ids.get(i);
                boolean learner = configuration.learners().contains(id);
                Invariant.check(
                        learner == progress[i].isLearner(),
                        "the learner flag in the progress of node %x does not match the"
                                + " configuration",
                        id);
                Invariant.check(
                        !learner || !configuration.voters().contains(id),
                        "node %x is both a learner and a voter",
                        id);
            }
            for (int i = 0; i < configuration.learnersNext().size(); i++) {
                long id = configuration.learnersNext().get(i);
                Invariant.check(
                        outgoing.contains(id),
                        "%x is in learnersNext but is not an outgoing voter",
                        id);
            }
            Invariant.check(
                    configuration.isJoint() || !configuration.autoLeave(),
                    "autoLeave is set in a non-joint configuration");
        }

        private int positionOf(long id) {
            for (int i = 0; i < progress.length; i++) {
                if (ids.get(i) == id) {
                    return i;
                }
            }
            throw new IllegalArgumentException(
                    "no replication progress is tracked for node " + Long.toUnsignedString(id));
        }
    }
}
