package org.pdtoolkit.kv.txn;

import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;

/** A set of keys, stored as disjoint intervals. Not thread-safe while it is being modified. */
public final class RangeSet {
    private static final Bytes ZERO = Bytes.wrap(new byte[] {0});

    /** Maps the start of each interval to its exclusive end, which is EMPTY if unbounded. */
    private final TreeMap<Bytes, Bytes> intervals = new TreeMap<>();

    public void add(KeyRange range) {
        if (range.isSingle()) {
            add(range.key(), range.key().concat(ZERO));
        } else {
            add(range.key(), range.isOpenEnded() ? Bytes.EMPTY : range.end());
        }
    }

    void addAll(RangeSet other) {
        other.intervals.forEach(this::add);
    }

    boolean contains(Bytes key) {
        Map.Entry<Bytes, Bytes> below = intervals.floorEntry(key);
        return below != null && before(key, below.getValue());
    }

    /** Returns whether the set contains every key of {@code range}. False for an empty range. */
    public boolean containsAll(KeyRange range) {
        if (range.isSingle()) {
            return contains(range.key());
        }
        Bytes until = range.isOpenEnded() ? Bytes.EMPTY : range.end();
        Map.Entry<Bytes, Bytes> below = intervals.floorEntry(range.key());
        return below != null
                && before(range.key(), below.getValue())
                && before(range.key(), until)
                && later(below.getValue(), until).equals(below.getValue());
    }

    int size() {
        return intervals.size();
    }

    private void add(Bytes from, Bytes until) {
        if (!before(from, until)) {
            return;
        }
        Bytes start = from;
        Bytes end = until;
        Map.Entry<Bytes, Bytes> touching = intervals.lowerEntry(from);
        if (touching != null && !before(touching.getValue(), from)) {
            start = touching.getKey();
            end = later(end, touching.getValue());
        }
        Map.Entry<Bytes, Bytes> inside = intervals.ceilingEntry(from);
        while (inside != null && (end.isEmpty() || inside.getKey().compareTo(end) <= 0)) {
            end = later(end, inside.getValue());
            intervals.remove(inside.getKey());
            inside = intervals.ceilingEntry(from);
        }
        intervals.put(start, end);
    }

    /** Returns whether {@code key} is before {@code end}, where EMPTY means unbounded. */
    private static boolean before(Bytes key, Bytes end) {
        return end.isEmpty() || (!key.isEmpty() && key.compareTo(end) < 0);
    }

    private static Bytes later(Bytes one, Bytes other) {
        if (one.isEmpty() || other.isEmpty()) {
            return Bytes.EMPTY;
        }
        return one.compareTo(other) >= 0 ? one : other;
    }
}
