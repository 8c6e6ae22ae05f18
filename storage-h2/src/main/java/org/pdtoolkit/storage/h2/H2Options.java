package org.pdtoolkit.storage.h2;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.support.NumberOption;

/**
 * The options of the H2 backend.
 *
 * @param cacheBytes maximum size of the page cache for the applied state
 * @param journalBytes size of each file's journal
 * @param compactBytes minimum amount of garbage before a file is compacted
 */
record H2Options(long cacheBytes, long journalBytes, long compactBytes) {
    private static final NumberOption CACHE =
            new NumberOption(
                    "cache-bytes",
                    32 << 20,
                    1 << 20,
                    1L << 40,
                    "Size in bytes of the page cache for the applied state");
    private static final NumberOption JOURNAL =
            new NumberOption(
                    "journal-bytes",
                    4 << 20,
                    4 << 10,
                    1 << 28,
                    "Size in bytes of the journal of each of the three files");
    private static final NumberOption COMPACT =
            new NumberOption(
                    "compact-bytes",
                    16 << 20,
                    4 << 10,
                    1L << 40,
                    "Minimum bytes of garbage before a file is compacted");

    private static final List<NumberOption> ALL = List.of(CACHE, JOURNAL, COMPACT);

    static List<StorageOption> declared() {
        return ALL.stream().map(NumberOption::declared).toList();
    }

    /**
     * Parses and validates the options.
     *
     * @throws StorageException.Incompatible if any option is unknown or invalid; the message lists
     *     all problems
     */
    static H2Options parse(Map<String, String> texts) {
        long[] values = NumberOption.read(H2StorageProvider.NAME, ALL, texts);
        return new H2Options(values[0], values[1], values[2]);
    }
}
