package org.pdtoolkit.pdapi.grpc.region;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Metrics for region lookups, as PD's dashboards expect them.
 *
 * <p>Source: {@code server/metrics.go}, {@code pkg/core/metrics.go} and {@code
 * pkg/utils/grpcutil/metrics.go} in PD.
 *
 * <p>Thread-safe. Recording never blocks.
 */
public final class RegionQueryMetrics {
    /** The first bucket bound of PD's histograms, which range from 0.5 ms to 2 s. */
    private static final long FIRST_NANOS = 500_000;

    private static final int BOUNDS = 13;

    /** PD samples one in 100 successful requests, and its dashboard assumes that rate. */
    private static final int SAMPLE = 100;

    /**
     * Maximum number of distinct caller label values. A limit is needed because clients choose
     * their own caller names. Further callers, and callers with long names, are counted as
     * "others".
     */
    private static final int CALLERS_MAX = 100;

    private static final int NAME_MAX = 64;
    private static final Caller OTHERS = new Caller("others", "others");

    private record Caller(String id, String component) {}

    private final Histogram queries = Histogram.ofDurations(FIRST_NANOS, BOUNDS);
    private final Histograms searches =
            new Histograms(() -> Histogram.ofDurations(FIRST_NANOS, BOUNDS), "type");
    private final Counters questions = new Counters("type");
    private final Counters requests =
            new Counters("request", "caller_id", "caller_component", "event");
    private final Map<Caller, Caller> callers = new ConcurrentHashMap<>();
    private final Search byKeys = new Search("by-keys", "keys");
    private final Search byPrevKeys = new Search("by-prev-keys", "prev-keys");
    private final Search byIds = new Search("by-ids", "ids");

    /** The metrics for one kind of {@code QueryRegion} lookup: by key, by previous key or by id. */
    final class Search {
        private final String duration;
        private final String asked;

        private Search(String duration, String asked) {
            this.duration = duration;
            this.asked = asked;
        }

        void observe(int count, long sinceNanos) {
            if (count > 0) {
                questions.of(asked).add(count);
                searches.of(duration).record(System.nanoTime() - sinceNanos);
            }
        }
    }

    public void register(MetricRegistry metrics) {
        metrics.histogram(
                        "pd_server_query_region_duration_seconds",
                        "Time to handle one QueryRegion request, in seconds.",
                        queries)
                .histograms(
                        "pd_core_query_region_duration_seconds",
                        "Time spent on region lookups in one QueryRegion request, by"
                                + " lookup type, in seconds.",
                        searches)
                .counters(
                        "pd_core_query_region_count",
                        "Number of keys and region ids requested through QueryRegion.",
                        questions)
                .counters(
                        "pd_server_region_request_cnt",
                        "Number of region requests: all failures and a 1 % sample of successes.",
                        requests);
    }

    Search byKeys() {
        return byKeys;
    }

    Search byPrevKeys() {
        return byPrevKeys;
    }

    Search byIds() {
        return byIds;
    }

    void recordQuery(RequestHeader header, boolean failed, long sinceNanos) {
        queries.record(System.nanoTime() - sinceNanos);
        count("QueryRegion", header, failed);
    }

    /** Runs the handler and counts the request as a success or a failure. */
    <A> A counted(String request, RequestHeader header, Supplier<A> handler) {
        boolean failed = true;
        try {
            A answer = handler.get();
            failed = false;
            return answer;
        } finally {
            count(request, header, failed);
        }
    }

    /** Like {@link #counted}, and counts the request when the handler's future completes. */
    <A> CompletableFuture<A> countedAsync(
            String request, RequestHeader header, Supplier<CompletableFuture<A>> handler) {
        try {
            return handler.get()
                    .whenComplete((response, failure) -> count(request, header, failure != null));
        } catch (RuntimeException e) {
            count(request, header, true);
            throw e;
        }
    }

    private void count(String request, RequestHeader header, boolean failed) {
        if (failed || ThreadLocalRandom.current().nextInt(SAMPLE) == 0) {
            Caller caller = caller(header);
            requests.of(request, caller.id(), caller.component(), failed ? "failed" : "success")
                    .increment();
        }
    }

    private Caller caller(RequestHeader header) {
        Caller caller = new Caller(name(header.getCallerId()), name(header.getCallerComponent()));
        Caller known = callers.get(caller);
        if (known != null) {
            return known;
        }
        boolean takes =
                callers.size() < CALLERS_MAX
                        && caller.id().length() <= NAME_MAX
                        && caller.component().length() <= NAME_MAX;
        if (takes) {
            callers.put(caller, caller);
        }
        return takes ? caller : OTHERS;
    }

    private static String name(String given) {
        return given.isEmpty() ? "unknown" : given;
    }
}
