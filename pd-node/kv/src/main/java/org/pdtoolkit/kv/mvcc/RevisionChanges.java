package org.pdtoolkit.kv.mvcc;

import java.util.List;
import org.pdtoolkit.kv.KeyValue;

/**
 * The changes of one revision.
 *
 * @param changes the changes in execution order; a deletion has version 0 and only a key and mod
 *     revision
 */
public record RevisionChanges(long revision, List<KeyValue> changes) {
    public RevisionChanges {
        changes = List.copyOf(changes);
    }
}
