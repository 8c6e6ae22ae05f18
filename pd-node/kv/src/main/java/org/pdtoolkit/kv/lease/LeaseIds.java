package org.pdtoolkit.kv.lease;

/**
 * Generates lease ids, like etcd's idutil: 15 bits derived from the member id, then a counter. The
 * counter starts from the wall clock, so ids are not repeated after a restart.
 *
 * <p>Thread: any.
 */
public final class LeaseIds {
    private static final int COUNTER_BITS = 48;

    /**
     * Counter bits below the milliseconds. Allows 256 ids per millisecond without passing the
     * clock.
     */
    private static final int SPARE_BITS = 8;

    private final long member;
    private long counter;

    /**
     * @param memberId the unsigned member id
     * @param startMillis the wall clock at process start
     */
    public LeaseIds(long memberId, long startMillis) {
        long mixed = memberId ^ (memberId >>> 16) ^ (memberId >>> 32) ^ (memberId >>> 48);
        member = (mixed & 0x7fff) << COUNTER_BITS;
        counter = startMillis << SPARE_BITS;
    }

    /** Returns a new positive id. */
    public synchronized long next() {
        counter++;
        return member | Math.max(1, counter & ((1L << COUNTER_BITS) - 1));
    }
}
