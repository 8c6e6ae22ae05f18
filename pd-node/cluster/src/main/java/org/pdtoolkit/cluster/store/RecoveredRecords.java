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
import org.pdtoolkit.wire.metapb.Store;

/**
 * Knows which store records a restore or force-new-cluster may have lost, and which were deleted on
 * purpose.
 */
public final class RecoveredRecords implements RecordReader {
    /** The mark of a deleted store whose peers were moved away, so that its return is harmless. */
    private static final Bytes DRAINED = Bytes.utf8("drained");

    private static final Bytes FAILED = Bytes.utf8("failed");

    @Override
    public List<String> paths() {
        return List.of(KeyPath.RECOVERED, KeyPath.STORES_HEARD, KeyPath.DELETED_STORES);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        into.recovery().unregistered().mayHaveLostRecords(records.get(KeyPath.RECOVERED) != null);
        into.recovery().unregistered().removedOnPurpose(id -> !mayHaveLost(records, id));
        into.recovery().unregistered().storesHeard(storesHeard(records));
        if (changed.contains(KeyPath.RECOVERED)) {
            into.cluster().keepSurplusBelow(firstNewId(records));
        }
    }

    /** Returns whether no recovery has happened since a leader last heard from all stores. */
    static boolean storesHeard(Records records) {
        Bytes recovered = records.get(KeyPath.RECOVERED);
        return recovered == null || recovered.equals(records.get(KeyPath.STORES_HEARD));
    }

    /** Returns the write that spares later leaders the wait for unknown stores, once it is over. */
    static Change<Void> markStoresHeard(Records records, Scheduling state) {
        return storesHeard(records) || state.recovery().unregistered().mayHideTiflash()
                ? Change.none(null)
                : new Change.Writes()
                        .put(KeyPath.STORES_HEARD, records.get(KeyPath.RECOVERED))
                        .returning(null);
    }

    /**
     * Returns whether a store that has no record may still exist, because a recovery may have lost
     * the record. Silence proves nothing, so only a later id or a deleted tombstone rules that out.
     */
    static boolean mayHaveLost(Records records, long storeId) {
        return storeId != 0
                && Long.compareUnsigned(storeId, firstNewId(records)) < 0
                && !wasDeleted(records, storeId);
    }

    /** Returns the unsigned id below which all ids from before the last recovery lie; 0 if none. */
    private static long firstNewId(Records records) {
        Bytes recovered = records.get(KeyPath.RECOVERED);
        try {
            return recovered == null ? 0 : Recovery.decode(recovered).firstNewId();
        } catch (IllegalArgumentException unreadable) {
            return -1;
        }
    }

    /** Returns whether the store's tombstone was deleted. */
    static boolean wasDeleted(Records records, long storeId) {
        return records.get(KeyPath.deletedStorePath(storeId)) != null;
    }

    /**
     * Returns whether the store's tombstone was deleted, and the store may still have regions that
     * others have replaced.
     */
    static boolean wasGivenUp(Records records, long storeId) {
        Bytes mark = records.get(KeyPath.deletedStorePath(storeId));
        return mark != null
                && !mark.equals(DRAINED)
                && records.get(KeyPath.storePath(storeId)) == null;
    }

    /**
     * Adds the write that outlasts a tombstone. Only an ordinary removal leaves {@link
     * LimitsBeforeRemoval}, so any other tombstone counts as that of a failed store.
     */
    static void markDeleted(Records records, Store tombstone, Change.Writes writes) {
        long id = tombstone.getId();
        boolean drained =
                !tombstone.getPhysicallyDestroyed()
                        && LimitsBeforeRemoval.get(records, id).isPresent();
        writes.put(KeyPath.deletedStorePath(id), drained ? DRAINED : FAILED);
    }
}
