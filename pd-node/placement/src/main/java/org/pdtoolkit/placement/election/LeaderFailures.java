package org.pdtoolkit.placement.election;

import java.util.List;
import org.pdtoolkit.placement.PdLeadership.Election;

/** Counts how often a member has failed as leader, from the history that all members share. */
final class LeaderFailures {
    /** A leader that lasts this long has a clean record again. */
    private static final long STABLE_MILLIS = 30 * 60_000L;

    /** A failure that is this old no longer counts. */
    private static final long FORGOTTEN_MILLIS = 24 * 3_600_000L;

    private static final int DOUBLINGS_MAX = 6;

    private LeaderFailures() {}

    /**
     * Returns how many of a member's latest periods as leader have ended in a failure, in a row.
     *
     * @param elections newest first
     */
    static int inARow(String member, List<Election> elections, long nowMillis) {
        int failures = 0;
        long endMillis = 0;
        for (Election election : elections) {
            if (failures > 0
                    && election.leader().equals(member)
                    && endMillis - election.atMillis() >= STABLE_MILLIS) {
                break;
            }
            if (election.previous().equals(member)) {
                if (isPlanned(election.cause())
                        || nowMillis - election.atMillis() > FORGOTTEN_MILLIS) {
                    break;
                }
                failures++;
                endMillis = election.atMillis();
            }
        }
        return failures;
    }

    private static boolean isPlanned(String cause) {
        return cause.equals(ElectionHistory.STOPPED)
                || cause.equals(ElectionHistory.MOVED)
                || (cause.startsWith(ElectionHistory.HANDED_OVER)
                        && !cause.startsWith(ElectionHistory.HANDED_OVER + ElectionHistory.STUCK)
                        && !cause.endsWith(LeaderElection.DISK_STALLED)
                        && !cause.endsWith(LeaderElection.CANNOT_START));
    }

    /** Returns for how many priority checks a member with these failures has to wait. */
    static long checksToWait(int failures) {
        return failures < 2 ? 0 : 1L << Math.min(failures - 1, DOUBLINGS_MAX);
    }
}
