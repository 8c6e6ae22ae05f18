package org.pdtoolkit.schedule.store;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;

/**
 * Limits the rate at which operators put load on each store.
 *
 * <p>With {@code store-limit-version} v1, the number of peers added and removed per minute is
 * limited. With v2, only the size of outgoing snapshots is limited.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class StoreLimits {
    /** The store limit tokens that adding or removing a peer of a normal-sized region consumes. */
    public static final long REGION_COST = 1_000;

    /**
     * The store limit tokens consumed for a peer of a region of at most {@link #SMALL_REGION_MIB}.
     */
    public static final long SMALL_REGION_COST = 200;

    public static final long SMALL_REGION_MIB = 20;

    /** Snapshot durations below this are too short to indicate the store's speed. */
    private static final long SNAPSHOT_SECONDS_MIN = 5;

    /** The type of work that an operator causes on a store. */
    public enum Change {
        ADD_PEER,
        REMOVE_PEER,
        SEND_SNAPSHOT
    }

    private static final class OneStore {
        private final Map<Change, Double> perMinute = new EnumMap<>(Change.class);
        private final Map<Change, TokenBucket> buckets = new EnumMap<>(Change.class);
        private final SnapshotWindows windows = new SnapshotWindows();
    }

    private final Map<Long, OneStore> stores = new HashMap<>();
    private final Supplier<Settings> settings;
    private final LongSupplier now;

    /**
     * Creates the limits with default rates.
     *
     * @param now supplies monotonic milliseconds
     */
    public StoreLimits(Supplier<Settings> settings, LongSupplier now) {
        this.settings = settings;
        this.now = now;
    }

    /**
     * Sets the number of peers that may be added or removed per minute, effective immediately.
     *
     * @param perMinute 0 for no limit
     */
    public void rate(long storeId, Change change, double perMinute) {
        store(storeId).perMinute.put(change, perMinute);
    }

    /** Returns the store's configured rate, or the default rate if it has none. */
    public double rate(long storeId, Change change) {
        OneStore store = stores.get(storeId);
        Double own = store == null ? null : store.perMinute.get(change);
        if (own != null) {
            return own;
        }
        return switch (change) {
            case ADD_PEER -> settings.get().ratio(Setting.DEFAULT_ADD_PEER_LIMIT);
            case REMOVE_PEER -> settings.get().ratio(Setting.DEFAULT_REMOVE_PEER_LIMIT);
            case SEND_SNAPSHOT -> 0;
        };
    }

    /** Discards the limits and usage of a deleted store. */
    public void forget(long storeId) {
        stores.remove(storeId);
    }

    /**
     * Returns whether the store's limit currently allows the change.
     *
     * @param cost {@link #REGION_COST}, {@link #SMALL_REGION_COST} or 0 for a peer; the size in MiB
     *     for a snapshot
     */
    public boolean allows(long storeId, Change change, long cost, Priority priority) {
        if (bySnapshots()) {
            return change != Change.SEND_SNAPSHOT || store(storeId).windows.allows(priority);
        }
        return change == Change.SEND_SNAPSHOT || bucket(storeId, change).has(cost, now.getAsLong());
    }

    /** Charges the store's limit for a peer addition, peer removal or snapshot that is starting. */
    public void take(long storeId, Change change, long cost, Priority priority) {
        if (bySnapshots()) {
            if (change == Change.SEND_SNAPSHOT) {
                store(storeId).windows.take(cost, priority);
            }
        } else if (change != Change.SEND_SNAPSHOT) {
            bucket(storeId, change).take(cost, now.getAsLong());
        }
    }

    /**
     * Releases the capacity that a snapshot took from the store limit, once the snapshot has ended,
     * successfully or not. Does nothing for peer additions and removals.
     */
    public void release(long storeId, Change change, long cost) {
        if (change == Change.SEND_SNAPSHOT) {
            store(storeId).windows.release(cost);
        }
    }

    /**
     * Records a snapshot's duration, as reported in the sender's heartbeat.
     *
     * @param workSeconds the time spent generating and sending the snapshot
     * @param totalSeconds the same, plus the time it was queued
     */
    public void snapshotSent(long storeId, long workSeconds, long totalSeconds) {
        double error = 2.0 * Math.max(SNAPSHOT_SECONDS_MIN, workSeconds) - totalSeconds;
        store(storeId).windows.feedback(error);
    }

    SnapshotWindows windows(long storeId) {
        return store(storeId).windows;
    }

    private boolean bySnapshots() {
        return settings.get().text(Setting.STORE_LIMIT_VERSION).equals("v2");
    }

    private OneStore store(long storeId) {
        return stores.computeIfAbsent(storeId, id -> new OneStore());
    }

    /**
     * Returns the store's token bucket for adding or removing peers. After a rate change the bucket
     * starts full, so that the old rate cannot keep blocking the store.
     */
    private TokenBucket bucket(long storeId, Change change) {
        double perMinute = rate(storeId, change);
        return store(storeId)
                .buckets
                .compute(
                        change,
                        (key, old) ->
                                old != null && old.perMinute() == perMinute
                                        ? old
                                        : new TokenBucket(perMinute, now.getAsLong()));
    }
}
