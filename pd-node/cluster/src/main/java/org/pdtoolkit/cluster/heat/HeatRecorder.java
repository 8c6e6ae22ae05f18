package org.pdtoolkit.cluster.heat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.heat.HeatSampler;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Samples the load by key range while this member is the PD leader: once a minute, or at {@code
 * hot-regions-write-interval} if that is shorter. The "regions" thread only lists the stores.
 */
public final class HeatRecorder {
    /** The interval at which {@link #tick} must be called, and the shortest sampling interval. */
    public static final long TICK_MILLIS = 1_000;

    private static final long INTERVAL_MILLIS_MAX = 60_000;

    /** How late a sample may be and still stand for all the time since the previous one. */
    private static final long LATE_MILLIS = 15_000;

    private static final Logger LOG = LogManager.getLogger(HeatRecorder.class);

    private record Snapshot(RegionReader regions, Map<Long, StoreStats> stores) {}

    private final PdScheduling cluster;
    private final HeatHistory history;
    private final LongSupplier unixMillis;
    private final Executor background;

    /** The work of the last tick. Accessed only by the thread that calls {@link #tick}. */
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    /** Null while this member is not the PD leader. Accessed by one background task at a time. */
    private HeatSampler sampler;

    /** The start of the period that the next sample covers. */
    private long since;

    /** Creates the recorder; {@code background} scans the regions and may block on the disk. */
    public HeatRecorder(
            PdScheduling cluster, History history, LongSupplier unixMillis, Executor background) {
        this.cluster = cluster;
        this.history = new HeatHistory(history);
        this.unixMillis = unixMillis;
        this.background = background;
    }

    /** Starts the work that is due, unless earlier work is still running. Never blocks. */
    public void tick() {
        if (running.isDone()) {
            running =
                    cluster.query(this::snapshot)
                            .handleAsync(this::work, background)
                            .exceptionally(HeatRecorder::logFailure);
        }
    }

    private Snapshot snapshot(Scheduling state) {
        return new Snapshot(
                cluster.regions(),
                HeatSampler.connected(state.cluster().stores().all(), state.cluster().now()));
    }

    private Void work(Snapshot snapshot, Throwable failure) {
        long now = unixMillis.getAsLong();
        if (failure == null) {
            sample(snapshot, now);
        } else {
            sampler = null;
            if (!(KvException.unwrapped(failure) instanceof PlacementException)) {
                logFailure(failure);
            }
        }
        history.merge(now);
        return null;
    }

    private void sample(Snapshot snapshot, long now) {
        if (sampler == null || now < since) {
            sampler = new HeatSampler();
            since = now;
        }
        long configured =
                ConfigDocument.of(cluster.records()).get(ScheduleRows.HOT_REGIONS_WRITE_INTERVAL);
        long interval = Math.max(TICK_MILLIS, Math.min(INTERVAL_MILLIS_MAX, configured));
        // End at a multiple of the interval, so that a sample falls into one column of a map.
        long until = now / interval * interval;
        if (until > since) {
            long from = until - since > interval + LATE_MILLIS ? until - interval : since;
            since = until;
            history.append(sampler.sample(snapshot.regions, snapshot.stores, from, until));
        }
    }

    private static Void logFailure(Throwable failure) {
        // The executor rejects work when it is busy or closed. The next tick tries again.
        if (!(KvException.unwrapped(failure) instanceof RejectedExecutionException)) {
            LOG.warn("cannot record the load for the heat map", failure);
        }
        return null;
    }
}
