package org.pdtoolkit.member.loop;

import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;

/**
 * Checks log entries before they are stored or applied. The offline tools use it too, so it must
 * not initialize the logging framework.
 */
public final class EntryCheck {
    private EntryCheck() {}

    /** Returns whether {@link ApplyLoop} can decode the entry. Thread-safe. */
    public static boolean isReadable(Entry entry) {
        try {
            if (entry.type() != EntryType.NORMAL) {
                MemberChange.of(ConfChange.decode(entry));
                return true;
            }
            Envelope envelope = Envelope.decode(entry.data());
            switch (envelope.kind()) {
                case KV -> Command.decode(envelope.payload());
                case PUBLISH -> HistoryEntry.of(envelope);
                case HASH_ASK -> {
                    // This kind of entry has no payload to validate.
                }
                case HASH_TELL -> CorruptionCheck.Report.decode(envelope.payload());
            }
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
