package org.pdtoolkit.schedule.region;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * An immutable view of a region's peers. A region keeps only the array, which for three peers takes
 * 72 bytes instead of the 176 of a list of {@link Peer}s.
 *
 * <p>The array has the id and the store id of each peer, followed by words with the role and the
 * witness flag of up to {@link #PEERS_PER_WORD} peers each.
 */
final class PeerList extends AbstractList<Peer> implements RandomAccess {
    private static final PeerRole[] ROLES = PeerRole.values();
    private static final int FLAG_BITS = 4;
    private static final int PEERS_PER_WORD = Long.SIZE / FLAG_BITS;
    private static final int WITNESS = 1 << (FLAG_BITS - 1);
    private static final int ROLE_MASK = WITNESS - 1;

    private final long[] packed;

    PeerList(long[] packed) {
        this.packed = packed;
    }

    /** Returns the array for the peers. It may be shared, and must not be changed. */
    static long[] pack(List<Peer> peers) {
        if (peers instanceof PeerList view) {
            return view.packed;
        }
        int count = peers.size();
        long[] packed = new long[2 * count + (count + PEERS_PER_WORD - 1) / PEERS_PER_WORD];
        for (int i = 0; i < count; i++) {
            Peer peer = peers.get(i);
            packed[2 * i] = peer.id();
            packed[2 * i + 1] = peer.storeId();
            long flags = peer.role().ordinal() | (peer.witness() ? WITNESS : 0);
            packed[packed.length - 1 - i / PEERS_PER_WORD] |= flags << shift(i);
        }
        return packed;
    }

    private static int shift(int index) {
        return index % PEERS_PER_WORD * FLAG_BITS;
    }

    private static int flags(long[] packed, int index) {
        return (int) (packed[packed.length - 1 - index / PEERS_PER_WORD] >>> shift(index));
    }

    static int count(long[] packed) {
        return packed.length * PEERS_PER_WORD / (2 * PEERS_PER_WORD + 1);
    }

    static long id(long[] packed, int index) {
        return packed[2 * index];
    }

    static long storeId(long[] packed, int index) {
        return packed[2 * index + 1];
    }

    static PeerRole role(long[] packed, int index) {
        return ROLES[flags(packed, index) & ROLE_MASK];
    }

    static boolean isWitness(long[] packed, int index) {
        return (flags(packed, index) & WITNESS) != 0;
    }

    static Peer peer(long[] packed, int index) {
        return new Peer(
                id(packed, index),
                storeId(packed, index),
                role(packed, index),
                isWitness(packed, index));
    }

    /** Returns the index of the first peer with the id, or -1. */
    static int indexOfId(long[] packed, long peerId) {
        for (int i = 0, count = count(packed); i < count; i++) {
            if (id(packed, i) == peerId) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the index of the first peer on the store, or -1. */
    static int indexOfStore(long[] packed, long storeId) {
        for (int i = 0, count = count(packed); i < count; i++) {
            if (storeId(packed, i) == storeId) {
                return i;
            }
        }
        return -1;
    }

    @Override
    public Peer get(int index) {
        return peer(packed, Objects.checkIndex(index, size()));
    }

    @Override
    public int size() {
        return count(packed);
    }

    /** Unlike the inherited iterator, this one is simple enough for the JIT compiler to remove. */
    @Override
    public Iterator<Peer> iterator() {
        return new Cursor(packed);
    }

    private static final class Cursor implements Iterator<Peer> {
        private final long[] packed;
        private final int count;
        private int next;

        Cursor(long[] packed) {
            this.packed = packed;
            count = count(packed);
        }

        @Override
        public boolean hasNext() {
            return next < count;
        }

        @Override
        public Peer next() {
            if (next == count) {
                throw new NoSuchElementException();
            }
            return peer(packed, next++);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PeerList view
                ? Arrays.equals(packed, view.packed)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
