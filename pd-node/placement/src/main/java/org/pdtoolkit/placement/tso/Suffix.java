package org.pdtoolkit.placement.tso;

/**
 * The low bits of an allocator's timestamps, which keep them distinct from other allocators'.
 *
 * @param bits the number of suffix bits
 * @param value the value of the suffix bits
 */
public record Suffix(int bits, long value) {
    /** No suffix: timestamps are consecutive. */
    public static final Suffix NONE = new Suffix(0, 0);

    public Suffix {
        if (bits < 0 || bits >= Timestamps.LOGICAL_BITS || value < 0 || value >= 1L << bits) {
            throw new IllegalArgumentException(
                    "invalid timestamp suffix " + value + " for a width of " + bits + " bits");
        }
    }

    /** Returns the difference between adjacent timestamps of a batch. */
    public long step() {
        return 1L << bits;
    }
}
