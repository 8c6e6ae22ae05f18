package org.pdtoolkit.pdapi.grpc.tso;

import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.MetricRegistry;

/** Counts of timestamp requests since the start of the process. Thread: any. */
public final class TsoCounters {
    /** The bounds of PD's histograms, for the same dashboards: from 0.5 ms to 2 s. */
    private static final long FIRST_NANOS = 500_000;

    private static final int BOUNDS = 13;

    private final LongAdder requests = new LongAdder();
    private final LongAdder timestamps = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder retries = new LongAdder();

    private final Histogram durations = Histogram.ofDurations(FIRST_NANOS, BOUNDS);
    private final Histogram sizes = Histogram.ofSizes(BOUNDS);

    /** Registers the counts as {@code pd_server_tso_*}. */
    public void register(MetricRegistry metrics) {
        metrics.counter(
                        "pd_server_tso_requests_total",
                        "Timestamp requests answered or refused.",
                        this::requests)
                .counter(
                        "pd_server_tso_timestamps_total", "Timestamps given out.", this::timestamps)
                .counter(
                        "pd_server_tso_failures_total",
                        "Timestamp requests refused.",
                        this::failures)
                .counter(
                        "pd_server_tso_retries_total",
                        "Waits of timestamp requests for the next step.",
                        this::retries)
                .histogram(
                        "pd_server_handle_tso_duration_seconds",
                        "Time from a timestamp request to its answer.",
                        durations)
                .histogram(
                        "pd_server_handle_tso_batch_size",
                        "Timestamps asked for in one request.",
                        sizes);
    }

    void answered(long count, long nanos) {
        requests.increment();
        timestamps.add(count);
        durations.record(nanos);
        sizes.record(count);
    }

    void failed() {
        requests.increment();
        failures.increment();
    }

    void retried() {
        retries.increment();
    }

    /** Requests answered or refused. */
    public long requests() {
        return requests.sum();
    }

    /** Timestamps given out. */
    public long timestamps() {
        return timestamps.sum();
    }

    /** Requests refused. */
    public long failures() {
        return failures.sum();
    }

    /** Waits for the next millisecond or the first window. */
    public long retries() {
        return retries.sum();
    }
}
