package org.pdtoolkit.storage.file;

import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.OrderedStore.Pair;

/**
 * An immutable ordered map, implemented as a copy-on-write B+ tree whose versions share unchanged
 * nodes.
 *
 * <p>An {@link Editor} copies a node on its first change and then modifies the copy in place, so a
 * batch copies each node at most once. Inserting in key order leaves the leaves full; this is the
 * usual case for MVCC history and for loading files. A node that is less than a quarter full is
 * merged with a sibling if both fit in one node.
 *
 * <p>Maps are thread-safe; editors are not.
 */
final class OrderedMap {
    static final OrderedMap EMPTY = new OrderedMap(null, 0);

    private static final int FANOUT = 32;
    private static final int DEPTH_MAX = 32;

    private final Node root;
    private final int size;

    private OrderedMap(Node root, int size) {
        this.root = root;
        this.size = size;
    }

    /**
     * A tree node. In a leaf, {@code slots} holds values. In an inner node, {@code slots} holds
     * children, {@code keys[0]} is unused, and {@code keys[i]} is greater than every key in child
     * {@code i - 1} and at most the first key in child {@code i}.
     */
    private static final class Node {
        private final Object owner;
        private final boolean leaf;
        private Bytes[] keys;
        private Object[] slots;
        private int count;

        Node(Object owner, boolean leaf) {
            this.owner = owner;
            this.leaf = leaf;
            this.keys = new Bytes[FANOUT];
            this.slots = new Object[FANOUT];
        }

        Node ownedBy(Object editor) {
            if (owner == editor) {
                return this;
            }
            Node copy = new Node(editor, leaf);
            copy.count = count;
            System.arraycopy(keys, 0, copy.keys, 0, count);
            System.arraycopy(slots, 0, copy.slots, 0, count);
            return copy;
        }

        Node child(int at) {
            return (Node) slots[at];
        }

        Bytes value(int at) {
            return (Bytes) slots[at];
        }

        /**
         * Returns the first position in a leaf whose key is greater than or equal to {@code key}.
         */
        int lowerBound(Bytes key) {
            int low = 0;
            int high = count;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (keys[middle].compareTo(key) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        /** Returns the position of the child whose range includes {@code key}. */
        int childFor(Bytes key) {
            int low = 1;
            int high = count;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (keys[middle].compareTo(key) <= 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low - 1;
        }

        void insert(int at, Bytes key, Object slot) {
            System.arraycopy(keys, at, keys, at + 1, count - at);
            System.arraycopy(slots, at, slots, at + 1, count - at);
            keys[at] = key;
            slots[at] = slot;
            count++;
        }

        void delete(int at) {
            System.arraycopy(keys, at + 1, keys, at, count - at - 1);
            System.arraycopy(slots, at + 1, slots, at, count - at - 1);
            count--;
            keys[count] = null;
            slots[count] = null;
        }

        /** Moves the slots at and after {@code from} into a new right sibling and returns it. */
        Node split(int from) {
            Node right = new Node(owner, leaf);
            right.count = count - from;
            System.arraycopy(keys, from, right.keys, 0, right.count);
            System.arraycopy(slots, from, right.slots, 0, right.count);
            Arrays.fill(keys, from, count, null);
            Arrays.fill(slots, from, count, null);
            count = from;
            return right;
        }
    }

    /** Returns the value of the key, or {@code null} if it is absent. */
    Bytes get(Bytes key) {
        return get(root, key);
    }

    private static Bytes get(Node root, Bytes key) {
        Node node = root;
        if (node == null) {
            return null;
        }
        while (!node.leaf) {
            node = node.child(node.childFor(key));
        }
        int at = node.lowerBound(key);
        return at < node.count && node.keys[at].equals(key) ? node.value(at) : null;
    }

    Iterator<Pair> scan(Bytes from, Bytes until) {
        return new Forward(root, from, until);
    }

    Iterator<Pair> scanBackward(Bytes from, Bytes until) {
        return new Backward(root, from, until);
    }

    Editor edit() {
        return new Editor(this);
    }

    /** Builds a new version of the map. */
    static final class Editor {
        private Node root;
        private int size;
        private Bytes previous;

        /**
         * A token that identifies the nodes that this editor has copied and may therefore modify in
         * place. {@link #done} replaces the token, which makes those nodes immutable.
         */
        private Object mark = new Object();

        private Editor(OrderedMap map) {
            root = map.root;
            size = map.size;
        }

        /** Sets the value and returns the previous one, or {@code null}. */
        Bytes put(Bytes key, Bytes value) {
            previous = null;
            if (root == null) {
                root = new Node(mark, true);
            }
            root = root.ownedBy(mark);
            Node right = put(root, key, value);
            if (right != null) {
                Node top = new Node(mark, false);
                top.insert(0, root.keys[0], root);
                top.insert(1, right.keys[0], right);
                root = top;
            }
            if (previous == null) {
                size++;
            }
            return previous;
        }

        /**
         * Inserts into the subtree of {@code node}, which this editor has already copied. Returns
         * the new right sibling if the node was split, otherwise {@code null}.
         */
        private Node put(Node node, Bytes key, Bytes value) {
            if (node.leaf) {
                return putIntoLeaf(node, key, value);
            }
            int at = node.childFor(key);
            Node child = node.child(at).ownedBy(mark);
            node.slots[at] = child;
            Node right = put(child, key, value);
            return right == null ? null : insert(node, at + 1, right.keys[0], right);
        }

        private Node putIntoLeaf(Node leaf, Bytes key, Bytes value) {
            int at = leaf.lowerBound(key);
            if (at < leaf.count && leaf.keys[at].equals(key)) {
                previous = leaf.value(at);
                leaf.slots[at] = value;
                return null;
            }
            return insert(leaf, at, key, value);
        }

        private static Node insert(Node node, int at, Bytes key, Object slot) {
            if (node.count < FANOUT) {
                node.insert(at, key, slot);
                return null;
            }
            int half = at == FANOUT ? FANOUT : FANOUT / 2;
            Node right = node.split(half);
            if (at > half || at == FANOUT) {
                right.insert(at - half, key, slot);
            } else {
                node.insert(at, key, slot);
            }
            return right;
        }

        /** Removes the key and returns its value, or {@code null} if it is absent. */
        Bytes remove(Bytes key) {
            Bytes value = OrderedMap.get(root, key);
            if (value == null) {
                return null;
            }
            size--;
            root = root.ownedBy(mark);
            remove(root, key);
            while (!root.leaf && root.count == 1) {
                root = root.child(0);
            }
            if (root.count == 0) {
                root = null;
            }
            return value;
        }

        private void remove(Node node, Bytes key) {
            if (node.leaf) {
                node.delete(node.lowerBound(key));
                return;
            }
            int at = node.childFor(key);
            Node child = node.child(at).ownedBy(mark);
            node.slots[at] = child;
            remove(child, key);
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

        private void merge(Node node, int at) {
            Node left = node.child(at).ownedBy(mark);
            Node right = node.child(at + 1);
            System.arraycopy(right.keys, 0, left.keys, left.count, right.count);
            System.arraycopy(right.slots, 0, left.slots, left.count, right.count);
            if (!left.leaf) {
                left.keys[left.count] = node.keys[at + 1]; // Take the separator from the parent.
            }
            left.count += right.count;
            node.slots[at] = left;
            node.delete(at + 1);
        }

        /** Returns the current version as an immutable map. The editor remains usable. */
        OrderedMap done() {
            mark = new Object();
            return new OrderedMap(root, size);
        }
    }

    /** A position in a leaf, with the path from the root to that leaf. */
    private abstract static class Cursor implements Iterator<Pair> {
        final Node[] nodes = new Node[DEPTH_MAX];
        final int[] positions = new int[DEPTH_MAX];
        int depth = -1;
        Pair next;

        abstract void advance();

        @Override
        public final boolean hasNext() {
            return next != null;
        }

        @Override
        public final Pair next() {
            Pair pair = next;
            if (pair == null) {
                throw new NoSuchElementException();
            }
            advance();
            return pair;
        }

        final void push(Node node, int position) {
            depth++;
            nodes[depth] = node;
            positions[depth] = position;
        }

        final Pair pair() {
            Node leaf = nodes[depth];
            return new Pair(leaf.keys[positions[depth]], leaf.value(positions[depth]));
        }
    }

    private static final class Forward extends Cursor {
        private final Bytes until;

        Forward(Node root, Bytes from, Bytes until) {
            this.until = until;
            Node node = root;
            while (node != null && !node.leaf) {
                int at = from == null ? 0 : node.childFor(from);
                push(node, at);
                node = node.child(at);
            }
            if (node != null) {
                push(node, (from == null ? 0 : node.lowerBound(from)) - 1);
                advance();
            }
        }

        @Override
        void advance() {
            next = null;
            positions[depth]++;
            while (positions[depth] == nodes[depth].count) {
                depth--;
                if (depth < 0) {
                    return;
                }
                positions[depth]++;
            }
            while (!nodes[depth].leaf) {
                push(nodes[depth].child(positions[depth]), 0);
            }
            Pair pair = pair();
            if (until == null || pair.key().compareTo(until) < 0) {
                next = pair;
            }
        }
    }

    private static final class Backward extends Cursor {
        private final Bytes from;

        Backward(Node root, Bytes from, Bytes until) {
            this.from = from;
            Node node = root;
            while (node != null && !node.leaf) {
                int at = until == null ? node.count - 1 : node.childFor(until);
                push(node, at);
                node = node.child(at);
            }
            if (node != null) {
                push(node, until == null ? node.count : node.lowerBound(until));
                advance();
            }
        }

        @Override
        void advance() {
            next = null;
            positions[depth]--;
            while (positions[depth] < 0) {
                depth--;
                if (depth < 0) {
                    return;
                }
                positions[depth]--;
            }
            while (!nodes[depth].leaf) {
                Node child = nodes[depth].child(positions[depth]);
                push(child, child.count - 1);
            }
            Pair pair = pair();
            if (from == null || pair.key().compareTo(from) >= 0) {
                next = pair;
            }
        }
    }
}
