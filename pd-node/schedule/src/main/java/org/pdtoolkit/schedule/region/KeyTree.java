package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * A B+ tree of {@link RegionStart} entries, ordered by start key. Each node tracks its subtree
 * size, so entries can also be accessed by zero-based position.
 *
 * <p>{@link #copy()} takes constant time. Both trees then share all nodes and copy a node on first
 * write. Nodes filled in key order stay full. A node that is less than a quarter full is merged
 * with a sibling if both fit into one node.
 *
 * <p>Not thread-safe, but a tree and its copy may be used by different threads.
 */
final class KeyTree {
    private static final int FANOUT = 32;

    /** The root node, or null if the tree is empty. */
    private Node root;

    /**
     * The copy-on-write token of this tree. Nodes that carry this token are not shared with a copy,
     * so they may be changed in place.
     */
    private Object owner = new Object();

    private static final class Node {
        private final Object owner;
        private final boolean leaf;

        /**
         * The node's contents: {@link RegionStart} entries in a leaf, child nodes in an inner node.
         */
        private final Object[] slots = new Object[FANOUT];

        /**
         * The separator key: at most the lowest key of this subtree, and greater than all keys of
         * the left sibling.
         */
        private Bytes low;

        private int count;

        /** The number of entries in this subtree. */
        private int size;

        Node(Object owner, boolean leaf, Bytes low) {
            this.owner = owner;
            this.leaf = leaf;
            this.low = low;
        }

        Node ownedBy(Object editor) {
            if (owner == editor) {
                return this;
            }
            Node copy = new Node(editor, leaf, low);
            copy.count = count;
            copy.size = size;
            System.arraycopy(slots, 0, copy.slots, 0, count);
            return copy;
        }

        Node child(int at) {
            return (Node) slots[at];
        }

        /** Returns the child for modification, copying it first if it is shared. */
        Node ownChild(int at) {
            Node child = child(at).ownedBy(owner);
            slots[at] = child;
            return child;
        }

        RegionStart place(int at) {
            return (RegionStart) slots[at];
        }

        private Bytes keyOf(Object slot) {
            return leaf ? ((RegionStart) slot).start() : ((Node) slot).low;
        }

        private int sizeOf(Object slot) {
            return leaf ? 1 : ((Node) slot).size;
        }

        /** Returns the index of the last slot whose key is at most {@code key}, or -1. */
        int floor(Bytes key) {
            int from = 0;
            int until = count;
            while (from < until) {
                int middle = (from + until) >>> 1;
                if (keyOf(slots[middle]).compareTo(key) <= 0) {
                    from = middle + 1;
                } else {
                    until = middle;
                }
            }
            return from - 1;
        }

        void insert(int at, Object slot) {
            System.arraycopy(slots, at, slots, at + 1, count - at);
            slots[at] = slot;
            count++;
            size += sizeOf(slot);
        }

        void delete(int at) {
            size -= sizeOf(slots[at]);
            System.arraycopy(slots, at + 1, slots, at, count - at - 1);
            count--;
            slots[count] = null;
        }

        /** Moves the slots from {@code from} on to the end of {@code target}. */
        void moveTo(Node target, int from) {
            for (int i = from; i < count; i++) {
                target.insert(target.count, slots[i]);
                size -= sizeOf(slots[i]);
            }
            Arrays.fill(slots, from, count, null);
            count = from;
        }
    }

    /** Builds a tree bottom-up, from entries in key order. All nodes but the last ones are full. */
    static final class Builder {
        private final KeyTree tree = new KeyTree();
        private final List<Node> leaves = new ArrayList<>();
        private Node last;

        void append(RegionStart place) {
            if (last == null || last.count == FANOUT) {
                last = new Node(tree.owner, true, place.start());
                leaves.add(last);
            }
            last.slots[last.count++] = place;
            last.size++;
        }

        /** Returns the tree. Call this once. */
        KeyTree build() {
            List<Node> level = leaves;
            while (level.size() > 1) {
                List<Node> parents = new ArrayList<>();
                for (int i = 0; i < level.size(); i++) {
                    if (i % FANOUT == 0) {
                        parents.add(new Node(tree.owner, false, level.get(i).low));
                    }
                    parents.get(i / FANOUT).insert(i % FANOUT, level.get(i));
                }
                level = parents;
            }
            tree.root = level.isEmpty() ? null : level.get(0);
            return tree;
        }
    }

    KeyTree copy() {
        KeyTree copy = new KeyTree();
        copy.root = root;
        owner = new Object();
        return copy;
    }

    int size() {
        return root == null ? 0 : root.size;
    }

    /** Returns the entry at a position in {@code [0, size)}. */
    RegionStart get(int position) {
        int left = position;
        Node node = root;
        while (!node.leaf) {
            int at = 0;
            while (left >= node.child(at).size) {
                left -= node.child(at).size;
                at++;
            }
            node = node.child(at);
        }
        return node.place(left);
    }

    /** Returns the entry with the highest key, or null if the tree is empty. */
    RegionStart last() {
        Node node = root;
        while (node != null && !node.leaf) {
            node = node.child(node.count - 1);
        }
        return node == null ? null : node.place(node.count - 1);
    }

    /** Returns the ids of {@code count} entries from a position on. The positions must exist. */
    long[] ids(int from, int count) {
        long[] ids = new long[count];
        collectIds(root, -from, ids);
        return ids;
    }

    /**
     * Copies the ids of a subtree that fall into the array.
     *
     * @param offset the index in {@code ids} of the subtree's first entry; may be negative
     */
    private static void collectIds(Node node, int offset, long[] ids) {
        if (node.leaf) {
            for (int i = Math.max(0, -offset); i < Math.min(node.count, ids.length - offset); i++) {
                ids[offset + i] = node.place(i).id();
            }
            return;
        }
        int next = offset;
        for (int i = 0; i < node.count && next < ids.length; i++) {
            Node child = node.child(i);
            if (next + child.size > 0) {
                collectIds(child, next, ids);
            }
            next += child.size;
        }
    }

    /** Returns the last entry whose start key is at most {@code key}, or null. */
    RegionStart atOrBelow(Bytes key) {
        Node node = root;
        int at = node == null ? -1 : node.floor(key);
        while (at >= 0 && !node.leaf) {
            node = node.child(at);
            at = node.floor(key);
        }
        if (at >= 0) {
            return node.place(at);
        }
        // All keys in this leaf are greater than the search key, so look up the preceding entry by
        // position.
        int position = floor(key);
        return position < 0 ? null : get(position);
    }

    /** Returns the position of the last entry whose start key is at most {@code key}, or -1. */
    int floor(Bytes key) {
        int before = 0;
        Node node = root;
        if (node == null) {
            return -1;
        }
        while (!node.leaf) {
            int at = node.floor(key);
            if (at < 0) {
                return before - 1;
            }
            for (int i = 0; i < at; i++) {
                before += node.child(i).size;
            }
            node = node.child(at);
        }
        return before + node.floor(key);
    }

    /**
     * Returns the position of the first entry whose start key is at least {@code key}, or the size.
     */
    int ceiling(Bytes key) {
        int floor = floor(key);
        return floor >= 0 && get(floor).start().equals(key) ? floor : floor + 1;
    }

    /** Adds an entry, or replaces the entry with the same start key. */
    void put(RegionStart place) {
        if (root == null) {
            root = new Node(owner, true, place.start());
        }
        root = root.ownedBy(owner);
        Node right = put(root, place);
        if (right != null) {
            Node top = new Node(owner, false, root.low);
            top.insert(0, root);
            top.insert(1, right);
            root = top;
        }
    }

    /**
     * Inserts an entry under a node that is not shared with a copy of the tree. Returns the new
     * right sibling if the node split, otherwise null.
     */
    private Node put(Node node, RegionStart place) {
        if (place.start().compareTo(node.low) < 0) {
            node.low = place.start();
        }
        // New tables are split off the last region, so try the last slot first.
        int last = node.count - 1;
        boolean appends = last >= 0 && node.keyOf(node.slots[last]).compareTo(place.start()) <= 0;
        int at = appends ? last : node.floor(place.start());
        if (node.leaf) {
            if (at >= 0 && node.place(at).start().equals(place.start())) {
                node.slots[at] = place;
                return null;
            }
            return insert(node, at + 1, place);
        }
        at = Math.max(0, at);
        Node child = node.ownChild(at);
        int before = child.size;
        Node right = put(child, place);
        node.size += child.size - before;
        return right == null ? null : insert(node, at + 1, right);
    }

    private static Node insert(Node node, int at, Object slot) {
        if (node.count < FANOUT) {
            node.insert(at, slot);
            return null;
        }
        int half = at == FANOUT ? FANOUT : FANOUT / 2;
        Node right = new Node(node.owner, node.leaf, node.low);
        node.moveTo(right, half);
        if (at > half || at == FANOUT) {
            right.insert(at - half, slot);
        } else {
            node.insert(at, slot);
        }
        right.low = right.keyOf(right.slots[0]);
        return right;
    }

    /** Removes the entry with the given start key, if there is one. */
    void remove(Bytes start) {
        int position = floor(start);
        if (position < 0 || !get(position).start().equals(start)) {
            return;
        }
        root = root.ownedBy(owner);
        remove(root, start);
        while (!root.leaf && root.count == 1) {
            root = root.child(0);
        }
        if (root.count == 0) {
            root = null;
        }
    }

    private static void remove(Node node, Bytes start) {
        int at = node.floor(start);
        if (node.leaf) {
            node.delete(at);
            return;
        }
        Node child = node.ownChild(at);
        remove(child, start);
        node.size--;
        if (child.count == 0) {
            node.delete(at);
        } else if (child.count < FANOUT / 4) {
            if (at > 0 && fits(node, at - 1)) {
                merge(node, at - 1);
            } else if (at + 1 < node.count && fits(node, at)) {
                merge(node, at);
            }
        }
    }

    private static boolean fits(Node node, int at) {
        return node.child(at).count + node.child(at + 1).count <= FANOUT;
    }

    private static void merge(Node node, int at) {
        Node left = node.ownChild(at);
        Node right = node.ownChild(at + 1);
        right.moveTo(left, 0);
        node.delete(at + 1);
    }
}
