package org.pdtoolkit.raft.quorum;

import java.util.Arrays;

/**
 * Quorum decisions for one set of voters. An empty set counts as having granted every vote and
 * acknowledged every index.
 */
public final class Majority {
    /**
     * The committed index returned for an empty voter set. It is the maximum value, so that only
     * the other set of a joint configuration limits the result.
     */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private Majority() {}

    /** Returns the size of a majority. */
    public static int quorum(int voters) {
        return voters / 2 + 1;
    }

    /**
     * Returns the highest index that a majority has acknowledged, or {@link #UNLIMITED} without
     * voters.
     */
    public static long committedIndex(IdSet voters, AckedIndex acked) {
        int count = voters.size();
        if (count == 0) {
            return UNLIMITED;
        }
        long[] indexes = new long[count];
        for (int i = 0; i < count; i++) {
            indexes[i] = acked.ackedIndexOf(voters.get(i));
        }
        Arrays.sort(indexes);
        return indexes[count - quorum(count)];
    }

    /**
     * Returns WON if a majority granted, LOST if that is no longer possible, and otherwise PENDING.
     */
    public static VoteResult voteResult(IdSet voters, Ballot ballot) {
        int count = voters.size();
        if (count == 0) {
            return VoteResult.WON;
        }
        int granted = 0;
        int missing = 0;
        for (int i = 0; i < count; i++) {
            Vote vote = ballot.voteOf(voters.get(i));
            if (vote == Vote.GRANTED) {
                granted++;
            } else if (vote == Vote.MISSING) {
                missing++;
            }
        }
        int needed = quorum(count);
        if (granted >= needed) {
            return VoteResult.WON;
        }
        return granted + missing >= needed ? VoteResult.PENDING : VoteResult.LOST;
    }
}
