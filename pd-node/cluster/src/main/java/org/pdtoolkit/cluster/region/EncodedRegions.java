package org.pdtoolkit.cluster.region;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeyOrder;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * The records of the region files during a load, in a few arrays, so that they can be sorted before
 * they become objects. Regions that are decoded in key order share their keys from the start, and
 * lie in memory in the order in which the index is built.
 *
 * <p>The records never take more heap than their regions will. A record has both of its keys, so
 * one with long keys is added as a region, which shares them with its neighbors.
 *
 * <p>Any thread may read while no record is added or released.
 */
final class EncodedRegions implements KeyOrder.Keys {
    /** A longer record would take about as much heap as its region does in the index. */
    static final int VALUE_BYTES_MAX = 320;

    /** Less than half of G1's smallest heap region, so that no chunk is a humongous object. */
    private static final int CHUNK_BYTES = 256 << 10;

    // Each record begins with these fields, which its value follows. KEY_FROM counts from there.
    private static final int ID = 0;
    private static final int SIZE = ID + Long.BYTES;
    private static final int KEY_FROM = SIZE + Short.BYTES;
    private static final int KEY_SIZE = KEY_FROM + Short.BYTES;
    private static final int VALUE = KEY_SIZE + Short.BYTES;

    private static final long RELEASED = Long.MIN_VALUE;

    private final List<ByteBuffer> chunks = new ArrayList<>();
    private final List<Region> decoded = new ArrayList<>();

    /** The one instance of each key of the {@link #decoded} regions, until {@link #sort}. */
    private Map<Bytes, Bytes> keys = new HashMap<>();

    /**
     * The chunk of each record in the upper half, and its offset in the lower half. A negative
     * value is {@link #RELEASED}, or the complement of an index in {@link #decoded}.
     */
    private long[] positions = new long[16];

    /** The position after the last record. */
    private long end;

    private int count;
    private long keyBytes;

    /** Adds a record of at most {@link #VALUE_BYTES_MAX} bytes. */
    void add(long id, Bytes value) {
        long position = allocate(VALUE + value.size());
        append(position);
        ByteBuffer chunk = chunk(position);
        int at = (int) position;
        value.copyTo(chunk.position(at + VALUE));
        RegionCodec.KeyPosition key = RegionCodec.startKey(chunk.array(), at + VALUE, value.size());
        chunk.putLong(at + ID, id)
                .putShort(at + SIZE, (short) value.size())
                .putShort(at + KEY_FROM, (short) (key.from() - at - VALUE))
                .putShort(at + KEY_SIZE, (short) key.size());
        keyBytes += key.size();
    }

    /** Adds the region of a longer record. */
    void add(Region region) {
        append(~decoded.size());
        KeySpan span = new KeySpan(shared(region.startKey()), shared(region.endKey()));
        decoded.add(region.toBuilder().span(span).build());
    }

    private Bytes shared(Bytes key) {
        Bytes known = keys.putIfAbsent(key, key);
        keyBytes += known == null ? key.size() : 0;
        return known == null ? key : known;
    }

    private void append(long position) {
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, count + count / 2);
        }
        positions[count++] = position;
    }

    private long allocate(int bytes) {
        // The last word of a key may reach beyond the value.
        if ((int) end + bytes + Long.BYTES > CHUNK_BYTES) {
            end = (end >>> Integer.SIZE) + 1 << Integer.SIZE;
        }
        if (end >>> Integer.SIZE == chunks.size()) {
            chunks.add(ByteBuffer.allocate(CHUNK_BYTES));
        }
        end += bytes;
        return end - bytes;
    }

    /** Returns the records' indexes in the order of their start keys. Add no record afterwards. */
    int[] sort() {
        keys = Map.of();
        return KeyOrder.of(this);
    }

    /** Frees the heap of some records, by moving the others to the front of the chunks. */
    void release(int[] records, int from, int until) {
        for (int at = from; at < until; at++) {
            positions[records[at]] = RELEASED;
        }
        end = 0;
        for (int record = 0; record < count; record++) {
            long old = positions[record];
            if (old >= 0) {
                int bytes = VALUE + field(old, SIZE);
                long moved = allocate(bytes);
                System.arraycopy(
                        chunk(old).array(), (int) old, chunk(moved).array(), (int) moved, bytes);
                positions[record] = moved;
            }
        }
        while (chunks.size() > (end >>> Integer.SIZE) + 1) {
            chunks.removeLast();
        }
    }

    private ByteBuffer chunk(long position) {
        return chunks.get((int) (position >>> Integer.SIZE));
    }

    private int field(long position, int field) {
        return chunk(position).getShort((int) position + field);
    }

    /** Returns about how many bytes the distinct keys have. */
    long keyBytes() {
        return keyBytes;
    }

    /** Returns the region if it was added as one, or null if it has an id and a value. */
    Region region(int record) {
        return positions[record] < 0 ? decoded.get((int) ~positions[record]) : null;
    }

    long id(int record) {
        return chunk(positions[record]).getLong((int) positions[record] + ID);
    }

    byte[] value(int record) {
        long position = positions[record];
        int from = (int) position + VALUE;
        return Arrays.copyOfRange(chunk(position).array(), from, from + field(position, SIZE));
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public int size(int record) {
        long position = positions[record];
        return position < 0 ? region(record).startKey().size() : field(position, KEY_SIZE);
    }

    @Override
    public long word(int record, int offset) {
        long position = positions[record];
        if (position < 0) {
            return KeyOrder.wordOf(region(record).startKey(), offset);
        }
        int left = Math.min(field(position, KEY_SIZE) - offset, Long.BYTES);
        if (left <= 0) {
            return 0;
        }
        int from = (int) position + VALUE + field(position, KEY_FROM);
        return chunk(position).getLong(from + offset) & -1L << (Long.BYTES - left) * Byte.SIZE;
    }
}
