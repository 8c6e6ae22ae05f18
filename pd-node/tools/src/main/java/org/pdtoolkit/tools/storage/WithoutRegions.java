package org.pdtoolkit.tools.storage;

import java.io.IOException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/**
 * A {@link ContentSink} that forwards everything except region metadata. Used when the target
 * backend does not store regions.
 */
class WithoutRegions implements ContentSink {
    private final ContentSink target;

    WithoutRegions(ContentSink target) {
        this.target = target;
    }

    @Override
    public void log(LogHead head) throws IOException {
        target.log(new LogHead(head.metadata(), head.hard(), head.baseIndex(), head.baseTerm()));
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
        target.pair(space, pair);
    }

    @Override
    public void snapshot(long index, long term) throws IOException {
        target.snapshot(index, term);
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) throws IOException {
        target.snapshotBytes(piece, length);
    }

    @Override
    public void region(long id, Bytes value) {
        // Drop the region. TiKV stores report their regions again in heartbeats.
    }

    @Override
    public void end() throws IOException {
        target.end();
    }
}
