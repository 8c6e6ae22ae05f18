package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/** Decodes the content of a pd-node snapshot. Not thread-safe. */
final class ContentToKv implements ContentSink {
    private final KvSink target;
    private final TreeMap<Bytes, Bytes> meta = new TreeMap<>();

    ContentToKv(KvSink target) {
        this.target = target;
    }

    @Override
    public void log(LogHead head) {
        SnapshotSummary.requireSnapshot(head);
    }

    @Override
    public void entry(LogRecord entry) {
        // Never called: a snapshot file has no Raft log.
    }

    @Override
    public void state(AppliedState applied) {
        // Ignored: the applied Raft state belongs to the old cluster.
    }

    @Override
    public void pair(Space space, Pair pair) throws IOException {
        if (space == Space.HISTORY) {
            target.change(StoredHistory.changeWithValue(pair), StoredHistory.sub(pair));
        } else if (space == Space.META) {
            meta.put(pair.key(), pair.value());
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

    /** Returns the names of the members by id. Call after the snapshot has been read. */
    Map<Long, String> memberNames() {
        return meta.entrySet().stream()
                .filter(record ->
                        Membership.isRecord(record.getKey()) && !record.getValue().isEmpty())
                .map(record -> MemberCodec.decode(record.getValue()))
                .collect(Collectors.toMap(Member::id, Member::name));
    }

    @Override
    public void end() throws IOException {
        target.end(StoredMeta.decode(meta));
    }
}
