package org.pdtoolkit.pdapi.metrics;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.gc.Barrier;
import org.pdtoolkit.cluster.gc.BarrierIds;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.GcState;
import org.pdtoolkit.cluster.gc.GcTime;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;

/** The {@code pd_gc_*} metrics, which the PD leader reads from the stored state for each scrape. */
public final class GcMetrics {
    /** The most keyspaces in one scrape. Those with the greatest lag are kept. */
    private static final int KEYSPACES_MAX = 100;

    private static final String SAFE_POINT = "pd_gc_gc_safepoint";
    private static final String LAG = "pd_gc_lag_seconds";
    private static final long WAIT_MILLIS = 500;
    private static final int TSO_LOGICAL_BITS = 18;

    private final SafePoints safePoints;
    private final BooleanSupplier leading;
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
    private volatile MetricSamples samples = MetricSamples.NONE;

    private record Lag(String keyspace, String holder, long millis) {}

    private GcMetrics(SafePoints safePoints, BooleanSupplier leading) {
        this.safePoints = safePoints;
        this.leading = leading;
    }

    /**
     * Registers the metrics.
     *
     * @param leading returns whether this member is the PD leader
     */
    public static void register(
            MetricRegistry metrics, SafePoints safePoints, BooleanSupplier leading) {
        GcMetrics own = new GcMetrics(safePoints, leading);
        metrics.beforeScrape(own::sample);
        metrics.gauges(
                        SAFE_POINT,
                        "GC safe point of unified GC, as a TSO timestamp.",
                        () -> own.samples)
                .gauges(
                        LAG,
                        "Age of the GC safe point of unified GC and of the 100 oldest"
                                + " keyspaces. The"
                                + " holder is the barrier that blocks GC, or else gc_worker.",
                        () -> own.samples);
    }

    /** Waits briefly for a read. After a slow read, the next scrape has its result. */
    private synchronized void sample() {
        if (!leading.getAsBoolean()) {
            samples = MetricSamples.NONE;
            return;
        }
        if (reading.isDone()) {
            reading =
                    safePoints
                            .states(true)
                            .thenApply(this::samplesOf)
                            .exceptionally(failure -> MetricSamples.NONE)
                            .thenAccept(read -> samples = read);
        }
        reading.copy().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    private MetricSamples samplesOf(List<SafePoints.KeyspaceGcState> states) {
        MetricSamples read = new MetricSamples();
        GcState unified = states.get(0).state();
        if (unified.gcSafePoint() != 0) {
            double point = Double.parseDouble(Long.toUnsignedString(unified.gcSafePoint()));
            read.put(SAFE_POINT, Map.of("type", "gc_safepoint"), point);
        }
        Stream<Lag> keyspaces =
                states.stream()
                        .filter(SafePoints.KeyspaceGcState::ownGc)
                        .flatMap(state -> lag(state, unified.globalBarriers().values()).stream())
                        .sorted(Comparator.comparingLong(Lag::millis).reversed())
                        .limit(KEYSPACES_MAX);
        Stream.concat(lag(states.get(0), unified.globalBarriers().values()).stream(), keyspaces)
                .forEach(lag ->
                        read.put(
                                LAG,
                                new TreeMap<>(
                                        Map.of("keyspace", lag.keyspace, "holder", lag.holder)),
                                lag.millis / 1_000.0));
        return read;
    }

    /** Returns empty if GC has not run in the scope, and no barrier keeps it from starting. */
    private Optional<Lag> lag(SafePoints.KeyspaceGcState scope, Collection<Barrier> global) {
        GcState state = scope.state();
        GcTime now = safePoints.now();
        Optional<Barrier> holder =
                Stream.concat(state.barriers().values().stream(), global.stream())
                        .filter(barrier -> !barrier.expired(now))
                        .filter(barrier ->
                                Long.compareUnsigned(barrier.ts(), state.txnSafePoint()) <= 0)
                        .min((a, b) -> Long.compareUnsigned(a.ts(), b.ts()));
        long point = state.gcSafePoint() == 0 ? state.txnSafePoint() : state.gcSafePoint();
        if (point == 0 && holder.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new Lag(
                        scope.keyspaceId() == GcScope.NO_KEYSPACE
                                ? "none"
                                : Long.toString(scope.keyspaceId()),
                        holder.map(barrier -> BarrierIds.display(barrier.id())).orElse("gc_worker"),
                        Math.max(0, now.wallMillis() - (point >>> TSO_LOGICAL_BITS))));
    }
}
