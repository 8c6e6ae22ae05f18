package org.pdtoolkit.server.observe;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.net.work.FailureLog;

/** Registers the process and JVM metrics, under the standard Prometheus names. */
public final class ProcessMetrics {
    private static final Path STATM = Path.of("/proc/self/statm");
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String INTERNAL_ERRORS = "pd_internal_errors_total";
    private static final String SWAP = "VmSwap:";
    private static final int PAGE_BYTES = 4096;
    private static final int KIB = 1024;

    private ProcessMetrics() {}

    /** Registers {@code process_*} and {@code jvm_*}. The first call loads the JMX classes. */
    public static void register(MetricRegistry metrics) {
        double startSeconds = ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3;
        metrics.gauge(
                "process_start_time_seconds",
                "Start time of the process since unix epoch in seconds.",
                () -> startSeconds);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
            metrics.counter(
                            "process_cpu_seconds_total",
                            "Total user and system CPU time spent in seconds.",
                            () -> os.getProcessCpuTime() / 1e9)
                    .gauge(
                            "process_open_fds",
                            "Number of open file descriptors.",
                            os::getOpenFileDescriptorCount)
                    .gauge(
                            "process_max_fds",
                            "Maximum number of open file descriptors.",
                            os::getMaxFileDescriptorCount);
        }
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.OperatingSystemMXBean machine) {
            metrics.gauge(
                            "pd_service_maxprocs",
                            "Number of processors available to this process.",
                            machine::getAvailableProcessors)
                    .gauge(
                            "pd_service_memory_quota_bytes",
                            "Memory available to this process or its container, in bytes.",
                            machine::getTotalMemorySize);
        }
        if (Files.isReadable(STATM)) {
            metrics.gauge(
                            "process_virtual_memory_bytes",
                            "Virtual memory size in bytes.",
                            () -> statmPages(0) * PAGE_BYTES)
                    .gauge(
                            "process_resident_memory_bytes",
                            "Resident memory size in bytes.",
                            () -> statmPages(1) * PAGE_BYTES)
                    .gauge(
                            "process_swap_bytes",
                            "Swapped-out memory of this process, in bytes.",
                            ProcessMetrics::swapped);
        }
        java(metrics);
        log(metrics);
        metrics.counters(
                INTERNAL_ERRORS,
                "Number of unexpected exceptions that were caught, by component.",
                ProcessMetrics::internalErrors);
    }

    private static void log(MetricRegistry metrics) {
        metrics.counter(
                        "pd_log_dropped_lines_total",
                        "Log lines that were dropped because the log was too slow or could not be"
                                + " written.",
                        () -> Logging.health().droppedLines())
                .counter(
                        "pd_log_dropped_audit_records_total",
                        "Audit records among the dropped log lines.",
                        () -> Logging.health().droppedAuditRecords())
                .gauge(
                        "pd_log_blocked_seconds",
                        "Duration of the current write to the log, or 0.",
                        () -> Logging.health().blockedMillis() / 1e3);
    }

    private static MetricSamples internalErrors() {
        MetricSamples readings = new MetricSamples();
        for (FailureLog.Entry entry : FailureLog.entries()) {
            readings.put(INTERNAL_ERRORS, Map.of("source", entry.source()), entry.count());
        }
        return readings;
    }

    private static void java(MetricRegistry metrics) {
        memory(metrics, "heap", () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage());
        memory(
                metrics,
                "nonheap",
                () -> ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage());
        metrics.gauge(
                "jvm_threads_current",
                "Current number of JVM threads, including daemon threads.",
                () -> ManagementFactory.getThreadMXBean().getThreadCount());
        metrics.histogram(
                "jvm_gc_pause_seconds",
                "Pauses in which the garbage collector stopped all threads.",
                GcPauses.HISTOGRAM);
        for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
            metrics.summary(
                    "jvm_gc_collection_seconds",
                    "Number and total duration of garbage collections, by collector.",
                    Map.of("gc", gc.getName()),
                    gc::getCollectionCount,
                    () -> gc.getCollectionTime() / 1e3);
        }
    }

    private static void memory(MetricRegistry metrics, String area, Supplier<MemoryUsage> usage) {
        Map<String, String> label = Map.of("area", area);
        metrics.gauge(
                        "jvm_memory_bytes_used",
                        "Used bytes of a JVM memory area.",
                        label,
                        () -> usage.get().getUsed())
                .gauge(
                        "jvm_memory_bytes_max",
                        "Maximum bytes of a JVM memory area, or -1 if it is unlimited.",
                        label,
                        () -> usage.get().getMax());
    }

    private static double swapped() {
        try {
            for (String line : Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1)) {
                if (line.startsWith(SWAP)) {
                    String kib = line.substring(SWAP.length()).replace("kB", "").strip();
                    return Double.parseDouble(kib) * KIB;
                }
            }
        } catch (IOException | NumberFormatException e) {
            // The value is unavailable; return NaN.
        }
        return Double.NaN;
    }

    private static double statmPages(int column) {
        try {
            String[] cells = Files.readString(STATM, StandardCharsets.US_ASCII).split(" ");
            return Double.parseDouble(cells[column]);
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
            return Double.NaN;
        }
    }
}
