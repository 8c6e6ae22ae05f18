package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * A persistent sorted set: an AVL tree whose nodes each hold a summary of their subtree.
 *
 * <p>A change of m elements takes O(m log n) and shares all other nodes with the previous version.
 * The collection libraries offer neither the summaries nor {@link #addedSince}.
 *
 * <p>Immutable and thread-safe.
 */
final class SummaryTree<E, S> {
    /** Computes the summary of a subtree. The summary of an empty subtree is null. */
    interface Summarizer<E, S> {
        S summarize(S left, E element, S right);
    }

    /** A tree node. An empty subtree is represented by null. */
    record Node<E, S>(Node<E, S> left, E element, Node<E, S> right, S summary, int height) {}

    private final Comparator<? super E> order;
    private final Summarizer<E, S> summarizer;
    private final Node<E, S> root;

    private SummaryTree(Comparator<? super E> order, Summarizer<E, S> summarizer, Node<E, S> root) {
        this.order = order;
        this.summarizer = summarizer;
        this.root = root;
    }

    static <E, S> SummaryTree<E, S> empty(
            Comparator<? super E> order, Summarizer<E, S> summarizer) {
        return new SummaryTree<>(order, summarizer, null);
    }

    /** Returns the root node, or null if the tree is empty. */
    Node<E, S> root() {
        return root;
    }

    /** Returns the summary of all elements, or {@code ifEmpty}. */
    S summary(S ifEmpty) {
        return root == null ? ifEmpty : root.summary;
    }

    /**
     * Returns a matching element, or null if there is none.
     *
     * @param probe compares the search key with an element
     */
    E find(ToIntFunction<E> probe) {
        Node<E, S> node = nodeOf(probe);
        return node == null ? null : node.element;
    }

    private Node<E, S> nodeOf(ToIntFunction<E> probe) {
        Node<E, S> node = root;
        while (node != null) {
            int side = probe.applyAsInt(node.element);
            if (side == 0) {
                break;
            }
            node = side < 0 ? node.left : node.right;
        }
        return node;
    }

    /** Returns the elements, in order, for which {@code probe} is 0; they must be adjacent. */
    List<E> range(ToIntFunction<E> probe) {
        List<E> found = new ArrayList<>();
        range(root, probe, found);
        return found;
    }

    private void range(Node<E, S> node, ToIntFunction<E> probe, List<E> found) {
        if (node == null) {
            return;
        }
        int side = probe.applyAsInt(node.element);
        if (side <= 0) {
            range(node.left, probe, found);
        }
        if (side == 0) {
            found.add(node.element);
        }
        if (side >= 0) {
            range(node.right, probe, found);
        }
    }

    /** Returns the elements in order. */
    List<E> all() {
        return range(element -> 0);
    }

    /**
     * Passes to {@code action}, in order, each element that was added or changed since the earlier
     * version {@code old}. Subtrees that both versions share are skipped.
     */
    void addedSince(SummaryTree<E, S> old, Consumer<E> action) {
        addedSince(root, old, action);
    }

    private void addedSince(Node<E, S> node, SummaryTree<E, S> old, Consumer<E> action) {
        if (node == null) {
            return;
        }
        Node<E, S> before = old.nodeOf(element -> order.compare(node.element, element));
        if (before == node) {
            return;
        }
        addedSince(node.left, old, action);
        if (before == null || !before.element.equals(node.element)) {
            action.accept(node.element);
        }
        addedSince(node.right, old, action);
    }

    /**
     * Returns the matching elements in order, skipping subtrees whose summary fails {@code
     * mayContain}.
     */
    List<E> select(Predicate<S> mayContain, Predicate<E> matches) {
        List<E> found = new ArrayList<>();
        select(root, mayContain, matches, found);
        return found;
    }

    private void select(
            Node<E, S> node, Predicate<S> mayContain, Predicate<E> matches, List<E> found) {
        if (node != null && mayContain.test(node.summary)) {
            select(node.left, mayContain, matches, found);
            if (matches.test(node.element)) {
                found.add(node.element);
            }
            select(node.right, mayContain, matches, found);
        }
    }

    /**
     * Returns a copy with some elements removed, then others added or replaced. The last of several
     * equal elements wins.
     */
    SummaryTree<E, S> with(Collection<E> removed, Collection<E> added) {
        if (removed.isEmpty() && added.isEmpty()) {
            return this;
        }
        Node<E, S> rest = merge(root, distinct(removed), false);
        return new SummaryTree<>(order, summarizer, merge(rest, distinct(added), true));
    }

    private List<E> distinct(Collection<E> elements) {
        List<E> sorted = new ArrayList<>(elements);
        sorted.sort(order);
        List<E> distinct = new ArrayList<>(sorted.size());
        for (int i = 0; i < sorted.size(); i++) {
            if (i + 1 == sorted.size() || order.compare(sorted.get(i), sorted.get(i + 1)) != 0) {
                distinct.add(sorted.get(i));
            }
        }
        return distinct;
    }

    private Node<E, S> merge(Node<E, S> node, List<E> sorted, boolean add) {
        if (sorted.isEmpty() || (node == null && !add)) {
            return node;
        }
        int at =
                node == null
                        ? sorted.size() / 2
                        : Collections.binarySearch(sorted, node.element, order);
        int below = at < 0 ? -at - 1 : at;
        List<E> above = sorted.subList(at < 0 ? below : at + 1, sorted.size());
        Node<E, S> left = merge(node == null ? null : node.left, sorted.subList(0, below), add);
        Node<E, S> right = merge(node == null ? null : node.right, above, add);
        if (at < 0) {
            return join(left, node.element, right);
        }
        return add ? join(left, sorted.get(at), right) : concat(left, right);
    }

    private Node<E, S> concat(Node<E, S> left, Node<E, S> right) {
        if (right == null) {
            return left;
        }
        Node<E, S> first = right;
        while (first.left != null) {
            first = first.left;
        }
        return join(left, first.element, withoutFirst(right));
    }

    private Node<E, S> withoutFirst(Node<E, S> node) {
        return node.left == null
                ? node.right
                : join(withoutFirst(node.left), node.element, node.right);
    }

    /** Joins two trees of any heights around an element that sorts between them. */
    private Node<E, S> join(Node<E, S> left, E element, Node<E, S> right) {
        if (height(left) > height(right) + 1) {
            return balanced(left.left, left.element, join(left.right, element, right));
        }
        if (height(right) > height(left) + 1) {
            return balanced(join(left, element, right.left), right.element, right.right);
        }
        return node(left, element, right);
    }

    /** Joins two trees whose heights differ by two at most. */
    private Node<E, S> balanced(Node<E, S> left, E element, Node<E, S> right) {
        if (height(left) > height(right) + 1) {
            Node<E, S> inner = left.right;
            return height(left.left) >= height(inner)
                    ? node(left.left, left.element, node(inner, element, right))
                    : node(
                            node(left.left, left.element, inner.left),
                            inner.element,
                            node(inner.right, element, right));
        }
        if (height(right) > height(left) + 1) {
            Node<E, S> inner = right.left;
            return height(right.right) >= height(inner)
                    ? node(node(left, element, inner), right.element, right.right)
                    : node(
                            node(left, element, inner.left),
                            inner.element,
                            node(inner.right, right.element, right.right));
        }
        return node(left, element, right);
    }

    private Node<E, S> node(Node<E, S> left, E element, Node<E, S> right) {
        S summary =
                summarizer.summarize(
                        left == null ? null : left.summary,
                        element,
                        right == null ? null : right.summary);
        return new Node<>(left, element, right, summary, 1 + Math.max(height(left), height(right)));
    }

    private static int height(Node<?, ?> node) {
        return node == null ? 0 : node.height;
    }
}
