package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.SummaryTree.Node;

/**
 * A persistent interval tree: finds the items whose key range contains a key or overlaps a range.
 * Each item is stored once, however the ranges overlap.
 *
 * <p>Immutable and thread-safe.
 */
final class SpanIndex<T> {
    /**
     * The summary of a subtree, used to prune searches: its greatest end key, and its item that
     * sorts first under the index's comparator.
     */
    private record Reach<T>(Bytes end, T first) {}

    private final Function<T, KeySpan> spanOf;
    private final Comparator<T> order;
    private final SummaryTree<T, Reach<T>> tree;

    /**
     * Creates an empty index.
     *
     * @param order the order of items that contain the same key; items with the same range that
     *     compare equal count as one
     */
    SpanIndex(Function<T, KeySpan> spanOf, Comparator<T> order) {
        this.spanOf = spanOf;
        this.order = order;
        Comparator<T> byRange =
                Comparator.comparing(
                        spanOf, Comparator.comparing(KeySpan::start).thenComparing(KeySpan::end));
        tree = SummaryTree.empty(byRange.thenComparing(order), this::summarize);
    }

    private SpanIndex(SpanIndex<T> old, SummaryTree<T, Reach<T>> tree) {
        spanOf = old.spanOf;
        order = old.order;
        this.tree = tree;
    }

    private Reach<T> summarize(Reach<T> left, T item, Reach<T> right) {
        return widest(widest(new Reach<>(spanOf.apply(item).end(), item), left), right);
    }

    private Reach<T> widest(Reach<T> one, Reach<T> other) {
        return other == null
                ? one
                : new Reach<>(
                        Spans.laterEnd(one.end, other.end),
                        precedes(one.first, other.first) ? one.first : other.first);
    }

    /**
     * Returns whether {@code item} sorts before {@code other}, or true if {@code other} is null.
     */
    private boolean precedes(T item, T other) {
        return other == null || order.compare(item, other) < 0;
    }

    SpanIndex<T> with(Collection<T> removed, Collection<T> added) {
        return new SpanIndex<>(this, tree.with(removed, added));
    }

    /** Returns the items whose range contains {@code key}, sorted by the index's comparator. */
    List<T> at(Bytes key) {
        List<T> found = new ArrayList<>(4);
        at(tree.root(), key, found);
        found.sort(order);
        return found;
    }

    private void at(Node<T, Reach<T>> node, Bytes key, List<T> found) {
        if (node == null || !Spans.before(key, node.summary().end)) {
            return;
        }
        at(node.left(), key, found);
        KeySpan span = spanOf.apply(node.element());
        if (span.start().compareTo(key) <= 0) {
            if (Spans.before(key, span.end())) {
                found.add(node.element());
            }
            at(node.right(), key, found);
        }
    }

    /** Returns the first item of {@link #at} without listing the others; null if there is none. */
    T firstAt(Bytes key) {
        return firstAt(tree.root(), key, null);
    }

    /**
     * Searches a subtree for the first item that contains {@code key}. Skips subtrees that have no
     * item sorting before {@code best}, the best match so far.
     */
    private T firstAt(Node<T, Reach<T>> node, Bytes key, T best) {
        if (node == null
                || !Spans.before(key, node.summary().end)
                || !precedes(node.summary().first, best)) {
            return best;
        }
        if (spanOf.apply(node.summary().first).contains(key)) {
            return node.summary().first;
        }
        KeySpan span = spanOf.apply(node.element());
        if (span.start().compareTo(key) > 0) {
            return firstAt(node.left(), key, best);
        }
        boolean better = Spans.before(key, span.end()) && precedes(node.element(), best);
        T here = better ? node.element() : best;
        return firstAt(node.right(), key, firstAt(node.left(), key, here));
    }

    /** Returns the items that overlap any of {@code spans}, each once, ordered by start key. */
    List<T> overlapping(Collection<KeySpan> spans) {
        List<T> found = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        for (KeySpan span : Spans.union(spans)) {
            // Avoid duplicates: skip items that start before the key {@code from}, because the
            // search of the previous span has already found them.
            overlapping(tree.root(), from, span, found);
            from = span.end();
        }
        return found;
    }

    private void overlapping(Node<T, Reach<T>> node, Bytes from, KeySpan span, List<T> found) {
        if (node == null || !Spans.before(span.start(), node.summary().end)) {
            return;
        }
        KeySpan own = spanOf.apply(node.element());
        if (own.start().compareTo(from) >= 0) {
            overlapping(node.left(), from, span, found);
            if (own.overlaps(span)) {
                found.add(node.element());
            }
        }
        if (Spans.before(own.start(), span.end())) {
            overlapping(node.right(), from, span, found);
        }
    }
}
