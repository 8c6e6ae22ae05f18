package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.RegionStore;

/**
 * The regions of a storage in the order of their ids. A store hands them out in none and reads none
 * by key, so it is loaded once for the ids, then once for each part that fits into memory.
 *
 * <p>Thread: the owner of the storage.
 */
final class SortedRegions {
    private static final int HEAP_SHARE = 4;
    private static final int VALUE_OVERHEAD = 48;

    private final RegionStore store;
    private final long heapBytes;

    /** Ascending, each with its sign bit flipped: unsigned order. */
    private long[] ids = new long[1 << 10];

    private int count;
    private long bytes;
    private final Optional<String> damage;

    SortedRegions(RegionStore store) {
        this(store, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    /**
     * @param heapBytes memory for values
     */
    SortedRegions(RegionStore store, long heapBytes) {
        this.store = store;
        this.heapBytes = heapBytes;
        this.damage = store.load(this::count).damage();
        Arrays.sort(ids, 0, count);
    }

    private void count(long id, Bytes value) {
        if (count == ids.length) {
            ids = Arrays.copyOf(ids, count * 2);
        }
        ids[count++] = id ^ Long.MIN_VALUE;
        bytes += value.size();
    }

    int count() {
        return count;
    }

    /** Bytes of all values. */
    long bytes() {
        return bytes;
    }

    /** What could not be read and is gone, for the user. */
    Optional<String> damage() {
        return damage;
    }

    void read(ContentSink sink) throws IOException {
        long parts = 1 + (bytes + (long) count * VALUE_OVERHEAD) / heapBytes;
        int most = (int) Math.max(1, (count + parts - 1) / parts);
        for (int from = 0; from < count; from += most) {
            int first = from;
            Bytes[] values = new Bytes[Math.min(most, count - first)];
            store.load(
                    (id, value) -> {
                        int at =
                                Arrays.binarySearch(
                                        ids, first, first + values.length, id ^ Long.MIN_VALUE);
                        if (at >= 0) {
                            values[at - first] = value;
                        }
                    });
            for (int i = 0; i < values.length; i++) {
                sink.region(ids[first + i] ^ Long.MIN_VALUE, values[i]);
            }
        }
    }
}
