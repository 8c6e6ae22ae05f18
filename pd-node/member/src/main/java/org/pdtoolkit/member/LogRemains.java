package org.pdtoolkit.member;

import java.util.Optional;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.loop.Envelope;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/**
 * The entries of a short or damaged log that continue the applied state.
 *
 * @param log has these entries; empty if nothing of the log can be read
 * @param lastIndex the index of the last of them, or else the applied index
 * @param writesKeys whether one of them writes to the key-value store
 */
record LogRemains(Optional<LogStore> log, long lastIndex, boolean writesKeys) {
    static LogRemains of(Storage storage) {
        AppliedState applied = storage.ordered().applied();
        Optional<LogStore> log =
                isDamaged(storage) ? storage.logBeforeDamage() : Optional.of(storage.log());
        long last = applied.index();
        long term = applied.term();
        boolean writes = false;
        if (log.isPresent() && continues(log.get(), applied)) {
            for (LogRecord next = read(log.get(), last + 1);
                    next != null && next.term() >= term;
                    next = read(log.get(), last + 1)) {
                last++;
                term = next.term();
                writes = writes || isWrite(LogScan.entry(next));
            }
        }
        return new LogRemains(log, last, writes);
    }

    /** Returns whether the log has wrong bytes. A log that is missing or too short has none. */
    static boolean isDamaged(Storage storage) {
        try {
            LogScan.after(storage.log(), 0).forEach(entry -> {});
            return false;
        } catch (StorageException.Corrupt e) {
            return true;
        }
    }

    /** The log may be from before a leader replaced the applied entry. */
    private static boolean continues(LogStore log, AppliedState applied) {
        LogRecord own = read(log, applied.index());
        return own == null ? log.firstIndex() == applied.index() + 1 : own.term() == applied.term();
    }

    /** Returns an entry, or null if it is missing or unreadable. */
    private static LogRecord read(LogStore log, long index) {
        try {
            if (index < log.firstIndex() || index > log.lastIndex()) {
                return null;
            }
            LogRecord entry = log.read(index, index + 1, 0).get(0);
            StoredGroup.requireReadable(entry);
            return entry;
        } catch (StorageException.Corrupt | IllegalArgumentException e) {
            return null;
        }
    }

    private static boolean isWrite(Entry entry) {
        if (entry.type() != EntryType.NORMAL || entry.data().length == 0) {
            return false;
        }
        Envelope envelope = Envelope.decode(entry.data());
        if (envelope.kind() != Envelope.Kind.KV) {
            return false;
        }
        Command command = Command.decode(envelope.payload());
        return (command instanceof Command.OnBehalf client ? client.command() : command)
                instanceof Command.Write;
    }

    /** Says how much is lost if the data ends at {@code kept}. */
    static String loss(long kept, long committed) {
        return committed > kept
                ? "at least "
                        + (committed - kept)
                        + " later entries were committed, and their writes are lost"
                : "any later writes are lost, but this directory records none";
    }
}
