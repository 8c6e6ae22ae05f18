package org.pdtoolkit.cluster.events;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.scheduler.Scheduler;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.units.GoDuration;

/**
 * Records when a store becomes slow, stalled, evicted, low on space or full, and when that ends.
 * {@link StoreAssessment} decides whether a condition holds.
 *
 * <p>A condition that keeps returning is recorded as one period, which ends when the condition has
 * been absent for {@link #QUIET_MILLIS}.
 */
final class StoreConditionEvents {
    /** The change of a store whose Raft loop hangs. */
    static final String STALL = "stalled";

    /** A condition that returns within this time continues a series. */
    static final long QUIET_MILLIS = 300_000;

    /** From this start in a series on, the condition counts as flapping. */
    private static final int FLAPPING_STARTS = 3;

    private static final long CHECK_MILLIS = 200;
    private static final double BYTES_PER_GIB = 1L << 30;

    private enum Condition {
        SLOW(State.SLOW, "slow", "slow"),
        STALLED(State.STALLED, STALL, "stalled"),
        EVICTED(State.EVICTED, "evicted", "evicted"),
        LOW_SPACE(State.LOW_SPACE, "low-space", "low on space"),
        FULL(State.FULL, "full", "full");

        final State state;
        final String label;
        final String adjective;

        Condition(State state, String label, String adjective) {
            this.state = state;
            this.label = label;
            this.adjective = adjective;
        }
    }

    private static final List<Condition> CONDITIONS = List.of(Condition.values());

    /** One condition of one store. Times are monotonic milliseconds. */
    private static final class Series {
        /** Whether a start has been recorded, and no end yet. */
        boolean open;

        boolean holds;
        int starts;
        long since;
        long endedAt;
    }

    private final Scheduling scheduling;
    private final Cluster cluster;
    private final EventSink sink;
    private final Map<Long, Map<Condition, Series>> stores = new HashMap<>();
    private long dueAt = Long.MIN_VALUE;

    StoreConditionEvents(Scheduling scheduling, EventSink sink) {
        this.scheduling = scheduling;
        this.cluster = scheduling.cluster();
        this.sink = sink;
    }

    /** Continues the conditions that earlier PD leaders have recorded. */
    void resume(OpenIncidents incidents) {
        for (Store store : cluster.stores().all()) {
            for (Condition condition : CONDITIONS) {
                HistoryEvent start = incidents.start(store.id(), condition.label);
                if (start != null) {
                    Series series = series(store, condition);
                    series.open = true;
                    series.holds = true;
                    series.starts = start.fields().containsKey("flapping") ? FLAPPING_STARTS : 1;
                    series.since =
                            cluster.now() - OpenIncidents.ageMillis(start, sink.unixMillis());
                }
            }
        }
    }

    private Series series(Store store, Condition condition) {
        return stores.computeIfAbsent(store.id(), id -> new EnumMap<>(Condition.class))
                .computeIfAbsent(condition, unseen -> new Series());
    }

    /** Assesses all stores, a few times a second or else if the metadata has changed. */
    void check(boolean recordsChanged) {
        if (cluster.now() < dueAt && !recordsChanged) {
            return;
        }
        dueAt = cluster.now() + CHECK_MILLIS;
        stores.keySet().removeIf(id -> cluster.stores().get(id) == null);
        for (Store store : cluster.stores().all()) {
            if (store.removed()) {
                continue;
            }
            StoreAssessment assessment = cluster.assess(store);
            for (Condition condition : CONDITIONS) {
                if (isKnown(store, condition)) {
                    check(store, condition, assessment);
                }
            }
        }
    }

    /** Returns false while this PD leader lacks the statistics from which a condition follows. */
    private static boolean isKnown(Store store, Condition condition) {
        return switch (condition) {
            case EVICTED -> true;
            case SLOW, STALLED -> store.hasHeartbeatInTerm();
            case LOW_SPACE, FULL -> store.stats().capacityBytes() > 0;
        };
    }

    private void check(Store store, Condition condition, StoreAssessment assessment) {
        Series series = series(store, condition);
        long now = cluster.now();
        boolean holds = assessment.is(condition.state);
        if (holds && !series.holds) {
            boolean returned = series.starts > 0 && now - series.endedAt < QUIET_MILLIS;
            series.starts = returned || series.open ? series.starts + 1 : 1;
            if (!series.open) {
                recordStart(store, condition, series);
            }
        } else if (!holds && series.holds) {
            if (!assessment.is(State.EVICTED) && awaitsMark(store, condition)) {
                return;
            }
            series.endedAt = now;
        }
        series.holds = holds;
        if (series.open
                && !holds
                && (series.starts < FLAPPING_STARTS || now - series.endedAt >= QUIET_MILLIS)) {
            recordEnd(store, condition, series);
        }
    }

    /**
     * Returns whether a stored eviction implies the condition. A new leader's schedulers mark the
     * stores of such evictions only in their first round.
     */
    private boolean awaitsMark(Store store, Condition condition) {
        return switch (condition) {
            case EVICTED -> !evictionCauses(store).isEmpty();
            case SLOW -> evictionCauses(store).contains(SchedulerType.EVICT_SLOW_TREND.text());
            case STALLED, LOW_SPACE, FULL -> false;
        };
    }

    private void recordStart(Store store, Condition condition, Series series) {
        series.open = true;
        series.since = cluster.now();
        Map<String, String> fields = new HashMap<>();
        fields.put("status", "began");
        fields.put(OpenIncidents.SINCE, Long.toString(sink.unixMillis()));
        String phrase = "is " + condition.adjective + ": " + evidence(store, condition);
        if (series.starts >= FLAPPING_STARTS) {
            fields.put("flapping", "true");
            phrase +=
                    "; this keeps changing, so the end is recorded after "
                            + GoDuration.formatWholeSeconds(QUIET_MILLIS)
                            + " without it";
        }
        sink.recordStore(Level.WARN, store.info(), condition.label, phrase, fields);
    }

    private void recordEnd(Store store, Condition condition, Series series) {
        series.open = false;
        long millis = series.endedAt - series.since;
        String duration = GoDuration.formatWholeSeconds(millis);
        String phrase =
                series.starts < FLAPPING_STARTS
                        ? "is no longer " + condition.adjective + ", after " + duration
                        : "has not been %s for %s, after %s on and off"
                                .formatted(
                                        condition.adjective,
                                        GoDuration.formatWholeSeconds(
                                                cluster.now() - series.endedAt),
                                        duration);
        Map<String, String> fields =
                Map.of("status", "ended", "duration_ms", Long.toString(millis));
        sink.recordStore(Level.INFO, store.info(), condition.label, phrase, fields);
    }

    private String evidence(Store store, Condition condition) {
        return switch (condition) {
            case SLOW ->
                    store.evictedByTrend()
                            ? "its latency is rising"
                            : "its slow score is " + store.stats().slowScore();
            case STALLED -> "its Raft loop has missed a heartbeat";
            case EVICTED -> {
                String causes = evictionCauses(store);
                yield (causes.isEmpty() ? "evict-leader-scheduler" : causes)
                        + " keeps leaders off it";
            }
            case LOW_SPACE, FULL ->
                    String.format(
                            Locale.ROOT,
                            "%.1f of %.1f GiB of its disk are free",
                            store.stats().availableBytes() / BYTES_PER_GIB,
                            store.stats().capacityBytes() / BYTES_PER_GIB);
        };
    }

    /** Names the schedulers that have decided to evict a store, each with its cause. */
    private String evictionCauses(Store store) {
        StringJoiner causes = new StringJoiner(" and ");
        for (String name : scheduling.schedulers().names()) {
            for (Scheduler.Eviction eviction : scheduling.schedulers().get(name).evictions()) {
                if (eviction.storeId() == store.id()) {
                    causes.add(name + " (" + eviction.cause() + ")");
                }
            }
        }
        return causes.toString();
    }
}
