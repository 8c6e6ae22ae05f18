package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.SummaryTree.Node;

/**
 * The start and end keys of a multiset of key ranges. They divide the key space into segments; the
 * first segment begins at the lowest start key.
 *
 * <p>Immutable and thread-safe.
 */
final class Boundaries {
    /** The number of ranges that start and end at a key. */
    private record Boundary(Bytes key, int starts, int ends) {}

    /**
     * The summary of a subtree of range boundaries, used to find the maximum number of overlapping
     * ranges.
     *
     * @param change the number of ranges that start in the subtree minus the number that end in it
     * @param peak the highest running total of starts minus ends, taking the boundaries in key
     *     order
     */
    private record Depth(int change, int peak) {}

    private static final Depth FLAT = new Depth(0, 0);

    static final Boundaries NONE =
            new Boundaries(
                    SummaryTree.empty(Comparator.comparing(Boundary::key), Boundaries::summarize));

    private final SummaryTree<Boundary, Depth> tree;

    private Boundaries(SummaryTree<Boundary, Depth> tree) {
        this.tree = tree;
    }

    private static Depth summarize(Depth left, Boundary boundary, Depth right) {
        Depth before = left == null ? FLAT : left;
        Depth after = right == null ? FLAT : right;
        int here = before.change + boundary.starts - boundary.ends;
        return new Depth(here + after.change, Math.max(before.peak, here + after.peak));
    }

    /**
     * Returns a copy with ranges removed and added.
     *
     * @param removed ranges that must have been added earlier
     */
    Boundaries with(Collection<KeySpan> removed, Collection<KeySpan> added) {
        Map<Bytes, Boundary> changed = new TreeMap<>();
        removed.forEach(span -> count(span, -1, changed));
        added.forEach(span -> count(span, 1, changed));
        List<Boundary> unused = new ArrayList<>();
        List<Boundary> used = new ArrayList<>();
        for (Boundary boundary : changed.values()) {
            (boundary.starts + boundary.ends == 0 ? unused : used).add(boundary);
        }
        return new Boundaries(tree.with(unused, used));
    }

    private void count(KeySpan span, int change, Map<Bytes, Boundary> changed) {
        changed.compute(span.start(), (key, counted) -> plus(key, counted, change, 0));
        if (!span.end().isEmpty()) {
            changed.compute(span.end(), (key, counted) -> plus(key, counted, 0, change));
        }
    }

    private Boundary plus(Bytes key, Boundary counted, int starts, int ends) {
        Boundary old = counted != null ? counted : tree.find(other -> key.compareTo(other.key));
        return old == null
                ? new Boundary(key, starts, ends)
                : new Boundary(old.key, old.starts + starts, old.ends + ends);
    }

    /** Returns the highest number of ranges that contain one key. */
    int maxDepth() {
        return tree.summary(FLAT).peak;
    }

    /** Returns the number of ranges that contain {@code key}. */
    int depth(Bytes key) {
        int depth = 0;
        Node<Boundary, Depth> node = tree.root();
        while (node != null) {
            if (node.element().key.compareTo(key) > 0) {
                node = node.left();
            } else {
                depth += node.summary().change;
                node = node.right();
                depth -= node == null ? 0 : node.summary().change;
            }
        }
        return depth;
    }

    /** Returns the lowest start key, or null if there is no range. */
    Bytes first() {
        Bytes first = null;
        for (Node<Boundary, Depth> node = tree.root(); node != null; node = node.left()) {
            first = node.element().key;
        }
        return first;
    }

    /** Returns the key range between the nearest range boundaries on either side of {@code key}. */
    KeySpan segment(Bytes key) {
        Bytes start = Bytes.EMPTY;
        Bytes end = Bytes.EMPTY;
        Node<Boundary, Depth> node = tree.root();
        while (node != null) {
            if (node.element().key.compareTo(key) > 0) {
                end = node.element().key;
                node = node.left();
            } else {
                start = node.element().key;
                node = node.right();
            }
        }
        return new KeySpan(start, end);
    }

    /** Returns whether a range boundary lies strictly inside {@code span}. */
    boolean splits(KeySpan span) {
        return tree.find(boundary -> side(span, boundary.key)) != null;
    }

    /** Returns the range boundaries that lie strictly inside {@code span}. */
    List<Bytes> splitKeys(KeySpan span) {
        return tree.range(boundary -> side(span, boundary.key)).stream()
                .map(Boundary::key)
                .toList();
    }

    private static int side(KeySpan span, Bytes key) {
        if (key.compareTo(span.start()) <= 0) {
            return 1;
        }
        return Spans.before(key, span.end()) ? 0 : -1;
    }
}
