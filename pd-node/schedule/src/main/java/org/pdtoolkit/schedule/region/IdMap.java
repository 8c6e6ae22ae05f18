package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A map from id to region, implemented as a hash array mapped trie with six bits per level.
 *
 * <p>{@link #copy()} takes constant time. Both maps then share all nodes and copy a node on first
 * write.
 *
 * <p>Not thread-safe, but a map and its copy may be used by different threads.
 */
public final class IdMap {
    private static final int BITS = 6;

    /** The levels that {@link #of} builds from sorted hashes. Hardly any regions lie deeper. */
    private static final int SORTED_LEVELS = 5;

    /**
     * The hash multiplier. It is odd, so that distinct ids never collide, and it mixes the upper
     * bits well.
     */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final Object[] NOTHING = {};

    private Node root = new Node(null);

    /**
     * The copy-on-write token of this map. Nodes that carry this token are not shared with a copy,
     * so they may be changed in place.
     */
    private Object owner = new Object();

    private int size;

    private static final class Node {
        private final Object owner;

        /** A bitmap of the 64 slots that are in use. {@link #slots} holds only those slots. */
        private long used;

        /** The occupied slots of this trie node. Each element is a region or a child node. */
        private Object[] slots = NOTHING;

        /** The version of a {@link RegionTraits} above the union of its bits for this subtree. */
        private volatile long summary;

        Node(Object owner) {
            this.owner = owner;
        }

        Node ownedBy(Object editor) {
            if (owner == editor) {
                return this;
            }
            Node copy = new Node(editor);
            copy.used = used;
            copy.slots = slots.clone();
            return copy;
        }

        /** Returns the slot's content, or null if the slot is unused. */
        Object get(long bit) {
            return (used & bit) == 0 ? null : slots[position(bit)];
        }

        private int position(long bit) {
            return Long.bitCount(used & (bit - 1));
        }

        void set(long bit, Object slot) {
            int at = position(bit);
            if ((used & bit) == 0) {
                Object[] more = new Object[slots.length + 1];
                System.arraycopy(slots, 0, more, 0, at);
                System.arraycopy(slots, at, more, at + 1, slots.length - at);
                slots = more;
                used |= bit;
            }
            slots[at] = slot;
        }

        void clear(long bit) {
            int at = position(bit);
            Object[] fewer = new Object[slots.length - 1];
            System.arraycopy(slots, 0, fewer, 0, at);
            System.arraycopy(slots, at + 1, fewer, at, fewer.length - at);
            slots = fewer;
            used &= ~bit;
        }
    }

    /**
     * Returns a one-bit mask that selects the id's slot in a node at the given trie level. Eleven
     * levels distinguish all ids.
     */
    private static long bit(long id, int level) {
        return 1L << (((id * SPREAD) << (level * BITS)) >>> (Long.SIZE - BITS));
    }

    /** Builds a map bottom-up. The regions must have distinct ids. */
    static IdMap of(Region[] regions) {
        // Each element has the first bits of a region's hash above its index in the array.
        long[] order = new long[regions.length];
        for (int i = 0; i < order.length; i++) {
            long hash = regions[i].id() * SPREAD;
            order[i] = hash >>> (Long.SIZE - SORTED_LEVELS * BITS) << Integer.SIZE | i;
        }
        Arrays.sort(order);
        IdMap map = new IdMap();
        map.root = map.build(regions, order, 0, order.length, 0);
        map.size = regions.length;
        return map;
    }

    private Node build(Region[] regions, long[] order, int from, int until, int level) {
        Node node = new Node(owner);
        if (level == SORTED_LEVELS) {
            for (int i = from; i < until; i++) {
                put(node, regions[(int) order[i]], level);
            }
            return node;
        }
        int shift = Integer.SIZE + (SORTED_LEVELS - 1 - level) * BITS;
        for (int i = from; i < until; i++) {
            // A shift uses only the lowest six bits of its distance.
            node.used |= 1L << (order[i] >>> shift);
        }
        node.slots = new Object[Long.bitCount(node.used)];
        for (int first = from, at = 0; first < until; at++) {
            int end = first + 1;
            while (end < until && order[end] >>> shift == order[first] >>> shift) {
                end++;
            }
            node.slots[at] =
                    end - first == 1
                            ? regions[(int) order[first]]
                            : build(regions, order, first, end, level + 1);
            first = end;
        }
        return node;
    }

    IdMap copy() {
        IdMap copy = new IdMap();
        copy.root = root;
        copy.size = size;
        owner = new Object();
        return copy;
    }

    public int size() {
        return size;
    }

    /** Returns the region, or null if there is none. */
    public Region get(long id) {
        Object slot = root;
        for (int level = 0; slot instanceof Node node; level++) {
            slot = node.get(bit(id, level));
        }
        return slot instanceof Region region && region.id() == id ? region : null;
    }

    /**
     * Appends the regions with the given ids, which must all be present, to {@code found}. Descends
     * one level at a time for all ids, so that their CPU cache misses overlap.
     */
    void getAll(long[] ids, List<Region> found) {
        Object[] slots = new Object[ids.length];
        for (int i = 0; i < ids.length; i++) {
            slots[i] = root.get(bit(ids[i], 0));
        }
        boolean descended = true;
        for (int level = 1; descended; level++) {
            descended = false;
            for (int i = 0; i < ids.length; i++) {
                if (slots[i] instanceof Node node) {
                    slots[i] = node.get(bit(ids[i], level));
                    descended = true;
                }
            }
        }
        for (Object slot : slots) {
            found.add((Region) slot);
        }
    }

    /** Adds a region, or replaces the region with the same id. */
    public void put(Region region) {
        root = root.ownedBy(owner);
        put(root, region, 0);
    }

    private void put(Node node, Region region, int level) {
        long bit = bit(region.id(), level);
        Object slot = node.get(bit);
        if (slot instanceof Node child) {
            Node own = child.ownedBy(owner);
            node.set(bit, own);
            put(own, region, level + 1);
        } else if (slot instanceof Region other && other.id() != region.id()) {
            Node child = new Node(owner);
            child.set(bit(other.id(), level + 1), other);
            node.set(bit, child);
            put(child, region, level + 1);
        } else {
            size += slot == null ? 1 : 0;
            node.set(bit, region);
        }
    }

    /** Removes the region with the id, if there is one. */
    public void remove(long id) {
        if (get(id) != null) {
            root = root.ownedBy(owner);
            remove(root, id, 0);
            size--;
        }
    }

    private void remove(Node node, long id, int level) {
        long bit = bit(id, level);
        if (node.get(bit) instanceof Node child) {
            Node own = child.ownedBy(owner);
            remove(own, id, level + 1);
            // Collapse a node that holds a single region, to keep lookup paths short.
            boolean alone = own.slots.length == 1 && own.slots[0] instanceof Region;
            node.set(bit, alone ? own.slots[0] : own);
        } else {
            node.clear(bit);
        }
    }

    /**
     * Returns the next page of regions, in an order that depends only on their ids.
     *
     * @param after the last region of the previous page, which may have been removed since; null
     *     for the first page
     */
    List<Region> page(Region after, int limit) {
        List<Region> found = new ArrayList<>(Math.min(limit, size));
        page(root, 0, after, limit, found);
        return found;
    }

    private static void page(Node node, int level, Region after, int limit, List<Region> found) {
        long first = after == null ? 1 : bit(after.id(), level);
        Object border = after == null ? null : node.get(first);
        for (int at = node.position(first); at < node.slots.length && found.size() < limit; at++) {
            Object slot = node.slots[at];
            Region left = slot == border ? after : null;
            if (slot instanceof Node child) {
                page(child, level + 1, left, limit, found);
            } else if (left == null || isBefore(left, (Region) slot)) {
                found.add((Region) slot);
            }
        }
    }

    /**
     * Visits the regions that have one of the wanted traits. Only for a copy that is never changed:
     * its nodes cache their traits, so that a later search skips the subtrees that it shares.
     */
    void each(RegionTraits traits, int wanted, Consumer<Region> action) {
        each(root, traits, wanted, action);
    }

    private static int each(Node node, RegionTraits traits, int wanted, Consumer<Region> action) {
        long summary = node.summary;
        if (summary >>> Integer.SIZE == traits.version() && (summary & wanted) == 0) {
            return (int) summary;
        }
        int all = 0;
        for (Object slot : node.slots) {
            int bits =
                    slot instanceof Node child
                            ? each(child, traits, wanted, action)
                            : traits.bits().applyAsInt((Region) slot);
            if (slot instanceof Region region && (bits & wanted) != 0) {
                action.accept(region);
            }
            all |= bits;
        }
        node.summary = (long) traits.version() << Integer.SIZE | all;
        return all;
    }

    private static boolean isBefore(Region one, Region other) {
        return Long.compareUnsigned(one.id() * SPREAD, other.id() * SPREAD) < 0;
    }
}
