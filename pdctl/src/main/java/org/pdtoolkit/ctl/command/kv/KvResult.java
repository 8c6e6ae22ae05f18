package org.pdtoolkit.ctl.command.kv;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * The keys of a range at one revision.
 *
 * @param count the number of keys in the range, including those beyond the limit
 * @param next the first key beyond the limit; empty if there is none
 */
record KvResult(long revision, long count, List<Pair> pairs, Bytes next) {

    /** An mvccpb.KeyValue. */
    record Pair(
            Bytes key,
            Bytes value,
            long createRevision,
            long modRevision,
            long version,
            long lease) {}

    boolean more() {
        return !next.isEmpty();
    }
}
