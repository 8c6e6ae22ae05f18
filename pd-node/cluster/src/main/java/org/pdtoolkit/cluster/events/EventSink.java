package org.pdtoolkit.cluster.events;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * Passes events to the history and the log, and replaces those beyond their {@link Budget} by
 * summaries with a count.
 */
final class EventSink {
    static final long SUMMARY_MILLIS = 10_000;
    private static final double MILLIS_PER_MINUTE = 60_000;

    private record Subject(Budget budget, String name) {}

    private static final class Bucket {
        double tokens;
        long filledAt;
    }

    private record Topic(EventKind kind, String phrase) {}

    private static final class Summary {
        final Set<Long> storeIds = new TreeSet<>(Long::compareUnsigned);
        long count;
        long firstUnixMillis;
        long lastUnixMillis;
    }

    private final History history;
    private final EventLog log;
    private final LongSupplier monotonicMillis;
    private final LongSupplier wallMillis;
    private final Map<Subject, Bucket> buckets = new HashMap<>();
    private final Map<Topic, Summary> summaries = new LinkedHashMap<>();
    private long summariesDueAt;

    EventSink(
            History history, EventLog log, LongSupplier monotonicMillis, LongSupplier wallMillis) {
        this.history = history;
        this.log = log;
        this.monotonicMillis = monotonicMillis;
        this.wallMillis = wallMillis;
    }

    /** Returns the Unix time for an event that happens now. */
    long unixMillis() {
        return wallMillis.getAsLong();
    }

    /** Takes {@code cost} from a subject's budget. If false, the caller must {@link #summarize}. */
    boolean admit(Budget budget, String subject, int cost) {
        long now = monotonicMillis.getAsLong();
        Subject key = new Subject(budget, subject);
        Bucket bucket = buckets.get(key);
        if (bucket == null) {
            bucket = new Bucket();
            bucket.tokens = budget.burst;
            buckets.put(key, bucket);
        } else {
            double earned = (now - bucket.filledAt) * budget.perMinute / MILLIS_PER_MINUTE;
            bucket.tokens = Math.min(budget.burst, bucket.tokens + earned);
        }
        bucket.filledAt = now;
        if (bucket.tokens < cost) {
            return false;
        }
        bucket.tokens -= cost;
        return true;
    }

    /**
     * Records an event.
     *
     * @param title the start of the log line; PD's message where PD has one
     */
    void record(Level level, String title, HistoryEvent event) {
        history.record(event);
        log.write(level, title, event);
    }

    /**
     * Records a change of one store, within the store's budget for that change.
     *
     * @param phrase the text that follows "store N"
     */
    void recordStore(
            Level level, StoreInfo store, String change, String phrase, Map<String, String> more) {
        List<Long> ids = List.of(store.id());
        String name = EventParts.named("store", ids);
        String subject = more.getOrDefault("state", change) + " events of " + name;
        if (!admit(Budget.STORE_CHANGES, subject, 1)) {
            summarize(EventKind.STORE, subject, ids, 1);
            return;
        }
        Map<String, String> fields = new HashMap<>(more);
        fields.put("change", change);
        fields.put("address", store.address());
        record(
                level,
                "store state",
                new HistoryEvent(
                        unixMillis(),
                        EventKind.STORE,
                        name + " " + phrase,
                        List.of(),
                        ids,
                        List.of(),
                        fields,
                        0));
    }

    /**
     * Counts events toward the next summary.
     *
     * @param phrase says what is counted, such as "splits"
     */
    void summarize(EventKind kind, String phrase, Collection<Long> storeIds, int count) {
        if (summaries.isEmpty()) {
            summariesDueAt = monotonicMillis.getAsLong() + SUMMARY_MILLIS;
        }
        Summary summary = summaries.computeIfAbsent(new Topic(kind, phrase), key -> new Summary());
        summary.lastUnixMillis = unixMillis();
        if (summary.count == 0) {
            summary.firstUnixMillis = summary.lastUnixMillis;
        }
        summary.count += count;
        summary.storeIds.addAll(storeIds);
    }

    void tick() {
        if (!summaries.isEmpty() && monotonicMillis.getAsLong() >= summariesDueAt) {
            flush();
        }
    }

    /** Records the pending summaries. */
    void flush() {
        summaries.forEach((topic, summary) ->
                record(
                        Level.WARN,
                        "event summary",
                        new HistoryEvent(
                                summary.lastUnixMillis,
                                topic.kind(),
                                summary.count
                                        + " more "
                                        + topic.phrase()
                                        + " (too many to record one by one)",
                                List.of(),
                                List.copyOf(summary.storeIds),
                                List.of(),
                                Map.of("since", Long.toString(summary.firstUnixMillis)),
                                summary.count)));
        summaries.clear();
    }
}
