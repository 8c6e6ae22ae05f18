package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.content.RestoredHistory;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.start.BootstrapState;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * Converts the data of an etcd snapshot, as it is streamed, into the initial data of a member of a
 * new cluster. Keeps the keys, leases, users and alarms, and replaces the member identity, the Raft
 * log and the member list. Not thread-safe.
 */
final class RestoreTransformer implements ContentSink {
    private final ContentSink target;
    private final BootstrapState group;
    private final long bump;
    private final PendingRecovery recovery;

    /**
     * The new cluster's {@link Space#META} key-value pairs that are still to be written. They are
     * merged into the output in key order, and replace snapshot pairs with the same key.
     */
    private final TreeMap<Bytes, Bytes> newMetaPairs;

    /**
     * The key of the last pair written from {@link #newMetaPairs}. The snapshot's own pair with
     * this key is dropped.
     */
    private Bytes replaced;

    private Space last = Space.HISTORY;
    private long revision = StoredHistory.FIRST_REVISION;

    /**
     * Creates the transformer.
     *
     * @param bump the amount to add to the revision; a positive value also marks all history as
     *     compacted, and 0 leaves both to the first leader
     */
    RestoreTransformer(
            ContentSink target, BootstrapState group, long bump, PendingRecovery recovery) {
        this.recovery = recovery;
        this.target = new RestoredHistory(target);
        this.group = group;
        this.bump = bump;
        this.newMetaPairs = new TreeMap<>(group.memberRecords());
    }

    @Override
    public void log(LogHead head) throws IOException {
        SnapshotSummary.requireSnapshot(head);
        AppliedState base = group.applied();
        target.log(
                new LogHead(
                        Optional.of(group.metadata()), group.hard(), base.index(), base.term()));
    }

    @Override
    public void entry(LogRecord entry) {
        // Never called: a snapshot file has no Raft log metadata, and the decoder rejects log
        // entries without it.
    }

    @Override
    public void state(AppliedState applied) throws IOException {
        target.state(group.applied());
    }

    @Override
    public void pair(Space space, Pair pair) throws IOException {
        if (space != Space.HISTORY && last == Space.HISTORY) {
            endHistory();
        }
        last = space;
        if (space == Space.HISTORY) {
            revision = StoredHistory.change(pair).modRevision();
            recovery.observe(pair);
            target.pair(space, pair);
            return;
        } else if (BootstrapState.isMembership(space, pair.key())) {
            return;
        } else if (space == Space.META) {
            writeMetaPairs(newMetaPairs.headMap(pair.key(), true));
            if (pair.key().equals(replaced)) {
                return;
            }
        } else {
            writeMetaPairs(newMetaPairs);
        }
        target.pair(space, pair);
    }

    private void writeMetaPairs(Map<Bytes, Bytes> pairs) throws IOException {
        for (Map.Entry<Bytes, Bytes> pair : pairs.entrySet()) {
            target.pair(Space.META, new Pair(pair.getKey(), pair.getValue()));
            replaced = pair.getKey();
        }
        pairs.clear();
    }

    private void endHistory() throws IOException {
        Optional<Pair> pending = recovery.record(revision);
        if (pending.isPresent()) {
            target.pair(Space.HISTORY, pending.get());
            revision++;
        }
        if (bump == 0) {
            if (recovery.onlyRevisionsDue()) {
                newMetaPairs.put(Lineage.SKIP_REVISIONS, Bytes.EMPTY);
            }
            return;
        }
        if (revision > Long.MAX_VALUE - bump) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "revision "
                            + revision
                            + " would overflow if raised by "
                            + bump
                            + ": choose a smaller --bump-revision");
        }
        Pair compacted = StoredHistory.compacted(revision + bump);
        newMetaPairs.put(compacted.key(), compacted.value());
        target.pair(Space.HISTORY, StoredHistory.mark(revision + bump));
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
    public void end() throws IOException {
        if (last == Space.HISTORY) {
            endHistory();
        }
        writeMetaPairs(newMetaPairs);
        target.end();
    }
}
