package org.pdtoolkit.member.group;

import java.nio.ByteBuffer;

/**
 * Identifies one entry of a member's log, so that a peer can compare it with its own. It travels
 * with every Raft message, and normally names the sender's last committed entry.
 *
 * @param checksum the checksum of the entry's content, or 0 if it is unknown
 * @param committedInTerm the sender's term when it knew the entry to be committed; 0 if it is not
 * @param overrules whether the sender leads a quorum that does not include the receiver
 */
public record EntryProof(
        long index, long term, int checksum, long committedInTerm, boolean overrules) {
    /** Stands for the proof of a message that has none. */
    public static final EntryProof NONE = new EntryProof(0, 0, 0, 0, false);

    public static final int BYTES = 3 * Long.BYTES + Integer.BYTES + 1;

    public boolean isCommitted() {
        return committedInTerm != 0;
    }

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(index).putLong(term).putInt(checksum);
        return out.putLong(committedInTerm).put((byte) (overrules ? 1 : 0)).array();
    }

    /** Decodes the next {@link #BYTES} bytes. */
    public static EntryProof decode(ByteBuffer in) {
        return new EntryProof(in.getLong(), in.getLong(), in.getInt(), in.getLong(), in.get() != 0);
    }
}
