package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;

/**
 * Forwards a snapshot, and translates the records in which pd-server and pd-node differ. The
 * history stays as it is: the translation is one more transaction at its end, which watches see
 * like any other. If nothing needs translating, no revision is added. Not thread-safe.
 */
final class TranslatingSink implements KvSink {
    private final Translation translation;
    private final KvSink target;
    private final PdRecords records = new PdRecords();
    private long revision = StoredHistory.FIRST_REVISION;

    /**
     * One direction of the translation. Must not read a clock, because every member translates the
     * snapshot separately and must get the same data.
     */
    interface Translation {
        /**
         * Edits the records and the leases of {@code meta}.
         *
         * @param records PD's records; {@link PdRecords#keys} is empty for a plain etcd cluster
         */
        void apply(PdRecords records, StoredMeta meta);
    }

    TranslatingSink(Translation translation, KvSink target) {
        this.translation = translation;
        this.target = target;
    }

    @Override
    public void change(KeyValue change, int sub) throws IOException {
        revision = change.modRevision();
        records.observe(change);
        target.change(change, sub);
    }

    @Override
    public void end(StoredMeta meta) throws IOException {
        translation.apply(records, meta);
        int sub = 0;
        for (KeyValue change : records.changes(revision + 1)) {
            target.change(change, sub++);
        }
        target.end(meta);
    }
}
