package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.util.Optional;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/** Encodes data as the content of a pd-node snapshot. */
final class KvToContent implements KvSink {
    private final ContentSink target;

    /** Starts the content with an empty log and applied state. */
    KvToContent(ContentSink target) throws IOException {
        this.target = target;
        target.log(new ContentSink.LogHead(Optional.empty(), HardState.EMPTY, 0, 0));
        target.state(AppliedState.NONE);
    }

    @Override
    public void change(KeyValue change, int sub) throws IOException {
        target.pair(Space.HISTORY, StoredHistory.record(change, sub));
    }

    @Override
    public void end(StoredMeta meta) throws IOException {
        for (Pair record : meta.encode()) {
            target.pair(Space.META, record);
        }
        target.end();
    }
}
