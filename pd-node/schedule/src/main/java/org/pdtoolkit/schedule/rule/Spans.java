package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;

/** Operations on key ranges. An empty end key means that the range is unbounded. */
final class Spans {
    private Spans() {}

    static boolean before(Bytes key, Bytes end) {
        return end.isEmpty() || key.compareTo(end) < 0;
    }

    static Bytes laterEnd(Bytes one, Bytes other) {
        return one.isEmpty() || !before(one, other) ? one : other;
    }

    /** Returns the union of the key ranges, as sorted ranges that neither overlap nor touch. */
    static List<KeySpan> union(Collection<KeySpan> spans) {
        List<KeySpan> sorted = new ArrayList<>(spans);
        sorted.sort(Comparator.comparing(KeySpan::start));
        List<KeySpan> union = new ArrayList<>();
        for (KeySpan span : sorted) {
            KeySpan last = union.isEmpty() ? null : union.get(union.size() - 1);
            if (last != null && (last.end().isEmpty() || span.start().compareTo(last.end()) <= 0)) {
                Bytes end = laterEnd(last.end(), span.end());
                union.set(union.size() - 1, new KeySpan(last.start(), end));
            } else {
                union.add(span);
            }
        }
        return union;
    }
}
