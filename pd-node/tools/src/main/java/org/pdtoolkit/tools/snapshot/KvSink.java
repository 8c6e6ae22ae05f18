package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.machine.StoredMeta;

/** Receives the decoded data of a snapshot, whatever its file format. */
interface KvSink {
    /**
     * Receives the next change in revision order. A deletion has version 0. The deletion of the
     * empty key only marks its revision as used.
     *
     * @param sub the position of the change in its transaction
     */
    void change(KeyValue change, int sub) throws IOException;

    /** Receives the rest of the data after the last change. */
    void end(StoredMeta meta) throws IOException;
}
