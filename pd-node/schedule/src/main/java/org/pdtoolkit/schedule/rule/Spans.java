package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;

/** Operations on key ranges. An empty end key means that the range is unbounded. */
public final class Spans {
    private Spans() {}

    static boolean before(Bytes key, Bytes end) {
        return end.isEmpty() || key.compareTo(end) < 0;
    }

    static Bytes laterEnd(Bytes one, Bytes other) {
        return one.isEmpty() || !before(one, other) ? one : other;
    }

    /** Returns the union of the key ranges, as sorted ranges that neither overlap nor touch. */
    public static List<KeySpan> union(Collection<KeySpan> spans) {
        List<KeySpan> sorted = new ArrayList<>(spans);
        sorted.sort(Comparator.comparing(KeySpan::start));
        List<KeySpan> union = new ArrayList<>();
        for (KeySpan span : sorted) {
            KeySpan last = union.isEmpty() ? null : union.getLast();
            if (last != null && (last.end().isEmpty() || span.start().compareTo(last.end()) <= 0)) {
                Bytes end = laterEnd(last.end(), span.end());
                union.set(union.size() - 1, new KeySpan(last.start(), end));
            } else {
                union.add(span);
            }
        }
        return union;
    }

    /** Returns the parts of {@code span} outside a result of {@link #union}, in key order. */
    public static List<KeySpan> minus(KeySpan span, List<KeySpan> union) {
        int found = Collections.binarySearch(union, span, Comparator.comparing(KeySpan::start));
        List<KeySpan> left = new ArrayList<>(List.of(span));
        for (int i = Math.max(0, found >= 0 ? found : -found - 2);
                i < union.size() && !left.isEmpty() && before(union.get(i).start(), span.end());
                i++) {
            left.addAll(left.removeLast().minus(union.get(i)));
        }
        return left;
    }
}
