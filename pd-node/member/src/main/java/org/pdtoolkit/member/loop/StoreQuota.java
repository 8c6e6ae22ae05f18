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
 * Keeps the store of this member below its quota, and below what the heap holds: refuses requests
 * that would fill it, raises the NOSPACE alarm through the log, and takes it back once there is
 * space again. An alarm set by hand is left alone.
 *
 * <p>What counts is live data: what a compaction leaves behind is the backend's to clean up, and
 * within bounds of the live data.
 *
 * <p>Thread: any.
 */
public final class StoreQuota {
    private static final Logger LOG = LogManager.getLogger(StoreQuota.class);
    private static final String LARGER_HEAP =
            "delete and compact, or restart with a larger heap: PD_NODE_JAVA_OPTS='-Xmx...'";

    /** A default quota below this is worth a word at the start. */
    private static final long SMALL_STORE_BYTES = 16L << 20;

    /** Below this part of the quota the alarm ends: well below, so that it does not flap. */
    private static final int CLEAR_PERCENT = 90;

    /** Percentage of the quota up to which PD may still update existing records. */
    private static final int RESERVE_PERCENT = 125;

    /** Largest growth of existing records that still counts as an update. */
    private static final long UPDATE_GROWTH_BYTES_MAX = 1_024;

    private final long memberId;
    private final OrderedStore store;
    private final KvMachine machine;
    private final KvService kv;
    private final NodeMaintenance maintenance;
    private final StoreMemory memory;
    private final long quotaBytes;
    private final long heapBytes;

    /** Compaction after which the store was last made smaller. */
    private final AtomicLong reclaimed = new AtomicLong();

    /** Whether a change of the alarm is on its way through the log. */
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
                    "the heap may be full before the quota is reached: quota-backend-bytes={}"
                            + " heap-holds={}; lower the quota to that, or set {}",
                    quotaBytes,
                    fitting,
                    heapFor(bounds, quotaBytes));
        } else if (!bounds.chosen() && quotaBytes < SMALL_STORE_BYTES) {
            LOG.warn(
                    "the heap is small: writes are refused when the store has {} bytes; for {} set"
                            + " {}",
                    quotaBytes,
                    SMALL_STORE_BYTES,
                    heapFor(bounds, SMALL_STORE_BYTES));
        }
    }

    /** The setting with which a store of that size fits. */
    private String heapFor(StoreBounds bounds, long diskBytes) {
        long mib = (bounds.wholeHeapBytes(memory.heapBytes(diskBytes)) >> 20) + 1;
        return "PD_NODE_JAVA_OPTS='-Xmx" + mib + "m -XX:+UseG1GC'";
    }

    /** Size on disk at which writes are refused, if the heap is not full before. */
    public long quotaBytes() {
        return quotaBytes;
    }

    /**
     * Refuses what does not fit.
     *
     * @param cost bytes; nothing is refused that takes none
     * @throws KvException NO_SPACE
     */
    void require(long cost) {
        if (cost > 0 && isAbove(100, cost)) {
            raise();
            throw new KvException(KvError.NO_SPACE);
        }
    }

    /**
     * Rejects a write of PD that does not fit. Store states, safe points and settings must remain
     * changeable while the store is full, so updates of existing keys may use a reserve. The
     * reserve is bounded because every update adds a revision to the history.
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

    /** Returns whether the cost does not fit here, or any member has the NOSPACE alarm. */
    boolean isFull(long cost) {
        if (isAbove(100, cost)) {
            raise();
            return true;
        }
        return machine.alarms().stream().anyMatch(set -> set.type() == Alarm.Type.NOSPACE);
    }

    /** Looks at what the applied entries have made of the store. To be called now and then. */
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
     * Backends take their time to notice what a compaction has set free, and none has any when
     * writes are refused.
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
                                    LOG.warn("the store is not made smaller yet: {}", failure);
                                    reclaimed.set(before);
                                }
                            });
        }
    }

    /** Whether {@code more} bytes would take the store to that part of one of its bounds. */
    private boolean isAbove(int percent, long more) {
        return store.usage().liveBytes() + more >= quotaBytes / 100 * percent
                || memory.usedBytes() + more >= heapBytes / 100 * percent;
    }

    private void raise() {
        if (alarm() == null && changing.compareAndSet(false, true)) {
            LOG.warn("the store is full: alarm=NOSPACE {}; {}", figures(), LARGER_HEAP);
            propose(new Command.AlarmSet(new Alarm(memberId, Alarm.Type.NOSPACE, true)));
        }
    }

    private void clear() {
        Alarm alarm = alarm();
        if (alarm != null && alarm.automatic() && changing.compareAndSet(false, true)) {
            LOG.info("the store has space again: alarm=NOSPACE {}", figures());
            propose(new Command.AlarmClear(memberId, Alarm.Type.NOSPACE, true));
        }
    }

    private String figures() {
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
