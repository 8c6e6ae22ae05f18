package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.StateChecksum;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/** Computes the hash, revision and key count of a snapshot in bounded memory. Not thread-safe. */
final class SnapshotSummary implements ContentSink {
    /** Heap overhead of a key in {@link #keys}. */
    private static final int KEY_BYTES = 96;

    private final StateChecksum checksum = new StateChecksum();
    private final long budgetBytes;

    /** This summary counts the keys whose hash modulo {@link #parts} is {@link #part}. */
    private final int part;

    private final int parts;

    /** The live keys, or null once they have exceeded {@link #budgetBytes}. */
    private Set<Bytes> keys = new HashSet<>();

    /** The heap size of {@link #keys}; an upper bound if the set has been dropped. */
    private long keyBytes;

    private long count;
    private long clusterId;
    private History history = History.NONE;
    private long revision = StoredHistory.FIRST_REVISION;

    private SnapshotSummary(long budgetBytes, int part, int parts) {
        this.budgetBytes = budgetBytes;
        this.part = part;
        this.parts = parts;
    }

    /**
     * Reads a snapshot. If its keys need more than {@code budgetBytes} of heap, reads it again
     * several times and counts a part of the keys each time.
     */
    static SnapshotSummary of(SnapshotFile snapshot, long budgetBytes) throws IOException {
        SnapshotSummary whole = new SnapshotSummary(budgetBytes, 0, 1);
        snapshot.read(whole);
        int parts = whole.keys == null ? (int) (whole.keyBytes / budgetBytes) + 1 : 0;
        for (int part = 0; part < parts; part++) {
            SnapshotSummary some = new SnapshotSummary(Long.MAX_VALUE, part, parts);
            snapshot.read(some);
            whole.count += some.count;
        }
        return whole;
    }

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
    long keys() {
        return count;
    }

    /** Returns PD's unsigned cluster id, or 0 if the snapshot has none. */
    long clusterId() {
        return clusterId;
    }

    /** Returns the history of the data. It has not begun in files of etcd and of release 0.3.0. */
    History history() {
        return history;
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
            if (parts == 1 || partOf(change.key()) == part) {
                track(change);
            }
            if (change.key().equals(KeyPath.CLUSTER_ID)) {
                Bytes id = StoredHistory.value(pair);
                clusterId = id.size() == Long.BYTES ? id.toLong() : 0;
            }
        } else if (Lineage.isRecord(space, pair.key())) {
            history = Lineage.decode(pair.value()).history();
        }
    }

    private int partOf(Bytes key) {
        CRC32C crc = new CRC32C();
        crc.update(key.asByteBuffer());
        return (int) (crc.getValue() % parts);
    }

    private void track(KeyValue change) {
        long size = (long) KEY_BYTES + change.key().size();
        if (change.version() == 0) {
            keyBytes -= keys != null && keys.remove(change.key()) ? size : 0;
        } else {
            keyBytes += keys == null || keys.add(change.key()) ? size : 0;
        }
        if (keyBytes > budgetBytes) {
            keys = null;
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
        count = keys == null ? 0 : keys.size();
    }
}
