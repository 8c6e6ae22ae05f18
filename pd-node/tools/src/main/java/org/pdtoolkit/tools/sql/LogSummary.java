package org.pdtoolkit.tools.sql;

import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.member.disk.LogScan;
import org.pdtoolkit.member.loop.Envelope;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.LogRecord;

/**
 * What a log entry does. The payload is left out, because it may hold password hashes.
 *
 * @param firstKey the first key that a write names for a put or a delete, or null
 */
record LogSummary(String kind, Bytes firstKey) {
    static LogSummary of(LogRecord record) {
        try {
            Entry entry = LogScan.entry(record);
            if (entry.type() != EntryType.NORMAL) {
                return new LogSummary("conf_change", null);
            }
            if (record.data().isEmpty()) {
                return new LogSummary("empty", null);
            }
            Envelope envelope = Envelope.decode(entry.data());
            return envelope.kind() == Envelope.Kind.KV
                    ? of(Command.decode(envelope.payload()))
                    : new LogSummary(name(envelope.kind()), null);
        } catch (IllegalArgumentException e) {
            return new LogSummary("unknown", null);
        }
    }

    private static LogSummary of(Command command) {
        if (command instanceof Command.OnBehalf wrapped) {
            return of(wrapped.command());
        }
        if (command instanceof Command.Write write) {
            Op op = write.op();
            String kind = op instanceof Op.Put ? "put" : op instanceof Op.Delete ? "delete" : "txn";
            return new LogSummary(kind, firstKey(op));
        }
        return new LogSummary(name(command.kind()), null);
    }

    private static Bytes firstKey(Op op) {
        if (op instanceof Op.Put put) {
            return put.key();
        }
        if (op instanceof Op.Delete delete) {
            return delete.range().key();
        }
        if (op instanceof Op.Txn txn) {
            return Stream.concat(txn.success().stream(), txn.failure().stream())
                    .map(LogSummary::firstKey)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        return null;
    }

    private static String name(Enum<?> kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
