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
 * <p>PD does not know how fast a store copies data, so that speed is an assumption.
 */
final class Timeline {
    /** TiKV's default for {@code server.snap-io-max-bytes-per-sec}. */
    private static final int COPY_MIB_PER_SECOND = 100;

    /** The assumed time for a command and the heartbeat that reports its result. */
    private static final double STEP_SECONDS = 1;

    private static final double SECONDS_PER_MINUTE = 60;

    /** The times in seconds until which a store is occupied. */
    private static final class Queues {
        private double add;
        private double remove;
        private double copy;
    }

    private final Cluster limits;
    private final Map<Long, Queues> stores = new HashMap<>();

    /** The time until which the slots of {@code replica-schedule-limit} are occupied. */
    private double slots;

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
        slots += weight * duration / parallel;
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
            }
            queues.add += weight * wait(id, Change.ADD_PEER, costs.addCost());
            queues.remove += weight * wait(id, Change.REMOVE_PEER, costs.removeCost());
            queues.copy += weight * Math.max(0, costs.regionMib()) / COPY_MIB_PER_SECOND;
        }
    }

    /** Delays all later operators until the given time. */
    void waitUntil(double second, String cause) {
        slots = Math.max(slots, second);
        for (Queues queues : stores.values()) {
            queues.add = Math.max(queues.add, second);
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
        return stores.computeIfAbsent(storeId, id -> new Queues());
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
        return limitedBy.get();
    }
}
