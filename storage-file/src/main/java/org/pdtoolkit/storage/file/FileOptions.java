package org.pdtoolkit.storage.file;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.support.NumberOption;

/**
 * The options of the file backend.
 *
 * @param segmentBytes segment size at which a new log segment is started
 * @param logCacheBytes maximum size of the cache of recent log entries
 * @param rewriteBytes minimum amount of garbage before the state file is rewritten
 */
record FileOptions(long segmentBytes, long logCacheBytes, long rewriteBytes) {
    private static final int ALLOCATION_UNIT_MAX = 1 << 20;
    private static final int ALLOCATION_UNIT_MIN = 512;

    private static final List<NumberOption> NUMBERS =
            List.of(
                    new NumberOption(
                            "segment-bytes",
                            64L << 20,
                            1L << 10,
                            1L << 30,
                            "Size in bytes at which a new log segment is started"),
                    new NumberOption(
                            "log-cache-bytes",
                            8L << 20,
                            0,
                            1L << 30,
                            "Size in bytes of the cache of recent log entries"),
                    new NumberOption(
                            "rewrite-bytes",
                            16L << 20,
                            1L << 10,
                            1L << 40,
                            "Minimum bytes of garbage before state and region files"
                                    + " are rewritten"));

    static final List<StorageOption> ALL = NUMBERS.stream().map(NumberOption::declared).toList();

    /** Returns the number of zero bytes to preallocate at a time at the end of the log. */
    int allocationUnit() {
        long unit = Math.min(segmentBytes / 4, ALLOCATION_UNIT_MAX);
        return (int) Math.max(unit, ALLOCATION_UNIT_MIN);
    }

    static FileOptions parse(Map<String, String> texts) {
        long[] values = NumberOption.read(FileStorageProvider.NAME, NUMBERS, texts);
        return new FileOptions(values[0], values[1], values[2]);
    }
}
