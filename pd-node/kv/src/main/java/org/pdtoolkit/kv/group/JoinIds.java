package org.pdtoolkit.kv.group;

/**
 * The ids of members that added themselves with {@code --join}. The low half of such an id is a
 * checksum of the high half.
 *
 * <p>The id distinguishes a joining learner, which is to become a voter, from a learner that an
 * administrator added. Unlike a file, the id survives the loss of the joining member's disk, and
 * unlike a new field of the member record, earlier versions replicate it.
 */
public final class JoinIds {
    private static final int MULTIPLIER = 0x9e3779b1;
    private static final int OFFSET = 0x6a6f696e;

    private JoinIds() {}

    /** Returns the join id that has the high half of {@code hash}. Never 0. */
    public static long of(long hash) {
        int high = (int) (hash >>> Integer.SIZE);
        return (long) high << Integer.SIZE | Integer.toUnsignedLong(high * MULTIPLIER + OFFSET);
    }

    /** Returns whether the id is a join id. Any other id passes with a probability of 2^-32. */
    public static boolean matches(long id) {
        return of(id) == id;
    }
}
