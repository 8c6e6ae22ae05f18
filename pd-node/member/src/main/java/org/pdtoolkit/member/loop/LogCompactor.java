package org.pdtoolkit.member.loop;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.StorageException;

/**
 * Decides when the Raft log is compacted, and how far.
 *
 * <p>The log is compacted after {@code snapshot-count} entries, or when its applied entries exceed
 * {@link #bytesMax}. A compaction keeps {@code snapshot-catchup-entries} for slow followers, but at
 * most half of that size. It keeps more for {@link CatchUps}.
 *
 * <p>Create it before the consensus thread starts, and then call it only on the apply thread.
 */
public final class LogCompactor {
    /** The limit beside a small store. */
    private static final long USUAL_BYTES = 32 << 20;

    /** The limit under the smallest quota. It leaves room for a request of the default maximum. */
    private static final long BYTES_MIN = 4 << 20;

    /** A defragmentation keeps at least this much for slow followers. */
    private static final long DEFRAGMENTED_BYTES_MIN = 256 << 10;

    /** Bytes to read or to defragment in one step. */
    private static final int STEP_BYTES = 1 << 20;

    /** Bounds the writes that the loss of the whole log costs after a crash. */
    private static final long SYNC_NANOS = 30_000_000_000L;

    private final NodeContext context;
    private final OrderedStore store;
    private final RaftLog log;
    private final GroupState state;
    private final Predicate<Runnable> consensus;
    private final LongSupplier quotaBytes;
    private final LogSizes sizes = new LogSizes();

    /** The applied index at the last compaction. */
    private long cutAtIndex;

    /** The bytes that the last compaction has kept beyond its target, for {@link CatchUps}. */
    private long heldBytes;

    private long syncedNanos;

    /**
     * Reads the applied entries of the log, to learn their size.
     *
     * @param consensus queues a task for the consensus thread, or returns false if it is busy
     */
    public LogCompactor(
            NodeContext context,
            OrderedStore store,
            RaftLog log,
            GroupState state,
            Predicate<Runnable> consensus,
            LongSupplier quotaBytes) {
        this.context = context;
        syncedNanos = context.now();
        this.store = store;
        this.log = log;
        this.state = state;
        this.consensus = consensus;
        this.quotaBytes = quotaBytes;
        cutAtIndex = store.applied().index();
        long last = Math.min(cutAtIndex, log.lastIndex());
        for (long next = log.firstIndex(); next <= last; ) {
            for (Entry entry : log.entries(next, last + 1, STEP_BYTES)) {
                onApplied(entry);
                next++;
            }
        }
    }

    /**
     * Returns the limit of the log's size. It grows with the store, as the cost of a snapshot does.
     * It stays within a quarter of the quota, because its files may be twice as large as its
     * entries.
     */
    static long bytesMax(long quotaBytes, long liveBytes) {
        return Math.max(BYTES_MIN, Math.min(quotaBytes / 4, Math.max(USUAL_BYTES, liveBytes / 2)));
    }

    private long bytesMax() {
        return bytesMax(quotaBytes.getAsLong(), store.usage().liveBytes());
    }

    void onApplied(Entry entry) {
        sizes.add(entry.index(), entry.data().length);
    }

    /** Called when a snapshot at this index has replaced the log. */
    void onInstalled(long index) {
        cutAtIndex = index;
        sizes.removeThrough(Long.MAX_VALUE);
    }

    /**
     * Syncs the store and compacts the log, if the log has too many entries or bytes. Otherwise
     * syncs the store every 30 s.
     */
    void compactIfDue(long appliedIndex) {
        long bytes = sizes.bytes() - (state.catchUpIndex() == CatchUps.NONE ? 0 : heldBytes);
        if (appliedIndex - cutAtIndex < context.options().snapshotCount()
                && (bytes <= BYTES_MIN || bytes <= bytesMax())) {
            if (context.now() - syncedNanos >= SYNC_NANOS) {
                sync();
            }
            return;
        }
        long started = context.now();
        sync();
        context.timings().snapshots().record(context.now() - started);
        cutAtIndex = appliedIndex;
        long durable = store.durableIndex();
        long index =
                Math.max(
                        durable - context.options().catchUpEntries(),
                        Math.min(durable, sizes.indexLeaving(bytesMax() / 2)));
        long held = holdForCatchUps(index);
        if (held > 0) {
            compact(held);
        }
        heldBytes = held < index ? Math.max(0, sizes.bytes() - bytesMax() / 2) : 0;
    }

    /** Lowers the index of a compaction, unless the entries cost more than another snapshot. */
    private long holdForCatchUps(long index) {
        long needed = state.catchUpIndex();
        long limit = Math.max(bytesMax(), store.usage().liveBytes());
        return needed < index && needed >= sizes.indexLeaving(limit) ? needed : index;
    }

    private void sync() {
        store.sync();
        syncedNanos = context.now();
    }

    /**
     * Compacts the log up to an index that is durable in the store. If the consensus thread is
     * busy, the next compaction covers these entries.
     */
    void compact(long index) {
        if (consensus.test(() -> log.compact(index))) {
            sizes.removeThrough(index);
        }
    }

    /**
     * Compacts the log to half of the store's live data, and releases its space in steps on the
     * consensus thread. For a follower that is further behind, a snapshot is about as cheap.
     *
     * @param done completes at the end, or fails with TOO_MANY_REQUESTS or a disk-full error
     * @throws StorageException.Full if the disk is full
     */
    void defragment(CompletableFuture<Void> done) {
        long kept = Math.max(DEFRAGMENTED_BYTES_MIN, store.usage().liveBytes() / 2);
        long wanted = holdForCatchUps(sizes.indexLeaving(kept));
        if (wanted > 0) {
            store.sync();
        }
        long index = Math.min(wanted, store.durableIndex());
        if (reclaimStep(index, done)) {
            sizes.removeThrough(index);
        }
    }

    private boolean reclaimStep(long index, CompletableFuture<Void> done) {
        Runnable step =
                () -> {
                    try {
                        log.compact(index);
                        if (log.reclaim(STEP_BYTES)) {
                            reclaimStep(0, done);
                        } else {
                            done.complete(null);
                        }
                    } catch (StorageException.Full e) {
                        done.completeExceptionally(e);
                    }
                };
        boolean queued = consensus.test(step);
        if (!queued) {
            done.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
        return queued;
    }
}
