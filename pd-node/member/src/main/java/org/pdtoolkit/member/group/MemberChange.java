package org.pdtoolkit.member.group;

import java.nio.ByteBuffer;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;

/**
 * The application context of a Raft configuration change.
 *
 * <pre>
 *  0       1             9                13
 *  +-------+-------------+----------------+----------
 *  | 2     | request (8) | learnersMax(4) | member …     2 is the format's version
 *  +-------+-------------+----------------+----------
 * </pre>
 *
 * The context of an initial member is a plain member record, whose first byte is 1.
 *
 * @param request id of the pending request on the proposing member; 0 for an initial member
 * @param learnersMax the proposer's learner limit. It is part of the entry because all members must
 *     reach the same decision even if their settings differ
 * @param member {@code null} for a removal or a promotion, which need only the id
 */
public record MemberChange(long request, int learnersMax, Member member) {
    private static final byte VERSION = 2;
    private static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;

    /** Returns whether any of the entries is a membership change. */
    public static boolean anyIn(List<Entry> entries) {
        return !entries.isEmpty() && entries.stream().anyMatch(e -> e.type() != EntryType.NORMAL);
    }

    /** Returns whether any of the entries removes the given member. */
    public static boolean removes(long id, List<Entry> entries) {
        return anyIn(entries)
                && entries.stream()
                        .filter(e -> e.type() != EntryType.NORMAL)
                        .flatMap(e -> ConfChange.decode(e).changes().stream())
                        .anyMatch(c -> c.type() == ChangeType.REMOVE_NODE && c.nodeId() == id);
    }

    public byte[] encode() {
        Bytes body = member == null ? Bytes.EMPTY : MemberCodec.encode(member);
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + body.size());
        buffer.put(VERSION).putLong(request).putInt(learnersMax);
        body.copyTo(buffer);
        return buffer.array();
    }

    /**
     * Decodes the context of {@code change}.
     *
     * @throws IllegalArgumentException if the context is malformed or has an unknown format
     */
    public static MemberChange of(ConfChange change) {
        MemberChange decoded = decode(change.context());
        for (Change one : change.changes()) {
            boolean needed =
                    one.type() == ChangeType.UPDATE_NODE
                            || one.type() == ChangeType.ADD_LEARNER_NODE;
            if (needed && decoded.member == null) {
                throw new IllegalArgumentException(
                        one.type() + " membership change lacks the required member record");
            }
            if (decoded.member != null && decoded.member.id() != one.nodeId()) {
                throw new IllegalArgumentException(
                        "the node id of the membership change differs from the id in"
                                + " its member record");
            }
        }
        return decoded;
    }

    private static MemberChange decode(byte[] context) {
        if (context.length == 0) {
            return new MemberChange(0, 0, null);
        }
        if (context[0] != VERSION) {
            return new MemberChange(0, 0, MemberCodec.decode(Bytes.wrap(context)));
        }
        if (context.length < HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "truncated membership change of " + context.length + " bytes");
        }
        ByteBuffer header = ByteBuffer.wrap(context, 1, HEADER_BYTES - 1);
        long request = header.getLong();
        int learnersMax = header.getInt();
        Bytes body = Bytes.copyOf(context, HEADER_BYTES, context.length);
        return new MemberChange(
                request, learnersMax, body.size() == 0 ? null : MemberCodec.decode(body));
    }
}
