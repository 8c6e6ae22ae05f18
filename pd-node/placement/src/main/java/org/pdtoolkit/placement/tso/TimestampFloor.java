package org.pdtoolkit.placement.tso;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.StoredLimits;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Finds the time below which a new PD leader must not start the global timestamps. That is normally
 * the persisted upper bound. If someone has lowered or deleted the bound, other stored timestamps
 * show how far the cluster has come.
 *
 * <p>Clients store those timestamps, and can store wrong ones. While a bound exists, they therefore
 * move the floor by at most {@code max-gap-reset-ts}. That limit is measured from the clock and not
 * from the bound, so that repeated elections do not add up.
 *
 * <p>Use only on the "cluster" thread. Reads only the local store.
 */
public final class TimestampFloor {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * Added to a stored timestamp that the bound does not cover. With TiDB's defaults, a safe point
     * is up to 20 minutes older than the timestamps in use.
     */
    private static final long MARGIN_NANOS = 3_600_000 * NANOS_PER_MILLI;

    /**
     * The save intervals by which the floor stays below the limit. Each of several elections in
     * quick succession adds a little.
     */
    private static final long HEADROOM_INTERVALS = 20;

    private static final Pattern KEYSPACE_SAFE_POINT = Pattern.compile("\"safe_point\":\\s*(\\d+)");

    private final StoreSnapshot store;
    private final KeyPath keys;
    private final TimeSource time;
    private final ClusterTime clusterTime;
    private final long saveIntervalNanos;
    private final ToLongFunction<Bytes> maxGapMillisOf;
    private final EventSink events;

    public TimestampFloor(
            StoreSnapshot store,
            KeyPath keys,
            TimeSource time,
            ClusterTime clusterTime,
            PlacementConfig config,
            EventSink events) {
        this.store = store;
        this.keys = keys;
        this.time = time;
        this.clusterTime = clusterTime;
        this.saveIntervalNanos = config.tsoSaveIntervalMillis() * NANOS_PER_MILLI;
        this.maxGapMillisOf = config.maxResetGapMillisOf();
        this.events = events;
    }

    /**
     * Returns the floor in Unix nanoseconds.
     *
     * @param savedNanos the persisted upper bound, or 0 if there is none
     */
    public long nanos(long savedNanos) {
        long wall = SlewedClock.wallNanos(time.wallMillis());
        boolean lost = savedNanos == 0 && store.get(keys.cluster()) != null;
        long floor = lost ? withoutBound(wall) : withBound(savedNanos, wall);
        if (floor > savedNanos) {
            events.accept(new PlacementEvent.BoundReplaced(lost, (floor - wall) / NANOS_PER_MILLI));
        }
        return floor;
    }

    /** Returns how far the clock is past the persisted upper bound, or 0 if there is none. */
    public long downtimeMillis() {
        KeyValue saved = store.get(keys.timestamp());
        if (saved == null || saved.value().size() != Long.BYTES || saved.value().toLong() <= 0) {
            return 0;
        }
        long wall = SlewedClock.wallNanos(time.wallMillis());
        return Math.max(0, Math.min(wall, clusterNanos(wall)) - saved.value().toLong())
                / NANOS_PER_MILLI;
    }

    private long withoutBound(long wall) {
        long floor = estimateLostBound(wall);
        long stored = Math.max(Collections.max(clusterWideNanos().values()), keyspaceNanos());
        return stored > floor ? stored + MARGIN_NANOS : floor;
    }

    private long withBound(long savedNanos, long wall) {
        long floor = savedNanos;
        for (Map.Entry<Bytes, Long> entry : clusterWideNanos().entrySet()) {
            long stored = entry.getValue();
            if (stored <= Math.max(savedNanos, wall)) {
                continue;
            }
            long cluster = clusterNanos(wall);
            long ceiling = ceilingNanos(Math.min(wall, cluster));
            if (stored <= ceiling) {
                floor = Math.max(floor, Math.min(stored + MARGIN_NANOS, ceiling));
            } else if (stored <= cluster && cluster - savedNanos > MARGIN_NANOS) {
                // This member saw the timestamps get that far, so the bound has been lowered.
                floor = Math.max(floor, cluster + saveIntervalNanos);
            } else {
                events.accept(
                        new PlacementEvent.StoredTimestampIgnored(
                                entry.getKey().toUtf8(), (stored - wall) / NANOS_PER_MILLI));
            }
        }
        return floor;
    }

    /** Returns the highest floor that a client's value may cause. */
    private long ceilingNanos(long clock) {
        KeyValue config = store.get(keys.of(KeyPath.CONFIG));
        long gapMillis = maxGapMillisOf.applyAsLong(config == null ? null : config.value());
        long clockMillis = clock / NANOS_PER_MILLI;
        long gapMax = SlewedClock.WALL_MILLIS_MAX - clockMillis;
        return (clockMillis + Math.max(0, Math.min(gapMillis, gapMax))) * NANOS_PER_MILLI
                - HEADROOM_INTERVALS * saveIntervalNanos;
    }

    private long clusterNanos(long wall) {
        return clusterTime.known() ? clusterTime.estimateNanos(time.monotonicNanos()) : wall;
    }

    /** The last leader saved a bound at most one interval ahead of its clock. */
    private long estimateLostBound(long wall) {
        long clock = clusterNanos(wall);
        List<KeyValue> local = new ArrayList<>();
        store.forEach(KeyRange.prefix(keys.allocator("")), local::add);
        long localMillis = StoredLimits.of(keys, local, 0).timestampMillis();
        return Math.max(Math.max(wall, clock) + saveIntervalNanos, toNanos(localMillis));
    }

    private Map<Bytes, Long> clusterWideNanos() {
        Map<Bytes, Long> byKey = new TreeMap<>();
        byKey.put(KeyPath.TXN_SAFE_POINT, parse(store.get(KeyPath.TXN_SAFE_POINT), 10));
        for (String path :
                List.of(
                        KeyPath.GC_SAFE_POINT,
                        KeyPath.MIN_RESOLVED_TS,
                        KeyPath.EXTERNAL_TIMESTAMP)) {
            byKey.put(keys.of(path), parse(store.get(keys.of(path)), 16));
        }
        return byKey;
    }

    /** Counts only without a bound, so that one tenant cannot move the timestamps of all. */
    private long keyspaceNanos() {
        LongSummaryStatistics nanos = new LongSummaryStatistics();
        store.forEach(
                KeyRange.prefix(keys.of(KeyPath.KEYSPACE_GC_SAFE_POINTS)),
                pair -> {
                    Matcher field = KEYSPACE_SAFE_POINT.matcher(pair.value().toUtf8());
                    nanos.accept(field.find() ? parse(field.group(1), 10) : 0);
                });
        return Math.max(0, nanos.getMax());
    }

    private static long parse(KeyValue pair, int radix) {
        return pair == null ? 0 : parse(pair.value().toUtf8(), radix);
    }

    /** Returns 0 for a malformed value, which its owner reports. */
    private static long parse(String timestamp, int radix) {
        try {
            return toNanos(Timestamps.physicalMillis(Long.parseUnsignedLong(timestamp, radix)));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns 0 beyond the supported range, where clients put values that mean "no limit". */
    private static long toNanos(long millis) {
        return millis > SlewedClock.WALL_MILLIS_MAX - 2 * MARGIN_NANOS / NANOS_PER_MILLI
                ? 0
                : millis * NANOS_PER_MILLI;
    }
}
