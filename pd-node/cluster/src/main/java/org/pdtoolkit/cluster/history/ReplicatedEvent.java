package org.pdtoolkit.cluster.history;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;

/**
 * An event in the replicated store. The stored value has the time in eight big-endian bytes, the
 * length of the name in four, the name in UTF-8, and the {@link EventCodec payload}:
 *
 * <pre>
 * time | name length | member name | payload
 * </pre>
 *
 * @param member the name of the member that recorded the event
 */
public record ReplicatedEvent(String member, HistoryEvent event) {
    /** The size limit of an event with key ranges. Only {@link #QUORUMS} has such events. */
    private static final int RANGES_BYTES_MAX = 64 << 10;

    private static final int BYTES_MAX = 4 << 10;
    private static final String QUORUMS = "quorum";

    /** Returns the stored value, or empty if the event is too large to be replicated. */
    Optional<Bytes> encode() {
        Bytes name = Bytes.utf8(member);
        ByteBuffer header = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
        header.putLong(event.timeMillis()).putInt(name.size());
        Bytes value = Bytes.wrap(header.array()).concat(name).concat(EventCodec.encode(event));
        int limit = subject().equals(QUORUMS) ? RANGES_BYTES_MAX : BYTES_MAX;
        return value.size() <= limit ? Optional.of(value) : Optional.empty();
    }

    /** Returns empty for a malformed value, which any etcd client can write, or an unknown kind. */
    static Optional<ReplicatedEvent> decode(Bytes value) {
        ByteBuffer in = value.asByteBuffer();
        if (in.remaining() < Long.BYTES + Integer.BYTES) {
            return Optional.empty();
        }
        long timeMillis = in.getLong();
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            return Optional.empty();
        }
        byte[] name = new byte[length];
        in.get(name);
        return Optional.ofNullable(EventCodec.decode(timeMillis, in))
                .map(event -> new ReplicatedEvent(Bytes.wrap(name).toUtf8(), event));
    }

    /**
     * Returns the name under which the event is counted against the bound. The start and the end of
     * a condition have the same subject, so that a start is never kept longer than its end.
     */
    String subject() {
        Map<String, String> fields = event.fields();
        String kind = event.kind().label();
        String change = fields.getOrDefault("change", "");
        if (event.kind() == EventKind.STORE && event.count() == 0 && !change.equals("refused")) {
            return kind + "/" + Long.toUnsignedString(event.storeIds().get(0)) + "/" + change;
        }
        String name = fields.getOrDefault("datacentre", fields.getOrDefault("member", change));
        return name.isEmpty() ? kind : kind + "/" + name;
    }
}
