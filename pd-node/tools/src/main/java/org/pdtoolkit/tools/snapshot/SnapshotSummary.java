package org.pdtoolkit.tools.snapshot;

import java.util.HashSet;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.StateChecksum;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * Computes the hash, revision and key count of a snapshot. Keeps all keys in memory. Not
 * thread-safe.
 */
final class SnapshotSummary implements ContentSink {
    private final StateChecksum checksum = new StateChecksum();
    private final Set<Bytes> keys = new HashSet<>();
    private long revision = StoredHistory.FIRST_REVISION;

    /**
     * Returns the CRC-32C of all key-value pairs. A member with the same data returns this value
     * from etcd's Hash RPC.
     */
    int hash() {
        return checksum.value();
    }

    /** Returns the latest revision. */
    long revision() {
        return revision;
    }

    /** Returns the number of keys that exist at the latest revision. */
    int keys() {
        return keys.size();
    }

    @Override
    public void log(LogHead head) {
        SnapshotSummary.requireSnapshot(head);
    }

    /**
     * Throws if the input was written by {@code storage export} and is not a snapshot. Only an
     * export has Raft log metadata.
     */
    static void requireSnapshot(LogHead head) {
        if (head.metadata().isPresent()) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "this file is a storage export of one member, not a snapshot; use"
                            + " 'pd-node storage import'");
        }
    }

    @Override
    public void entry(LogRecord entry) {
        // Never called: a snapshot file has no Raft log metadata, and the decoder rejects log
        // entries without it.
    }

    @Override
    public void state(AppliedState applied) {
        // Ignored: the applied Raft state belongs to the old cluster and is not part of the
        // summary.
    }

    @Override
    public void pair(Space space, Pair pair) {
        checksum.add(space, pair);
        if (space == Space.HISTORY) {
            KeyValue change = StoredHistory.change(pair);
            revision = change.modRevision();
            if (change.version() == 0) {
                keys.remove(change.key());
            } else {
                keys.add(change.key());
            }
        }
    }

    @Override
    public void snapshot(long index, long term) {
        // Nothing to do: a snapshot file contains no Raft snapshot.
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) {
        // Nothing to do: a snapshot file contains no Raft snapshot.
    }

    @Override
    public void region(long id, Bytes value) {
        // Nothing to do: a snapshot file contains no region metadata.
    }

    @Override
    public void end() {
        // Nothing to do: the summary was computed while the data was streamed.
    }
}
