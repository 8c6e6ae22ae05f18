package org.pdtoolkit.schedule.forecast;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Influence;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

/**
 * Estimates when a sequence of operators has finished. Each limit is a queue that the operators
 * pass in order, and the longest queue determines the time.
 *
 * <p>PD does not know how fast a store copies data, so that speed is an assumption. It is TiKV's
 * maximum, and an estimate that depends on it is a {@link #lowerBound}.
 */
final class Timeline {
    /** TiKV's default for {@code server.snap-io-max-bytes-per-sec}. */
    private static final int COPY_MIB_PER_SECOND = 100;

    /** The assumed time for a command and the heartbeat that reports its result. */
    private static final double STEP_SECONDS = 1;

    private static final double SECONDS_PER_MINUTE = 60;

    /** Stores that are this much slower than assumed must not double an estimate. */
    private static final double SLOWER = 4;

    /** The times in seconds until which a store is occupied. */
    private static final class Queues {
        private double add;
        private double remove;
        private double copy;

        /** The total time of the copies, without the waits in {@link #copy}. */
        private double copyWork;

        Queues delayTo(double second) {
            add = Math.max(add, second);
            remove = Math.max(remove, second);
            copy = Math.max(copy, second);
            return this;
        }
    }

    private final Cluster limits;
    private final Map<Long, Queues> stores = new HashMap<>();

    /** The time until which the slots of {@code replica-schedule-limit} are occupied. */
    private double slots;

    /** The end of the last wait for a store, before which no later operator starts. */
    private double waitedUntil;

    private String waitedFor = "";

    /** The seconds that the stores work on the change, if no store limit made them pause. */
    private double workSeconds;

    private double workSlots;
    private boolean copies;
    private double seconds;
    private Supplier<String> limitedBy = () -> "";

    /** Creates a timeline with the settings and store limits of a cluster. */
    Timeline(Cluster limits) {
        this.limits = limits;
    }

    /** Returns the stores among the candidates whose add-peer limit admits a peer first. */
    List<Long> firstAvailable(Collection<Long> candidates) {
        double first = Double.MAX_VALUE;
        for (long id : candidates) {
            first = Math.min(first, queues(id).add);
        }
        double start = Math.max(first, slots);
        return candidates.stream().filter(id -> queues(id).add <= start).toList();
    }

    /**
     * Appends {@code weight} equal operators.
     *
     * @param awaited whether the change has finished only when these operators have
     */
    void add(Operator operator, Influence influence, double weight, boolean awaited) {
        double duration = operator.steps().size() * STEP_SECONDS;
        for (StoreInfluence costs : influence.stores().values()) {
            duration += (double) costs.snapshotCost() / COPY_MIB_PER_SECOND;
        }
        long limit = limits.settings().count(Setting.REPLICA_SCHEDULE_LIMIT);
        // A limit of 0 is an obstacle; estimate the time for when it has been lifted.
        long parallel = limit > 0 ? limit : Settings.DEFAULTS.count(Setting.REPLICA_SCHEDULE_LIMIT);
        if (awaited) {
            String cause = slots < duration ? "" : "replica-schedule-limit (" + parallel + ")";
            extend(slots + duration, () -> cause);
        }
        workSeconds = awaited ? Math.max(workSeconds, workSlots + duration) : workSeconds;
        slots += weight * duration / parallel;
        workSlots += weight * duration / parallel;
        for (Map.Entry<Long, StoreInfluence> store : influence.stores().entrySet()) {
            long id = store.getKey();
            StoreInfluence costs = store.getValue();
            Queues queues = queues(id);
            if (awaited && costs.addCost() > 0) {
                extend(queues.add + duration, () -> limit(id, Change.ADD_PEER));
            }
            if (awaited && costs.removeCost() > 0) {
                extend(queues.remove + duration, () -> limit(id, Change.REMOVE_PEER));
            }
            if (awaited && costs.regionMib() > 0) {
                extend(queues.copy + duration, () -> copySpeed(id));
                workSeconds = Math.max(workSeconds, queues.copyWork + duration);
            }
            copies |= awaited && costs.regions() > 0;
            queues.add += weight * wait(id, Change.ADD_PEER, costs.addCost());
            queues.remove += weight * wait(id, Change.REMOVE_PEER, costs.removeCost());
            double copy = weight * Math.max(0, costs.regionMib()) / COPY_MIB_PER_SECOND;
            queues.copy += copy;
            queues.copyWork += copy;
        }
    }

    /** Returns the time at which the store's add-peer limit admits the next peer. */
    double admitsAt(long storeId) {
        return queues(storeId).add;
    }

    /** Delays all later operators until the given time. */
    void waitUntil(double second, String cause) {
        slots = Math.max(slots, second);
        stores.values().forEach(queues -> queues.delayTo(second));
        if (second > waitedUntil) {
            waitedUntil = second;
            waitedFor = cause;
        }
        extend(second, () -> cause);
    }

    private void extend(double end, Supplier<String> cause) {
        if (end > seconds) {
            seconds = end;
            limitedBy = cause;
        }
    }

    private double wait(long storeId, Change change, long cost) {
        double rate = limits.limits().rate(storeId, change);
        boolean limited =
                rate > 0 && !limits.settings().text(Setting.STORE_LIMIT_VERSION).equals("v2");
        return limited ? SECONDS_PER_MINUTE * cost / StoreLimits.REGION_COST / rate : 0;
    }

    private Queues queues(long storeId) {
        return stores.computeIfAbsent(storeId, id -> new Queues().delayTo(waitedUntil));
    }

    private String limit(long storeId, Change change) {
        return "the %s limit of store %s (%s per minute)"
                .formatted(
                        change == Change.ADD_PEER ? "add-peer" : "remove-peer",
                        Long.toUnsignedString(storeId),
                        Phrases.number(limits.limits().rate(storeId, change)));
    }

    private static String copySpeed(long storeId) {
        return "the copy speed of store %s (assumed to be %s MiB/s)"
                .formatted(Long.toUnsignedString(storeId), Integer.toString(COPY_MIB_PER_SECOND));
    }

    long seconds() {
        return (long) Math.ceil(seconds);
    }

    /** Names the limit that determines {@link #seconds}; empty if no operator has to wait. */
    String limitedBy() {
        return !waitedFor.isEmpty() && 2 * waitedUntil > seconds ? waitedFor : limitedBy.get();
    }

    /** Returns whether the speed of snapshots decides the time, rather than a limit or a wait. */
    boolean lowerBound() {
        return copies && SLOWER * workSeconds > 2 * seconds;
    }
}
