package org.pdtoolkit.kv.mvcc;

import java.nio.ByteBuffer;
import org.pdtoolkit.bytes.Bytes;

/**
 * Identifies a change by the revision of its transaction and its position in it. Encoded as a
 * {@code HISTORY} key of 8 + 4 big-endian bytes, so that the store keeps changes in order.
 *
 * @param revision the main revision, starting at 2
 * @param sub the position in the transaction, starting at 0
 */
record RevisionId(long revision, int sub) {
    private static final int SIZE_BYTES = Long.BYTES + Integer.BYTES;

    Bytes toKey() {
        return Bytes.wrap(ByteBuffer.allocate(SIZE_BYTES).putLong(revision).putInt(sub).array());
    }

    /**
     * Decodes a {@code HISTORY} key.
     *
     * @throws IllegalArgumentException if {@code key} has the wrong length
     */
    static RevisionId fromKey(Bytes key) {
        if (key.size() != SIZE_BYTES) {
            throw new IllegalArgumentException(
                    "expected a 12-byte revision key, got a key of length " + key.size());
        }
        ByteBuffer buffer = key.asByteBuffer();
        return new RevisionId(buffer.getLong(), buffer.getInt());
    }
}
