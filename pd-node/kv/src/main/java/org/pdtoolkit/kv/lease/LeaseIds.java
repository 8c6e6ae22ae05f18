package org.pdtoolkit.kv.lease;

/**
 * Generates lease ids, like etcd's idutil: 15 bits derived from the member id, then a counter. The
 * counter starts from the wall clock, so ids are not repeated after a restart.
 *
 * <p>Thread-safe.
 */
public final class LeaseIds {
    private static final int COUNTER_BITS = 48;

    /**
     * The number of counter bits below the millisecond timestamp. Up to 256 ids per millisecond can
     * be generated without the counter running ahead of the wall clock.
     */
    private static final int SPARE_BITS = 8;

    private final long member;
    private long counter;

    /**
     * Creates a generator for one member.
     *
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
