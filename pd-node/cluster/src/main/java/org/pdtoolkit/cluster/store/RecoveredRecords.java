package org.pdtoolkit.cluster.store;

import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;

/** Tells which store records a restore or force-new-cluster may have lost. */
public final class RecoveredRecords implements RecordReader {
    @Override
    public List<String> paths() {
        return List.of(KeyPath.RECOVERED, KeyPath.DELETED_STORES);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        into.recovery().unregistered().mayHaveLostRecords(records.get(KeyPath.RECOVERED) != null);
        into.recovery().unregistered().removedOnPurpose(id -> !mayHaveLost(records, id));
    }

    /**
     * Returns whether a store that has no record may still exist, because a recovery may have lost
     * the record. Silence proves nothing, so only a later id or a deleted tombstone rules that out.
     */
    static boolean mayHaveLost(Records records, long storeId) {
        Bytes recovered = records.get(KeyPath.RECOVERED);
        if (recovered == null || storeId == 0 || wasDeleted(records, storeId)) {
            return false;
        }
        try {
            return Long.compareUnsigned(storeId, Recovery.decode(recovered).firstNewId()) < 0;
        } catch (IllegalArgumentException unreadable) {
            return true;
        }
    }

    /** Returns whether the store's tombstone was deleted after a recovery. */
    static boolean wasDeleted(Records records, long storeId) {
        return records.get(KeyPath.deletedStorePath(storeId)) != null;
    }

    /**
     * Adds the write that distinguishes a deleted tombstone from a lost record, if one is needed.
     */
    static void markDeleted(Records records, long storeId, Change.Writes writes) {
        if (mayHaveLost(records, storeId)) {
            writes.put(KeyPath.deletedStorePath(storeId), records.get(KeyPath.RECOVERED));
        }
    }
}
