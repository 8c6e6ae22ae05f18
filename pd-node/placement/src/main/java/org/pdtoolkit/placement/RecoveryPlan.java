package org.pdtoolkit.placement;

import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The limits at which a cluster continues after a restore or force-new-cluster.
 *
 * <p>The recovered data does not know what the old cluster issued later, nor what an earlier
 * recovery issued. The limits therefore follow the clock, which all of them share. No constant is
 * added on top of an earlier recovery's: the sum would be a range that a later restore of an older
 * backup could run into. See ADR 0016.
 *
 * @param timestampMillis the new limit of all TSO allocators
 * @param leadMillis how far {@code timestampMillis} is meant to be ahead of the real time
 * @param ageMillis the age of the data by the clock; negative if the clock is behind the data
 * @param keyspaceIdsScarce whether fewer keyspace ids are skipped than the age calls for
 */
public record RecoveryPlan(
        long revision,
        long id,
        long keyspaceId,
        long timestampMillis,
        long leadMillis,
        long ageMillis,
        boolean keyspaceIdsScarce) {
    /** How far ahead of the clock timestamps continue, which is the tolerance for clock errors. */
    public static final long LEAD_MILLIS = 600_000;

    /** The ids and revisions that each millisecond stands for. */
    public static final long VALUES_PER_MILLI = Command.SkipRevisions.PER_MILLI;

    /** The keyspace ids to skip regardless of the age of the data. */
    public static final long KEYSPACE_IDS = 100_000;

    /**
     * The keyspace ids to skip per square root of the age in seconds. Keyspace ids have only 24
     * bits: a constant rate would either be too slow for a burst, or use them up within days.
     */
    private static final long KEYSPACE_IDS_PER_ROOT = 2_000;

    /** How far the data may be ahead of the clock. Each restart can add a TSO save interval. */
    private static final long AHEAD_MILLIS_MAX = 60_000;

    /** A TSO clock that is ahead runs 10% slower: it loses 1 ms of lead per 9 ms it advances. */
    private static final long MILLIS_PER_LEAD_LOST = 9;

    /** The TSO limit is stored in nanoseconds. */
    private static final long MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

    /**
     * Computes the limits.
     *
     * @param saveMillis {@code tso-save-interval}, by which the stored limit is ahead of its clock
     */
    public static RecoveryPlan of(
            StoredLimits stored, RecoveryMargins margins, long nowMillis, long saveMillis) {
        long now = Math.max(0, Math.min(nowMillis, MILLIS_MAX));
        long limit = stored.timestampMillis();
        long oldLead = stored.previous().map(last -> remainingLead(last, limit)).orElse(0L);
        long age = now - (limit - oldLead - saveMillis);
        long margin = margins.timestampSeconds() * 1_000;
        long lead = Math.max(LEAD_MILLIS, oldLead + margin);
        long millis =
                age < -AHEAD_MILLIS_MAX
                        ? limit + Math.max(LEAD_MILLIS, margin)
                        : Math.max(now - Math.min(age, 0) + lead, limit + margin);
        millis = Math.max(limit, Math.min(millis, MILLIS_MAX));

        boolean automatic = margins.keyspaceIds() == RecoveryMargins.AUTOMATIC;
        long least = automatic ? KEYSPACE_IDS : margins.keyspaceIds();
        long wanted = least + (long) (KEYSPACE_IDS_PER_ROOT * Math.sqrt(Math.max(0, age) / 1e3));
        long left = keyspaceIdsLeft(stored);
        boolean scarce = wanted > left / 2;
        long skipped = !scarce ? wanted : automatic ? left / 2 : Math.min(least, left);

        long revision = advance(stored.revision(), 1, limit, millis);
        return new RecoveryPlan(
                revision > 0 ? revision : stored.revision() + 1,
                advance(stored.id(), margins.ids(), limit, millis),
                stored.keyspaceId() + skipped,
                millis,
                lead,
                age,
                scarce);
    }

    /** Returns the number of keyspace ids above the stored limit. */
    public static long keyspaceIdsLeft(StoredLimits stored) {
        return stored.keyspaceId() < 0
                ? 0
                : Math.max(0, KeyPath.KEYSPACE_ID_MAX - stored.keyspaceId());
    }

    /**
     * Returns whether the lead of a recovery explains a timestamp limit that is ahead of the clock.
     */
    public static boolean explainsLead(
            Recovery last, long limitMillis, long nowMillis, long saveMillis) {
        long lead = remainingLead(last, limitMillis);
        return lead > 0 && limitMillis - nowMillis <= lead + saveMillis + AHEAD_MILLIS_MAX;
    }

    /** Returns the most by which timestamps were still ahead when they reached {@code limit}. */
    private static long remainingLead(Recovery last, long limit) {
        long advanced = Math.max(0, limit - last.millis() - last.leadMillis());
        return Math.max(0, last.leadMillis() - advanced / MILLIS_PER_LEAD_LOST);
    }

    /**
     * Returns the unsigned value that {@code millis} stands for. A counter that was above the value
     * of its own time keeps that distance.
     */
    private static long advance(long stored, long margin, long storedMillis, long millis) {
        long relative = stored + margin + (millis - storedMillis) * VALUES_PER_MILLI;
        if (Long.compareUnsigned(relative, stored) < 0) {
            return -1;
        }
        long absolute = millis * VALUES_PER_MILLI;
        return Long.compareUnsigned(relative, absolute) > 0 ? relative : absolute;
    }

    /** Returns whether the clock is behind the data, and so cannot show how much time was lost. */
    public boolean clockBehind() {
        return ageMillis < -AHEAD_MILLIS_MAX;
    }

    /** Returns the limits and what they cannot guarantee, for the log. */
    public String describe() {
        String text =
                "ids continue after "
                        + Long.toUnsignedString(id)
                        + ", keyspace ids after "
                        + keyspaceId
                        + ", timestamps at Unix time "
                        + timestampMillis / 1_000
                        + " and revisions at "
                        + revision
                        + ", which ends all older watches";
        if (clockBehind()) {
            text +=
                    ". The clock is "
                            + -ageMillis / 1_000
                            + " s behind the data, so timestamps and ids may repeat: correct the"
                            + " clock, then run 'pdctl maintenance advance-tso'";
        }
        if (keyspaceIdsScarce) {
            text +=
                    ". Too few keyspace ids are left for the age of the data: check that no lost"
                            + " keyspace had a higher id before you create one";
        }
        return text;
    }
}
