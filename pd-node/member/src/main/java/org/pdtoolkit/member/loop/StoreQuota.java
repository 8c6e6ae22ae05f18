package org.pdtoolkit.member.loop;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.auth.AlarmTable;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.txn.OpCost;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.storage.OrderedStore;

/**
 * Keeps this member's store within its disk quota and its heap limit. Rejects requests that would
 * exceed either, raises the NOSPACE alarm through the log, and clears the alarm when there is space
 * again. A manually set alarm is never cleared automatically.
 *
 * <p>Only live data counts. The backend reclaims compacted data and keeps its size bounded relative
 * to the live data.
 *
 * <p>Thread-safe.
 */
public final class StoreQuota {
    private static final Logger LOG = LogManager.getLogger(StoreQuota.class);
    private static final String LARGER_HEAP =
            "delete keys and compact the history, or restart with a larger heap:"
                    + " PD_NODE_JAVA_OPTS='-Xmx...'";

    /** A warning is logged at startup if a small heap lowers the default quota below this size. */
    private static final long SMALL_STORE_BYTES = 16L << 20;

    /** The alarm is cleared below this percentage of the quota. The margin prevents flapping. */
    private static final int CLEAR_PERCENT = 90;

    /**
     * The limit for PD's own updates of existing records, as a percentage of the quota. It is above
     * 100 so that PD keeps working when the store is full.
     */
    private static final int RESERVE_PERCENT = 125;

    /**
     * The most bytes by which one of PD's own writes may grow existing records and still be
     * accepted when the store is full.
     */
    private static final long UPDATE_GROWTH_BYTES_MAX = 1_024;

    private final long memberId;
    private final OrderedStore store;
    private final KvMachine machine;
    private final KvService kv;
    private final NodeMaintenance maintenance;
    private final StoreMemory memory;
    private final long quotaBytes;
    private final long heapBytes;

    /** The compact revision at the time of the last defragmentation. */
    private final AtomicLong reclaimed = new AtomicLong();

    /** Whether a proposal to raise or clear the alarm is in flight. */
    private final AtomicBoolean changing = new AtomicBoolean();

    public StoreQuota(
            long memberId,
            StoreBounds bounds,
            OrderedStore store,
            KvMachine machine,
            KvService kv,
            NodeMaintenance maintenance) {
        this.memberId = memberId;
        this.store = store;
        this.machine = machine;
        this.kv = kv;
        this.maintenance = maintenance;
        memory = new StoreMemory(store, machine);
        heapBytes = bounds.heapBytes();
        long fitting = memory.diskBytes(heapBytes);
        quotaBytes = bounds.chosen() ? bounds.quotaBytes() : Math.min(bounds.quotaBytes(), fitting);
        if (quotaBytes > fitting) {
            LOG.warn(
                    "the heap may be full before the quota is reached:"
                            + " quota-backend-bytes={} heap-holds={}; lower quota-backend-bytes to"
                            + " the heap-holds value, or set {}",
                    quotaBytes,
                    fitting,
                    heapFor(bounds, quotaBytes));
        } else if (!bounds.chosen() && quotaBytes < SMALL_STORE_BYTES) {
            LOG.warn(
                    "the heap is small: writes are refused once the store reaches {}"
                            + " bytes; to allow {} bytes, set {}",
                    quotaBytes,
                    SMALL_STORE_BYTES,
                    heapFor(bounds, SMALL_STORE_BYTES));
        }
    }

    /** Returns the JVM options that provide enough heap for a store of the given size. */
    private String heapFor(StoreBounds bounds, long diskBytes) {
        long mib = (bounds.wholeHeapBytes(memory.heapBytes(diskBytes)) >> 20) + 1;
        return "PD_NODE_JAVA_OPTS='-Xmx" + mib + "m -XX:+UseG1GC'";
    }

    /**
     * Returns the size on disk at which writes are rejected. The heap limit may be reached first.
     */
    public long quotaBytes() {
        return quotaBytes;
    }

    /**
     * Returns the used share of the quota or the heap limit; at least 1 during an automatic alarm.
     */
    public double usage() {
        double share =
                Math.max(
                        (double) store.usage().liveBytes() / quotaBytes,
                        (double) memory.usedBytes() / heapBytes);
        Alarm alarm = alarm();
        return alarm != null && alarm.automatic() ? Math.max(1, share) : share;
    }

    /**
     * Rejects a request that would exceed the quota.
     *
     * @param cost size in bytes; a cost of 0 is always accepted
     * @throws KvException NO_SPACE
     */
    void require(long cost) {
        if (cost > 0 && isAbove(100, cost)) {
            raise();
            throw new KvException(KvError.NO_SPACE);
        }
    }

    /**
     * Rejects one of PD's own writes if the store is full. TiKV store states, safe points and
     * settings must remain changeable even then, so updates of existing keys may exceed the quota
     * by a reserve. The reserve is bounded because every update adds a revision to the history.
     *
     * @throws KvException NO_SPACE
     */
    void requireForPd(Op write) {
        long cost = OpCost.of(write);
        if (cost == 0 || !isFull(cost)) {
            return;
        }
        WriteFootprint footprint = new WriteFootprint(write, machine);
        boolean cleanup = cost <= footprint.deletedBytes();
        boolean update =
                cost - footprint.replacedBytes() <= UPDATE_GROWTH_BYTES_MAX
                        && !isAbove(RESERVE_PERCENT, cost);
        if (footprint.createsKey() || !(cleanup || update)) {
            throw new KvException(KvError.NO_SPACE);
        }
    }

    /**
     * Returns whether writing {@code cost} bytes would exceed this member's limits, or any member
     * has raised the NOSPACE alarm.
     */
    boolean isFull(long cost) {
        if (isAbove(100, cost)) {
            raise();
            return true;
        }
        return machine.alarms().stream().anyMatch(set -> set.type() == Alarm.Type.NOSPACE);
    }

    /** Raises or clears the alarm according to the current usage. Call periodically. */
    public void check() {
        if (isAbove(100, 0)) {
            raise();
        } else if (!isAbove(CLEAR_PERCENT, 0)) {
            clear();
        }
        if (alarm() != null) {
            reclaim();
        }
    }

    /**
     * Defragments the store once after each compaction. Backends normally reclaim space as writes
     * arrive, so without this step a full store that rejects writes would never shrink.
     */
    private void reclaim() {
        long before = reclaimed.get();
        long compacted = machine.compactRevision();
        if (compacted > before && reclaimed.compareAndSet(before, compacted)) {
            maintenance
                    .reclaimCompacted()
                    .whenComplete(
                            (done, failure) -> {
                                if (failure != null) {
                                    LOG.warn(
                                            "defragmentation failed and will be retried: {}",
                                            failure);
                                    reclaimed.set(before);
                                }
                            });
        }
    }

    /**
     * Returns whether {@code more} bytes would reach this percentage of the quota or the heap
     * limit.
     */
    private boolean isAbove(int percent, long more) {
        return store.usage().liveBytes() + more >= quotaBytes / 100 * percent
                || memory.usedBytes() + more >= heapBytes / 100 * percent;
    }

    private void raise() {
        if (alarm() == null && changing.compareAndSet(false, true)) {
            LOG.warn("the store is full: alarm=NOSPACE {}; {}", describeUsage(), LARGER_HEAP);
            propose(new Command.AlarmSet(new Alarm(memberId, Alarm.Type.NOSPACE, true)));
        }
    }

    private void clear() {
        Alarm alarm = alarm();
        if (alarm != null && alarm.automatic() && changing.compareAndSet(false, true)) {
            LOG.info(
                    "the store has space again, clearing the alarm: alarm=NOSPACE {}",
                    describeUsage());
            propose(new Command.AlarmClear(memberId, Alarm.Type.NOSPACE, true));
        }
    }

    private String describeUsage() {
        return "used="
                + store.usage().liveBytes()
                + " quota="
                + quotaBytes
                + " heap-used="
                + memory.usedBytes()
                + " heap-quota="
                + heapBytes;
    }

    private Alarm alarm() {
        return AlarmTable.find(machine.alarms(), memberId, Alarm.Type.NOSPACE);
    }

    private void propose(Command command) {
        kv.propose(Envelope.Kind.KV, command.encode())
                .whenComplete((outcome, failure) -> changing.set(false));
    }
}
