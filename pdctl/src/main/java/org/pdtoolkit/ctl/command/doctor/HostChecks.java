package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.units.RegionHeap;

/** Checks the certificates, disk latency, heap and swap of the reachable members. */
record HostChecks(ClusterView cluster, Commands commands, CheckReport report) {
    private static final String CERTIFICATES = CertificateExpiryChecks.CHECK;
    private static final String DISK = "disk";
    private static final String CACHED_REGIONS = "pd_region_cache_regions";
    private static final String CACHED_KEY_BYTES = "pd_region_cache_key_bytes";
    private static final String HEAP = "heap";
    private static final String PAUSES = "pauses";
    private static final String GC_PAUSE = "jvm_gc_pause_seconds";
    private static final String FSYNC = "etcd_disk_wal_fsync_duration_seconds";
    static final double SLOW_SECONDS = 0.1;
    static final double BLOCKED_SECONDS = 1;
    static final double LONG_PAUSE_SECONDS = 0.25;

    /**
     * This many slow fsyncs or pauses are tolerated, because the p99 of a new member rests on a
     * few.
     */
    static final double OUTLIERS = 5;

    private static final double MILLIS = 1_000;

    void run() {
        report.attempt(CERTIFICATES, this::plaintext);
        report.attempt(CERTIFICATES, new CertificateExpiryChecks(cluster, commands, report)::run);
        report.attempt("metrics", this::metrics);
        report.attempt(DISK, this::fsync);
        report.attempt("swap", this::swap);
        report.attempt(HEAP, this::heap);
        report.attempt(PAUSES, this::pauses);
    }

    private void plaintext() {
        for (Map.Entry<Member, Metrics> member : cluster.metrics().entrySet()) {
            if (member.getValue().sum("pd_client_plaintext_urls", "") > 0) {
                String name = member.getKey().name();
                report.warning(
                        CERTIFICATES,
                        name
                                + " requires client certificates, but other hosts can use its"
                                + " http URL in plaintext without one",
                        "remove allow-plaintext-clients from "
                                + name
                                + ", or change its http client URLs to https or to loopback");
            }
        }
    }

    private void metrics() {
        cluster.metricResponses()
                .forEach((member, reply) -> {
                    if (reply.failure() != null) {
                        report.warning(
                                "metrics",
                                "the disk, quota and swap of "
                                        + member.name()
                                        + " were not checked: "
                                        + reply.failure().getMessage(),
                                "allow this client to read /metrics");
                    }
                });
        if (cluster.metrics().size() < cluster.metricResponses().size()) {
            report.blockedBy("metrics", List.of(DISK, "swap", HEAP, PAUSES, "data-dir", "quota"));
        }
    }

    private void fsync() {
        double worst = -1;
        String whose = "";
        for (Map.Entry<Member, Metrics> member : cluster.metrics().entrySet()) {
            double seconds = p99(member.getValue(), FSYNC);
            if (seconds > worst) {
                worst = seconds;
                whose = member.getKey().name();
            }
        }
        if (worst < 0) {
            return;
        }
        String p99 =
                Double.isInfinite(worst)
                        ? "above the largest histogram bucket"
                        : Math.round(worst * MILLIS) + " ms";
        String finding = whose + ": fsync p99 is " + p99;
        if (worst <= SLOW_SECONDS) {
            report.ok(DISK, finding);
            return;
        }
        report.add(
                DISK,
                worst > BLOCKED_SECONDS ? CheckReport.Verdict.FAILED : CheckReport.Verdict.WARNING,
                finding
                        + " since its start; it should be under "
                        + Math.round(SLOW_SECONDS * MILLIS)
                        + " ms",
                "give " + whose + " a dedicated SSD; slow syncs delay writes and elections",
                List.of());
    }

    private static double p99(Metrics metrics, String histogram) {
        double count = metrics.sum(histogram + "_count", "");
        return metrics.quantile(histogram, Math.min(0.99, 1 - OUTLIERS / Math.max(1, count)));
    }

    private void pauses() {
        cluster.metrics()
                .forEach((member, metrics) -> {
                    if (p99(metrics, GC_PAUSE) > LONG_PAUSE_SECONDS) {
                        report.warning(
                                PAUSES,
                                member.name()
                                        + ": more than 1% of the garbage"
                                        + " collections since its start"
                                        + " have stopped it for over "
                                        + Math.round(LONG_PAUSE_SECONDS * MILLIS)
                                        + " ms",
                                "give "
                                        + member.name()
                                        + " more heap with PD_NODE_HEAP, or more CPU,"
                                        + " and remove any collector from"
                                        + " PD_NODE_JAVA_OPTS");
                    }
                });
    }

    private void heap() {
        // A member that is still loading will have the regions of the others. Earlier releases do
        // not report the keys.
        RegionHeap needed = new RegionHeap(largest(CACHED_REGIONS), largest(CACHED_KEY_BYTES));
        List<String> small = new ArrayList<>();
        for (Map.Entry<Member, Metrics> member : cluster.metrics().entrySet()) {
            Metrics metrics = member.getValue();
            RegionHeap own =
                    new RegionHeap(
                            (long) metrics.sum(CACHED_REGIONS, ""),
                            (long) metrics.sum(CACHED_KEY_BYTES, ""));
            long capacity =
                    (long) metrics.sum("pd_region_cache_capacity", "")
                            * own.bytesPerRegion()
                            / needed.bytesPerRegion();
            if (capacity > 0 && needed.regions() > capacity * RegionHeap.WARNING_SHARE) {
                small.add(capacity + " on " + member.getKey().name());
            }
        }
        if (!small.isEmpty()) {
            report.warning(
                    HEAP,
                    "there are "
                            + needed.describe()
                            + ", and the heap holds about "
                            + String.join(", ", small),
                    "set PD_NODE_HEAP="
                            + needed.advised()
                            + ", and restart the members one at a time; they all have all"
                            + " regions, so they would run out of memory together."
                            + " Remove any -Xmx from"
                            + " PD_NODE_JAVA_OPTS");
        }
    }

    private long largest(String metric) {
        return cluster.metrics().values().stream()
                .mapToLong(metrics -> (long) metrics.sum(metric, ""))
                .max()
                .orElse(0);
    }

    private void swap() {
        List<String> swapped = new ArrayList<>();
        boolean known = false;
        for (Map.Entry<Member, Metrics> member : cluster.metrics().entrySet()) {
            double bytes = member.getValue().sum("process_swap_bytes", "");
            known |= bytes >= 0;
            if (bytes > 0) {
                swapped.add(member.getKey().name() + " (" + Sizes.text(bytes) + ")");
            }
        }
        if (!swapped.isEmpty()) {
            report.warning(
                    "swap",
                    "memory is swapped out on " + String.join(", ", swapped),
                    "disable swap or add memory; a leader that waits for swap can be replaced");
        } else if (known) {
            report.ok("swap", "no running member uses swap");
        } else if (!cluster.metrics().isEmpty()) {
            cluster.notReported(report, "swap", "swap usage", "run 'swapon --show' on each host");
        }
    }
}
