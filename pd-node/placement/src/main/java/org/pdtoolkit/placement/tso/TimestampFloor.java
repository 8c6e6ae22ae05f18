package org.pdtoolkit.placement.tso;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.StoredLimits;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Finds the time below which a new PD leader must not start the global timestamps. That is normally
 * the persisted upper bound. If someone has lowered or deleted the bound, other stored timestamps
 * show how far the cluster has come.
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

    private static final Pattern KEYSPACE_SAFE_POINT = Pattern.compile("\"safe_point\":\\s*(\\d+)");

    private final StoreSnapshot store;
    private final KeyPath keys;
    private final TimeSource time;
    private final ClusterTime clusterTime;
    private final long saveIntervalNanos;
    private final EventSink events;

    public TimestampFloor(
            StoreSnapshot store,
            KeyPath keys,
            TimeSource time,
            ClusterTime clusterTime,
            long saveIntervalNanos,
            EventSink events) {
        this.store = store;
        this.keys = keys;
        this.time = time;
        this.clusterTime = clusterTime;
        this.saveIntervalNanos = saveIntervalNanos;
        this.events = events;
    }

    /**
     * Returns the floor in Unix nanoseconds.
     *
     * @param savedNanos the persisted upper bound, or 0 if there is none
     */
    public long nanos(long savedNanos) {
        boolean lost = savedNanos == 0 && store.get(keys.cluster()) != null;
        long wall = SlewedClock.wallNanos(time.wallMillis());
        long floor = lost ? estimateLostBound(wall) : savedNanos;
        long stored = Math.max(clusterWideNanos(), lost ? keyspaceNanos() : 0);
        boolean overtaken = stored > Math.max(floor, wall);
        if (overtaken) {
            floor = stored + MARGIN_NANOS;
        }
        if (lost || overtaken) {
            events.accept(new PlacementEvent.BoundReplaced(lost, (floor - wall) / NANOS_PER_MILLI));
        }
        return floor;
    }

    /** The last leader saved a bound at most one interval ahead of its clock. */
    private long estimateLostBound(long wall) {
        long clock = clusterTime.known() ? clusterTime.estimateNanos(time.monotonicNanos()) : wall;
        List<KeyValue> local = new ArrayList<>();
        store.forEach(KeyRange.prefix(keys.allocator("")), local::add);
        long localMillis = StoredLimits.of(keys, local, 0).timestampMillis();
        return Math.max(Math.max(wall, clock) + saveIntervalNanos, toNanos(localMillis));
    }

    private long clusterWideNanos() {
        long highest = parse(store.get(KeyPath.TXN_SAFE_POINT), 10);
        for (String path :
                List.of(
                        KeyPath.GC_SAFE_POINT,
                        KeyPath.MIN_RESOLVED_TS,
                        KeyPath.EXTERNAL_TIMESTAMP)) {
            highest = Math.max(highest, parse(store.get(keys.of(path)), 16));
        }
        return highest;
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
