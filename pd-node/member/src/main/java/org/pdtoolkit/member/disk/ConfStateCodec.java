package org.pdtoolkit.member.disk;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.raft.ConfState;

/**
 * Encodes a Raft membership configuration, which is stored with the applied state and sent with
 * snapshots.
 *
 * <pre>
 *  0      1            5           13
 *  +------+------------+-----------+----   four lists, each a count and that many ids, big endian:
 *  | auto | count (4)  | id (8) …  | …     voters, votersOutgoing, learners, learnersNext
 *  +------+------------+-----------+----
 * </pre>
 */
public final class ConfStateCodec {
    private static final int MEMBERS_MAX = 1 << 10;

    private ConfStateCodec() {}

    public static Bytes encode(ConfState state) {
        List<List<Long>> lists =
                List.of(
                        state.voters(),
                        state.votersOutgoing(),
                        state.learners(),
                        state.learnersNext());
        int ids = lists.stream().mapToInt(List::size).sum();
        ByteBuffer buffer =
                ByteBuffer.allocate(1 + lists.size() * Integer.BYTES + ids * Long.BYTES);
        buffer.put((byte) (state.autoLeave() ? 1 : 0));
        for (List<Long> list : lists) {
            buffer.putInt(list.size());
            list.forEach(buffer::putLong);
        }
        return Bytes.wrap(buffer.array());
    }

    /**
     * Decodes the output of {@link #encode}. Empty input is the empty configuration.
     *
     * @throws IllegalArgumentException if the input is malformed
     */
    public static ConfState decode(Bytes bytes) {
        if (bytes.isEmpty()) {
            return ConfState.EMPTY;
        }
        ByteBuffer buffer = bytes.asByteBuffer();
        try {
            boolean autoLeave = buffer.get() == 1;
            ConfState state =
                    new ConfState(ids(buffer), ids(buffer), ids(buffer), ids(buffer), autoLeave);
            if (buffer.hasRemaining()) {
                throw new IllegalArgumentException(
                        buffer.remaining() + " trailing bytes after the membership configuration");
            }
            return state;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("membership configuration is truncated", e);
        }
    }

    private static List<Long> ids(ByteBuffer buffer) {
        int count = buffer.getInt();
        if (count < 0 || count > MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "invalid membership configuration: a count of "
                            + count
                            + " members is out of range");
        }
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(buffer.getLong());
        }
        return ids;
    }
}
