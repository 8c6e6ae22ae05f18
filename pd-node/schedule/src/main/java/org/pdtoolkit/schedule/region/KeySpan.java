package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * The half-open key range {@code [start, end)}. Keys are compared as unsigned bytes.
 *
 * @param end the exclusive end key; empty if the range is unbounded
 */
public record KeySpan(Bytes start, Bytes end) {
    public static final KeySpan ALL = new KeySpan(Bytes.EMPTY, Bytes.EMPTY);

    public boolean contains(Bytes key) {
        return start.compareTo(key) <= 0 && beforeEnd(key);
    }

    /** Returns whether {@code other} lies entirely within this range. */
    public boolean covers(KeySpan other) {
        return start.compareTo(other.start) <= 0
                && (end.isEmpty() || (!other.end.isEmpty() && other.end.compareTo(end) <= 0));
    }

    public boolean overlaps(KeySpan other) {
        return other.beforeEnd(start) && beforeEnd(other.start);
    }

    /** Returns the zero, one or two ranges that remain after removing {@code other}. */
    public List<KeySpan> minus(KeySpan other) {
        if (!overlaps(other)) {
            return List.of(this);
        }
        List<KeySpan> left = new ArrayList<>();
        if (start.compareTo(other.start) < 0) {
            left.add(new KeySpan(start, other.start));
        }
        if (!other.end.isEmpty() && beforeEnd(other.end)) {
            left.add(new KeySpan(other.end, end));
        }
        return left;
    }

    private boolean beforeEnd(Bytes key) {
        return end.isEmpty() || key.compareTo(end) < 0;
    }
}
