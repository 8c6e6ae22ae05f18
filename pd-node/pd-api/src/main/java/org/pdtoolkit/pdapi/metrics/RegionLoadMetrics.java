package org.pdtoolkit.pdapi.metrics;

import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.region.RegionFlow;

/** Histograms of the load and the interval in region heartbeats, with PD's buckets. Thread-safe. */
final class RegionLoadMetrics {
    private final Histogram readBytes = Histogram.exponential(8, 12);
    private final Histogram writtenBytes = Histogram.exponential(8, 12);
    private final Histogram readKeys = Histogram.ofSizes(18);
    private final Histogram writtenKeys = Histogram.ofSizes(18);
    private final Histogram intervals = Histogram.linear(30, 20);

    RegionLoadMetrics(MetricRegistry metrics) {
        metrics.histogram(
                        "pd_scheduler_read_byte_hist",
                        "Bytes read per region heartbeat.",
                        readBytes)
                .histogram(
                        "pd_scheduler_write_byte_hist",
                        "Bytes written per region heartbeat.",
                        writtenBytes)
                .histogram(
                        "pd_scheduler_read_key_hist", "Keys read per region heartbeat.", readKeys)
                .histogram(
                        "pd_scheduler_write_key_hist",
                        "Keys written per region heartbeat.",
                        writtenKeys)
                .histogram(
                        "pd_scheduler_region_heartbeat_interval_hist",
                        "Seconds that a region heartbeat covers.",
                        intervals);
    }

    void record(RegionFlow flow) {
        intervals.record(flow.intervalSeconds());
        if (flow.intervalSeconds() > 0) {
            readBytes.record(flow.readBytes());
            writtenBytes.record(flow.writtenBytes());
            readKeys.record(flow.readKeys());
            writtenKeys.record(flow.writtenKeys());
        }
    }
}
