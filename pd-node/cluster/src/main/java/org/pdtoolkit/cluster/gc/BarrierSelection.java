package org.pdtoolkit.cluster.gc;

import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;

/**
 * Selects which GC barriers a request reads from storage. Setting or deleting a barrier reads only
 * that barrier, so its cost does not depend on the number of barriers.
 *
 * @param id the id of the only barrier to read, or empty to read barriers with any id
 */
record BarrierSelection(boolean scoped, boolean global, boolean sessions, Optional<Bytes> id) {
    static final BarrierSelection NONE =
            new BarrierSelection(false, false, false, Optional.empty());

    static final BarrierSelection SCOPED =
            new BarrierSelection(true, false, false, Optional.empty());

    static final BarrierSelection SCOPED_AND_GLOBAL =
            new BarrierSelection(true, true, false, Optional.empty());

    /**
     * Selects all barriers and TiDB transactions that can prevent the txn safe point from
     * advancing.
     */
    static final BarrierSelection BLOCKERS =
            new BarrierSelection(true, true, true, Optional.empty());

    static BarrierSelection scoped(Bytes id) {
        BarrierIds.checkLength(id);
        return new BarrierSelection(true, false, false, Optional.of(id));
    }

    /** Selects at least the barriers that one with this id {@link BarrierIds#continues}. */
    static BarrierSelection continuedBy(Bytes id) {
        BarrierIds.checkLength(id);
        return BarrierIds.changesItsId(id) ? SCOPED : scoped(id);
    }

    static BarrierSelection global(Bytes id) {
        BarrierIds.checkLength(id);
        return new BarrierSelection(false, true, false, Optional.of(id));
    }

    KeyRange keys(Bytes prefix) {
        return id.map(one -> KeyRange.single(prefix.concat(one)))
                .orElseGet(() -> KeyRange.prefix(prefix));
    }
}
