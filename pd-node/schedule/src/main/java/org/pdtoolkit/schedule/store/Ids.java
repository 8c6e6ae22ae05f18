package org.pdtoolkit.schedule.store;

import java.math.BigInteger;
import java.util.List;

/** Reads the ids of stores and regions from JSON values. */
public final class Ids {
    /** A double represents every integer up to this value exactly. */
    private static final double EXACT_MAX = 1L << 53;

    private Ids() {}

    /**
     * Returns the unsigned id, or null unless the value is an integer of at most 64 bits. Rounding
     * or truncating would select a different store or region than the client meant.
     */
    public static Long of(Object json) {
        if (json instanceof Long id) {
            return id;
        }
        if (json instanceof BigInteger large) {
            return large.signum() >= 0 && large.bitLength() <= Long.SIZE
                    ? (Long) large.longValue()
                    : null;
        }
        double value = json instanceof Number number ? number.doubleValue() : Double.NaN;
        return value == Math.rint(value) && Math.abs(value) <= EXACT_MAX
                ? (Long) (long) value
                : null;
    }

    /** Returns the ids of a list, or null if the value is not a list of ids. */
    public static List<Long> ofList(Object json) {
        if (!(json instanceof List<?> list)) {
            return null;
        }
        List<Long> ids = list.stream().map(Ids::of).toList();
        return ids.contains(null) ? null : ids;
    }
}
