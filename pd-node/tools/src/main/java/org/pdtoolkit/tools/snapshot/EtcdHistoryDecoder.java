package org.pdtoolkit.tools.snapshot;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.tools.bbolt.BoltFormatException;
import org.pdtoolkit.tools.bbolt.EntrySink;

/**
 * Decodes and validates the entries of etcd's {@link EtcdSchema#KEY} bucket. After the compact
 * revision no change may be missing, because a watch would silently skip it. Not thread-safe.
 */
final class EtcdHistoryDecoder implements EntrySink {
    private final long compactRevision;
    private final KvSink sink;
    private long revision = StoredHistory.FIRST_REVISION;
    private long sub = -1;

    EtcdHistoryDecoder(long compactRevision, KvSink sink) {
        this.compactRevision = compactRevision;
        this.sink = sink;
    }

    @Override
    public void entry(Bytes key, Bytes value) throws IOException {
        boolean tombstone =
                key.size() == EtcdSchema.REVISION_BYTES + 1
                        && key.at(EtcdSchema.REVISION_BYTES) == EtcdSchema.TOMBSTONE;
        advance(tombstone ? Bytes.copyOf(key.toArray(), 0, EtcdSchema.REVISION_BYTES) : key);
        org.pdtoolkit.wire.mvccpb.KeyValue stored;
        try {
            stored = org.pdtoolkit.wire.mvccpb.KeyValue.parseFrom(value.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw invalid("cannot be decoded");
        }
        KeyValue change =
                new KeyValue(
                        Bytes.wrap(stored.getKey().toByteArray()),
                        Bytes.wrap(stored.getValue().toByteArray()),
                        stored.getCreateRevision(),
                        revision,
                        stored.getVersion(),
                        stored.getLease());
        boolean valid;
        if (value.isEmpty()) {
            // 'etcdutl snapshot restore --bump-revision' marks its revision with an empty record.
            valid = revision <= compactRevision;
        } else if (tombstone) {
            valid = change.equals(deletion(change.key(), revision)) && !change.key().isEmpty();
        } else {
            valid =
                    !change.key().isEmpty()
                            && stored.getModRevision() == revision
                            && change.version() > 0
                            && change.createRevision() > 0
                            && change.createRevision() <= revision;
        }
        if (!valid || stored.getUnknownFields().getSerializedSize() > 0) {
            throw invalid("has invalid fields");
        }
        sink.change(change, (int) sub);
    }

    private void advance(Bytes key) throws BoltFormatException {
        long next = mainRevision(key);
        long nextSub = key.asByteBuffer().getLong(Long.BYTES + 1);
        boolean ascending = next > revision || (next == revision && sub >= 0 && nextSub > sub);
        if (!ascending || nextSub < 0 || nextSub > Integer.MAX_VALUE) {
            throw new BoltFormatException("invalid revision " + next + "/" + nextSub);
        }
        boolean consecutive =
                next == revision
                        ? nextSub == sub + 1
                        : next - 1 == Math.max(revision, compactRevision) && nextSub == 0;
        revision = next;
        sub = nextSub;
        if (revision > compactRevision && !consecutive) {
            throw invalid("follows a gap in the history that no compaction explains");
        }
    }

    /** Keeps the current revision if compaction has removed its record. Call after the bucket. */
    void finish() throws IOException {
        if (revision < compactRevision) {
            sink.change(deletion(Bytes.EMPTY, compactRevision), 0);
        }
    }

    static KeyValue deletion(Bytes key, long revision) {
        return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
    }

    /** Decodes the main part of a revision. */
    static long mainRevision(Bytes encoded) throws BoltFormatException {
        ByteBuffer fields = encoded.asByteBuffer();
        if (encoded.size() != EtcdSchema.REVISION_BYTES
                || fields.get(Long.BYTES) != EtcdSchema.SEPARATOR
                || fields.getLong(0) < 0) {
            throw new BoltFormatException("a revision of " + encoded.size() + " bytes is invalid");
        }
        return fields.getLong(0);
    }

    private BoltFormatException invalid(String problem) {
        return new BoltFormatException(
                "the record of revision " + revision + "/" + sub + " " + problem);
    }
}
