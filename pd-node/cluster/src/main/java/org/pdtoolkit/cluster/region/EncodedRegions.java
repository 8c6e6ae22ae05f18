package org.pdtoolkit.cluster.region;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeyOrder;

/**
 * The records of the region files during a load, in a few arrays, so that they can be sorted before
 * they become objects. Regions that are decoded in key order share their keys from the start, and
 * lie in memory in the order in which the index is built.
 *
 * <p>Any thread may read once the last record is added.
 */
final class EncodedRegions implements KeyOrder.Keys {
    /** Less than half of G1's smallest heap region, so that no chunk is a humongous object. */
    private static final int CHUNK_BYTES = 256 << 10;

    // Each record begins with these fields, which its value follows.
    private static final int ID = 0;
    private static final int SIZE = ID + Long.BYTES;
    private static final int KEY_FROM = SIZE + Integer.BYTES;
    private static final int KEY_SIZE = KEY_FROM + Integer.BYTES;
    private static final int VALUE = KEY_SIZE + Integer.BYTES;

    private final List<ByteBuffer> chunks = new ArrayList<>();
    private ByteBuffer last = ByteBuffer.allocate(0);

    /** The chunk of each record in the upper half, and its offset in the lower half. */
    private long[] positions = new long[16];

    private int count;

    void add(long id, Bytes value) {
        // The last word of a key may reach beyond the value.
        int needed = VALUE + value.size() + Long.BYTES;
        if (last.remaining() < needed) {
            last = ByteBuffer.allocate(Math.max(CHUNK_BYTES, needed));
            chunks.add(last);
        }
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, count + count / 2);
        }
        int at = last.position();
        positions[count++] = (long) (chunks.size() - 1) << Integer.SIZE | at;
        value.copyTo(last.position(at + VALUE));
        RegionCodec.KeyPosition key = RegionCodec.startKey(last.array(), at + VALUE, value.size());
        last.putLong(at + ID, id)
                .putInt(at + SIZE, value.size())
                .putInt(at + KEY_FROM, key.from())
                .putInt(at + KEY_SIZE, key.size());
    }

    private ByteBuffer chunk(int record) {
        return chunks.get((int) (positions[record] >>> Integer.SIZE));
    }

    private int field(int record, int field) {
        return chunk(record).getInt((int) positions[record] + field);
    }

    long id(int record) {
        return chunk(record).getLong((int) positions[record] + ID);
    }

    byte[] value(int record) {
        int from = (int) positions[record] + VALUE;
        return Arrays.copyOfRange(chunk(record).array(), from, from + field(record, SIZE));
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public int size(int record) {
        return field(record, KEY_SIZE);
    }

    @Override
    public long word(int record, int offset) {
        int left = Math.min(size(record) - offset, Long.BYTES);
        if (left <= 0) {
            return 0;
        }
        long word = chunk(record).getLong(field(record, KEY_FROM) + offset);
        return word & -1L << (Long.BYTES - left) * Byte.SIZE;
    }
}
