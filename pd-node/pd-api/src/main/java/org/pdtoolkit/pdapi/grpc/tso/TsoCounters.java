package org.pdtoolkit.pdapi.grpc.tso;

import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.MetricRegistry;

/** The metrics of timestamp requests. Thread-safe. */
public final class TsoCounters {
    /**
     * The first bucket bound of the latency histogram. The buckets are PD's, 0.5 ms to 2 s, so that
     * its dashboards work.
     */
    private static final long FIRST_NANOS = 500_000;

    private static final int BOUNDS = 13;

    private final LongAdder requests = new LongAdder();
    private final LongAdder timestamps = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder retries = new LongAdder();

    private final Histogram durations = Histogram.ofDurations(FIRST_NANOS, BOUNDS);
    private final Histogram sizes = Histogram.ofSizes(BOUNDS);

    /** Registers the metrics {@code pd_server_tso_*}. */
    public void register(MetricRegistry metrics) {
        metrics.counter(
                        "pd_server_tso_requests_total",
                        "Timestamp requests, successful or failed.",
                        this::requests)
                .counter(
                        "pd_server_tso_timestamps_total", "Timestamps allocated.", this::timestamps)
                .counter(
                        "pd_server_tso_failures_total",
                        "Timestamp requests that failed.",
                        this::failures)
                .counter(
                        "pd_server_tso_retries_total",
                        "Number of times that a timestamp request was retried because it"
                                + " had to wait for the TSO physical time to advance.",
                        this::retries)
                .histogram(
                        "pd_server_handle_tso_duration_seconds",
                        "Time to handle a timestamp request.",
                        durations)
                .histogram("pd_server_handle_tso_batch_size", "Timestamps per request.", sizes);
    }

    void recordSuccess(long count, long nanos) {
        requests.increment();
        timestamps.add(count);
        durations.record(nanos);
        sizes.record(count);
    }

    void recordFailure() {
        requests.increment();
        failures.increment();
    }

    void recordRetry() {
        retries.increment();
    }

    public long requests() {
        return requests.sum();
    }

    public long timestamps() {
        return timestamps.sum();
    }

    public long failures() {
        return failures.sum();
    }

    /**
     * Returns the number of request retries. A request is retried when it must wait for the next
     * millisecond, or for a new leader to persist its first timestamp upper bound.
     */
    public long retries() {
        return retries.sum();
    }
}
