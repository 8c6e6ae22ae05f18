package org.pdtoolkit.member.loop;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.group.MemberCodec;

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
     * Returns the record in a PUBLISH entry, or empty if a member publishes its URLs.
     *
     * @throws IllegalArgumentException if the record is malformed
     */
    static Optional<Lineage> of(Member published) {
        return published.id() == 0
                ? Optional.of(Lineage.decode(Bytes.wrap(HexFormat.of().parseHex(published.name()))))
                : Optional.empty();
    }
}
