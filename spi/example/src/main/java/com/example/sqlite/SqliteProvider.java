package com.example.sqlite;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.NumberOption;

/**
 * The entry point of the backend {@code sqlite}, which the file in {@code META-INF/services} names.
 *
 * <p>This is an example, not a supported backend. It stores no checksums, so it detects only the
 * corruption that SQLite itself notices (rules STO-01 and SNP-03).
 */
public final class SqliteProvider implements StorageProvider {
    static final String NAME = "sqlite";

    private static final List<NumberOption> OPTIONS =
            List.of(
                    new NumberOption(
                            "page-bytes", 4096, 512, 65536, "Page size in bytes of a new database"),
                    new NumberOption(
                            "wal-pages", 1000, 1, 100_000, "Pages in a WAL before a checkpoint"));

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int apiVersion() {
        return API_VERSION;
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.DURABLE, Capability.REGIONS);
    }

    @Override
    public List<StorageOption> options() {
        return OPTIONS.stream().map(NumberOption::declared).toList();
    }

    @Override
    public Storage open(Path directory, Map<String, String> options) {
        // Validate the options before touching the directory (PRV-04).
        long[] values = NumberOption.read(NAME, OPTIONS, options);
        if (Long.bitCount(values[0]) != 1) {
            throw new StorageException.Incompatible(
                    "storage \"sqlite\": page-bytes = " + values[0] + ": expected a power of two");
        }
        return new SqliteStorage(directory, new Database.Settings(values[0], values[1]));
    }
}
