package org.pdtoolkit.member.loop;

import java.util.concurrent.atomic.AtomicBoolean;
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
import org.pdtoolkit.member.disk.DiskFullBackoff;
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
                    + " PD_NODE_HEAP=...";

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

    /** See {@link #gainBytesMin}. */
    private static final double GAIN_SHARE = 0.01;

    private final long memberId;
    private final OrderedStore store;
    private final KvMachine machine;
    private final KvService kv;
    private final Defragmenter defragmenter;
    private final StoreMemory memory;
    private final long quotaBytes;
    private final long heapBytes;

    /** Whether a proposal to raise or clear the alarm is in flight. */
    private final AtomicBoolean changing = new AtomicBoolean();

    public StoreQuota(
            long memberId,
            StoreBounds bounds,
            OrderedStore store,
            KvMachine machine,
            KvService kv,
            NodeMaintenance maintenance,
            DiskFullBackoff backoff) {
        this.memberId = memberId;
        this.store = store;
        this.machine = machine;
        this.kv = kv;
        defragmenter = new Defragmenter(maintenance::reclaimCompacted, backoff);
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

    /** Returns the setting that provides enough heap for a store of the given size. */
    private String heapFor(StoreBounds bounds, long diskBytes) {
        long mib = (bounds.wholeHeapBytes(memory.heapBytes(diskBytes)) >> 20) + 1;
        return "PD_NODE_HEAP=" + mib + "MiB";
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
        double share = usedShare();
        Alarm alarm = alarm();
        return alarm != null && alarm.automatic() ? Math.max(1, share) : share;
    }

    private double usedShare() {
        return Math.max(
                (double) store.usage().liveBytes() / quotaBytes,
                (double) memory.usedBytes() / heapBytes);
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

    /** Raises or clears the alarm according to the current usage. Call on the timer thread. */
    public void check() {
        if (isAbove(100, 0)) {
            raise();
        } else if (!isAbove(CLEAR_PERCENT, 0)) {
            clear();
        }
        if (alarm() != null) {
            defragmenter.poll(machine.historySize().freedBytes(), gainBytesMin());
        }
    }

    /** Returns whether the history is large enough for a compaction to help a full store. */
    public boolean hasCompactableHistory() {
        return machine.historySize().compactableBytes() >= gainBytesMin();
    }

    /**
     * Returns the least gain for which a full store is compacted or defragmented: 1% of its limit,
     * or down to 0.1% if less would clear the alarm. PD's timestamp record adds a little history
     * every few seconds, so there is always something to gain.
     */
    private long gainBytesMin() {
        double excess = usedShare() - CLEAR_PERCENT / 100.0;
        double share = excess < 0 ? GAIN_SHARE : Math.max(GAIN_SHARE / 10, excess);
        return (long) (Math.min(share, GAIN_SHARE) * Math.min(quotaBytes, heapBytes));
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
