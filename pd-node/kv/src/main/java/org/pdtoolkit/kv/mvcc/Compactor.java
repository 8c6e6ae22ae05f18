package org.pdtoolkit.kv.mvcc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.Space;

/**
 * Queues history records in the order in which compaction will delete them, so that the cost of a
 * step is proportional to the records it deletes.
 *
 * <p>A version is deleted when a newer version of its key is at or below the compact revision. A
 * tombstone that is still its key's newest version is deleted when the compact revision has passed
 * it. A tombstone at the compact revision stays, because a watch may start there. Both queues are
 * derived from the stored records, so a restarted member deletes the same records in the same
 * commits as the others.
 *
 * <p>Not thread-safe; use only on the "apply" thread.
 */
final class Compactor {
    /** The approximate size of a version without its key and value, in the index and on disk. */
    private static final int VERSION_BYTES = 128;

    private record Tombstone(Bytes key, Version version) {}

    /**
     * The records that one compaction step deletes. A step is planned before the storage commit,
     * and applied to the in-memory index after it.
     */
    static final class Step {
        private final List<Version> cuts = new ArrayList<>();
        private int supersedersTaken;
        private int tombstonesTaken;
        private int keys;
        private long keyBytes;
        private long bytes;
        private KeyIndex index;

        /** Returns the key index without the keys that this step removes. */
        KeyIndex index() {
            return index;
        }
    }

    /** Versions that supersede an older version, in revision order. */
    private final ArrayDeque<Version> superseders = new ArrayDeque<>();

    /** Tombstones, in revision order. */
    private final ArrayDeque<Tombstone> tombstones = new ArrayDeque<>();

    private long keys;
    private long keyBytes;
    private long versions;
    private long totalBytes;
    private long compactableBytes;
    private long freedBytes;

    void add(Bytes key, Version version, int valueBytes) {
        // The index holds a key twice.
        version.setBytes(VERSION_BYTES + 2 * key.size() + valueBytes);
        totalBytes += version.bytes();
        versions++;
        if (version.older() != null) {
            // A tombstone has been counted since it was added.
            compactableBytes += version.older().live() ? version.older().bytes() : 0;
            superseders.add(version);
        } else {
            keys++;
            keyBytes += key.size();
        }
        if (!version.live()) {
            compactableBytes += version.bytes();
            tombstones.add(new Tombstone(key, version));
        }
    }

    /**
     * Plans the next step and writes its deletions into {@code batch}.
     *
     * @param compactRevision a compact revision that an earlier commit published
     */
    Step plan(KeyIndex index, long compactRevision, int recordsMax, Batch batch) {
        Step step = new Step();
        step.index = index;
        int records = 0;
        for (Version newer : superseders) {
            if (records == recordsMax || newer.revision() > compactRevision) {
                break;
            }
            batch.delete(Space.HISTORY, newer.older().id().toKey());
            step.cuts.add(newer);
            step.bytes += newer.older().bytes();
            step.supersedersTaken++;
            records++;
        }
        for (Tombstone tombstone : tombstones) {
            if (records == recordsMax || tombstone.version().revision() >= compactRevision) {
                break;
            }
            step.tombstonesTaken++;
            // Delete the tombstone only if it is still the key's newest version. If the key was
            // recreated, the tombstone is deleted later as an ordinary superseded version.
            if (step.index.find(tombstone.key()) == tombstone.version()) {
                batch.delete(Space.HISTORY, tombstone.version().id().toKey());
                step.index = step.index.without(tombstone.key());
                step.keys++;
                step.bytes += tombstone.version().bytes();
                step.keyBytes += tombstone.key().size();
                records++;
            }
        }
        return step;
    }

    void applyStep(Step step) {
        step.cuts.forEach(Version::cutOlder);
        for (int i = 0; i < step.supersedersTaken; i++) {
            superseders.remove();
        }
        for (int i = 0; i < step.tombstonesTaken; i++) {
            tombstones.remove();
        }
        keys -= step.keys;
        keyBytes -= step.keyBytes;
        versions -= step.cuts.size() + step.keys;
        totalBytes -= step.bytes;
        compactableBytes -= step.bytes;
        freedBytes += step.bytes;
    }

    HistorySize historySize() {
        return new HistorySize(compactableBytes, freedBytes);
    }

    /** Returns the size of the index, counted from the records added and not yet deleted. */
    IndexSize size() {
        return new IndexSize(keys, keyBytes, versions);
    }

    /** Returns whether any record can be deleted at {@code compactRevision}. */
    boolean due(long compactRevision) {
        return (!superseders.isEmpty() && superseders.peek().revision() <= compactRevision)
                || (!tombstones.isEmpty()
                        && tombstones.peek().version().revision() < compactRevision);
    }

    void clear() {
        superseders.clear();
        tombstones.clear();
        keys = 0;
        keyBytes = 0;
        versions = 0;
        freedBytes += totalBytes;
        totalBytes = 0;
        compactableBytes = 0;
    }
}
