package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.RegionStore;

/**
 * Reads the regions of a storage in id order. A {@link RegionStore} supports only unordered full
 * scans, so this class scans once for the ids, and then once for each batch of values that fits in
 * memory.
 *
 * <p>Not thread-safe; use only on the thread that uses the storage.
 */
final class SortedRegions {
    private static final int HEAP_SHARE = 4;
    private static final int VALUE_OVERHEAD = 48;

    private final RegionStore store;
    private final long heapBytes;

    /**
     * The region ids in ascending order. Each has its sign bit flipped, so that a signed sort
     * yields unsigned order.
     */
    private long[] ids = new long[1 << 10];

    private int count;
    private long bytes;
    private final Optional<String> damage;

    SortedRegions(RegionStore store) {
        this(store, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    /**
     * Scans the store for its region ids.
     *
     * @param heapBytes the memory budget for one batch of values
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

    /** Returns the total size of all values. */
    long bytes() {
        return bytes;
    }

    /** Returns a description of the damaged records that were skipped, if any. */
    Optional<String> damage() {
        return damage;
    }

    void read(ContentSink sink) throws IOException {
        long parts = 1 + (bytes + (long) count * VALUE_OVERHEAD) / heapBytes;
        int most = (int) Math.max(1, (count + parts - 1) / parts);
        for (int from = 0; from < count; from += most) {
            int first = from;
            Bytes[] values = new Bytes[Math.min(most, count - first)];
            store.load((id, value) -> {
                int at =
                        Arrays.binarySearch(ids, first, first + values.length, id ^ Long.MIN_VALUE);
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
