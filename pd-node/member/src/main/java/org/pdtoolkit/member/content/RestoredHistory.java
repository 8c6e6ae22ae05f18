package org.pdtoolkit.member.content;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/**
 * Replaces the history record of restored data with a successor that has not begun. The new record
 * has a checksum of the data, so members that were restored from different files, or with different
 * options, refuse each other. Not thread-safe.
 */
public final class RestoredHistory implements ContentSink {
    private final ContentSink target;
    private final MessageDigest digest;
    private Lineage predecessor = Lineage.NONE;
    private boolean written;

    /**
     * @param target receives the data as the restored member stores it
     */
    public RestoredHistory(ContentSink target) {
        this.target = target;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK does not provide SHA-256", e);
        }
    }

    @Override
    public void log(LogHead head) throws IOException {
        target.log(head);
    }

    @Override
    public void entry(LogRecord entry) throws IOException {
        target.entry(entry);
    }

    @Override
    public void state(AppliedState applied) throws IOException {
        target.state(applied);
    }

    @Override
    public void pair(Space space, Pair pair) throws IOException {
        add(pair.key());
        add(pair.value());
        if (Lineage.isRecord(space, pair.key())) {
            predecessor = Lineage.decode(pair.value());
            return;
        }
        if (!SnapshotFormat.SPACES.contains(space)) {
            writeRecord();
        }
        target.pair(space, pair);
    }

    private void add(Bytes bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.size()).flip());
        digest.update(bytes.asByteBuffer());
    }

    private void writeRecord() throws IOException {
        if (!written) {
            written = true;
            long checksum = ByteBuffer.wrap(digest.digest()).getLong();
            Lineage pending = predecessor.successor(History.Origin.RESTORE, checksum);
            target.pair(Space.META, new Pair(Lineage.KEY, pending.encode()));
        }
    }

    @Override
    public void snapshot(long index, long term) throws IOException {
        writeRecord();
        target.snapshot(index, term);
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) throws IOException {
        target.snapshotBytes(piece, length);
    }

    @Override
    public void region(long id, Bytes value) throws IOException {
        writeRecord();
        target.region(id, value);
    }

    @Override
    public void end() throws IOException {
        writeRecord();
        target.end();
    }
}
