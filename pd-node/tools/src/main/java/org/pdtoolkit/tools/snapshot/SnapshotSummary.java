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

    /** Returns the CRC-32C of all pairs, which equals a member's response to the Hash RPC. */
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

    /** Throws if the stream is an export, which differs from a snapshot in having log metadata. */
    static void requireSnapshot(LogHead head) {
        if (head.metadata().isPresent()) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "this is the export of one member, not a snapshot; use 'pd-node"
                            + " storage import'");
        }
    }

    @Override
    public void entry(LogRecord entry) {
        // The decoder rejects entries in a stream without log metadata.
    }

    @Override
    public void state(AppliedState applied) {
        // The applied state belongs to the old cluster.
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
        // A cluster snapshot contains no Raft snapshot.
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) {
        // A cluster snapshot contains no Raft snapshot.
    }

    @Override
    public void region(long id, Bytes value) {
        // A cluster snapshot contains no regions.
    }

    @Override
    public void end() {
        // The summary is already complete.
    }
}
