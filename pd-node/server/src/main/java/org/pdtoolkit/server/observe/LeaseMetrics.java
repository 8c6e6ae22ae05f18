package org.pdtoolkit.server.observe;

import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.StepDownReason;

/**
 * Metrics for the renewal of the PD leader's lease.
 *
 * <p>Source: {@code pkg/election/metrics.go} in PD.
 *
 * <p>{@link #count} must not be called concurrently. Metrics may be scraped from any thread.
 */
final class LeaseMetrics {
    /**
     * The value of PD's {@code purpose} metric label for the leader lease. pd-node has none of PD's
     * other leases.
     */
    private static final String PURPOSE = "leader election";

    private static final String LEFT = "pd_lease_local_ttl_remaining_seconds";
    private static final long ANSWER_NANOS = 1_000_000;
    private static final int ANSWER_BOUNDS = 16;
    private static final long REQUEST_NANOS = 10_000_000;
    private static final int REQUEST_BOUNDS = 13;

    private final LongSupplier nanos;
    private final Histograms requests = new Histograms(LeaseMetrics::times, "purpose", "result");
    private final Histograms ticks = new Histograms(LeaseMetrics::times, "purpose");
    private final Histograms answers =
            new Histograms(() -> Histogram.ofDurations(ANSWER_NANOS, ANSWER_BOUNDS), "purpose");
    private final Counters ends = new Counters("purpose", "reason");

    /** When the lease expires; empty if this member holds none. */
    private volatile OptionalLong deadlineNanos = OptionalLong.empty();

    /**
     * When the last successful renewal completed; empty if there was none since this member became
     * leader.
     */
    private OptionalLong answeredNanos = OptionalLong.empty();

    /**
     * Registers the metrics.
     *
     * @param nanos a monotonic clock
     */
    LeaseMetrics(MetricRegistry metrics, LongSupplier nanos) {
        this.nanos = nanos;
        metrics.histograms(
                        "pd_lease_keepalive_request_duration_seconds",
                        "Duration of keep-alive requests for the PD leader's lease.",
                        requests)
                .histograms(
                        "pd_lease_keepalive_tick_interval_seconds",
                        "Interval between lease keep-alive requests. A long interval"
                                + " means that this member stalled.",
                        ticks)
                .histograms(
                        "pd_lease_keepalive_response_interval_seconds",
                        "Interval between successful lease keep-alive responses.",
                        answers)
                .counters(
                        "pd_lease_renewal_termination_total",
                        "Number of times that lease renewal stopped, by reason.",
                        ends)
                .gauges(LEFT, "Seconds until the leader lease of this member expires.", this::left);
    }

    private static Histogram times() {
        return Histogram.ofDurations(REQUEST_NANOS, REQUEST_BOUNDS);
    }

    private MetricSamples left() {
        OptionalLong deadline = deadlineNanos;
        if (deadline.isEmpty()) {
            return MetricSamples.NONE;
        }
        MetricSamples left = new MetricSamples();
        double seconds = Math.max(0, deadline.getAsLong() - nanos.getAsLong()) / 1e9;
        left.put(LEFT, Map.of("purpose", PURPOSE), seconds);
        return left;
    }

    void count(PlacementEvent event) {
        if (event instanceof PlacementEvent.LeaseRenewal renewal) {
            onRenewal(renewal);
        } else if (event instanceof PlacementEvent.SteppedDown ended) {
            deadlineNanos = OptionalLong.empty();
            answeredNanos = OptionalLong.empty();
            boolean expired = ended.reason() == StepDownReason.LEASE_LOST;
            ends.of(PURPOSE, expired ? "lease_expired" : "context_canceled").increment();
        }
    }

    private void onRenewal(PlacementEvent.LeaseRenewal renewal) {
        long now = nanos.getAsLong();
        requests.of(PURPOSE, renewal.renewed() ? "success" : "error").record(renewal.tookNanos());
        if (renewal.sinceLastNanos() > 0) {
            ticks.of(PURPOSE).record(renewal.sinceLastNanos());
        }
        if (renewal.renewed()) {
            answeredNanos.ifPresent(last -> answers.of(PURPOSE).record(now - last));
            answeredNanos = OptionalLong.of(now);
        }
        deadlineNanos = OptionalLong.of(now + renewal.leftNanos());
    }
}
