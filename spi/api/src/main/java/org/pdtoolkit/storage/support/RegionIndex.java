package org.pdtoolkit.storage.support;

/**
 * A primitive hash table from region ID to the location ("place") of the region's live record.
 *
 * <p>Uses open addressing with linear probing and a maximum load factor of 0.75, which takes 21 to
 * 43 bytes per region. Not thread-safe.
 */
final class RegionIndex {
    /** Marks an absent entry. No real location has this value. */
    static final long NONE = 0;

    private static final int START = 16;

    private long[] ids = new long[START];
    private long[] places = new long[START];
    private int size;

    int size() {
        return size;
    }

    private int slot(long id) {
        int mask = ids.length - 1;
        long hash = id * 0x9E3779B97F4A7C15L;
        int slot = (int) (hash ^ hash >>> 32) & mask;
        while (places[slot] != NONE && ids[slot] != id) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    long get(long id) {
        return places[slot(id)];
    }

    /** Sets the location of a region and returns the previous one, or {@link #NONE}. */
    long put(long id, long place) {
        int slot = slot(id);
        long before = places[slot];
        ids[slot] = id;
        places[slot] = place;
        if (before == NONE && ++size > ids.length / 4 * 3) {
            grow();
        }
        return before;
    }

    private void grow() {
        long[] oldIds = ids;
        long[] oldPlaces = places;
        ids = new long[oldIds.length * 2];
        places = new long[oldIds.length * 2];
        for (int i = 0; i < oldIds.length; i++) {
            if (oldPlaces[i] != NONE) {
                int slot = slot(oldIds[i]);
                ids[slot] = oldIds[i];
                places[slot] = oldPlaces[i];
            }
        }
    }

    /** Removes a region and returns its location, or {@link #NONE}. */
    long remove(long id) {
        int slot = slot(id);
        long before = places[slot];
        if (before == NONE) {
            return NONE;
        }
        size--;
        places[slot] = NONE;
        // Linear probing must not leave a hole: reinsert the following entries, which may have
        // collided with the removed one.
        int mask = ids.length - 1;
        for (int next = slot + 1 & mask; places[next] != NONE; next = next + 1 & mask) {
            long place = places[next];
            places[next] = NONE;
            int home = slot(ids[next]);
            ids[home] = ids[next];
            places[home] = place;
        }
        return before;
    }
}
