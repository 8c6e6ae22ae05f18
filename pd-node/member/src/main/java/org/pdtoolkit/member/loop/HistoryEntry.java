package org.pdtoolkit.member.loop;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;

/**
 * The log entry that begins a history. It is a PUBLISH entry for member 0, whose name is the record
 * in hexadecimal. Release 0.3.0 stops at an entry of an unknown kind, but skips the publication of
 * an unknown member.
 */
final class HistoryEntry {
    private HistoryEntry() {}

    static Bytes payload(Lineage lineage) {
        String name = HexFormat.of().formatHex(lineage.encode().toArray());
        return MemberCodec.encode(new Member(0, name, List.of(), List.of(), false));
    }

    static byte[] encode(Lineage lineage) {
        return new Envelope(Envelope.Kind.PUBLISH, 0, payload(lineage)).encode();
    }

    /**
     * Returns the record in a log entry, or empty if the entry is of another kind.
     *
     * @throws IllegalArgumentException if the entry is malformed
     */
    static Optional<Lineage> of(Entry entry) {
        return entry.type() == EntryType.NORMAL && entry.data().length > 0
                ? of(Envelope.decode(entry.data()))
                : Optional.empty();
    }

    /** Like {@link #of(Entry)}, for a decoded entry. */
    static Optional<Lineage> of(Envelope envelope) {
        return envelope.kind() == Envelope.Kind.PUBLISH
                ? of(MemberCodec.decode(envelope.payload()))
                : Optional.empty();
    }

    /**
     * Returns the record in a PUBLISH entry, or empty if a member publishes its URLs.
     *
     * @throws IllegalArgumentException if the record is malformed
     */
    private static Optional<Lineage> of(Member published) {
        return published.id() == 0
                ? Optional.of(Lineage.decode(Bytes.wrap(HexFormat.of().parseHex(published.name()))))
                : Optional.empty();
    }
}
