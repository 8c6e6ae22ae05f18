package org.pdtoolkit.server.observe;

import java.io.File;
import java.nio.file.Path;
import org.pdtoolkit.net.observe.MetricRegistry;

/** Metrics of the file system that holds the data directory. */
public final class DataDirMetrics {
    private DataDirMetrics() {}

    /** Registers the gauges. Both are 0 if the file system cannot be queried. */
    public static void register(MetricRegistry metrics, Path dataDir) {
        File directory = dataDir.toFile();
        metrics.gauge(
                        "pd_data_dir_available_bytes",
                        "Free space for this process on the file system of data-dir, in bytes.",
                        () -> available(directory))
                .gauge(
                        "pd_data_dir_capacity_bytes",
                        "Size of the file system of data-dir, in bytes.",
                        directory::getTotalSpace);
    }

    private static long available(File directory) {
        return directory.getUsableSpace();
    }
}
