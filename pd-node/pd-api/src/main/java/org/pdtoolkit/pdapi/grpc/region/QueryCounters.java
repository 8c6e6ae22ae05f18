package org.pdtoolkit.pdapi.grpc.region;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Counts what clients ask about regions, for PD's dashboards.
 *
 * <p>Source: {@code server/metrics.go}, {@code pkg/core/metrics.go} and {@code
 * pkg/utils/grpcutil/metrics.go} in PD.
 *
 * <p>Thread: any; who counts never waits.
 */
public final class QueryCounters {
    /** The bounds of PD's histograms: from 0.5 ms to 2 s. */
    private static final long FIRST_NANOS = 500_000;

    private static final int BOUNDS = 13;

    /** Of successes PD counts one in so many, and its dashboard says so. */
    private static final int SAMPLE = 100;

    /** Callers name themselves; those beyond this number, or with long names, are one. */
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

    /** One of the three ways to ask {@code QueryRegion} for regions. */
    final class Search {
        private final String duration;
        private final String asked;

        private Search(String duration, String asked) {
            this.duration = duration;
            this.asked = asked;
        }

        void done(int count, long sinceNanos) {
            if (count > 0) {
                questions.of(asked).add(count);
                searches.of(duration).record(System.nanoTime() - sinceNanos);
            }
        }
    }

    public void register(MetricRegistry metrics) {
        metrics.histogram(
                        "pd_server_query_region_duration_seconds",
                        "From a request on a QueryRegion stream to its answer.",
                        queries)
                .histograms(
                        "pd_core_query_region_duration_seconds",
                        "Searches for the regions of one such request.",
                        searches)
                .counters(
                        "pd_core_query_region_count",
                        "Keys and ids that were asked for on QueryRegion streams.",
                        questions)
                .counters(
                        "pd_server_region_request_cnt",
                        "Requests for regions: all that failed, and 1 % of the others.",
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

    void queried(RequestHeader header, boolean failed, long sinceNanos) {
        queries.record(System.nanoTime() - sinceNanos);
        count("QueryRegion", header, failed);
    }

    /** Counts a request by whether it is answered or refused. */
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
