package com.example.sqlite;

import java.util.Map;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.StorageKit;

/** Runs the compatibility kit in the build. */
class SqliteKitTest extends StorageKit {
    private final StorageProvider provider = new SqliteProvider();

    @Override
    public StorageProvider provider() {
        return provider;
    }

    @Override
    public Map<String, String> smallOptions() {
        return Map.of("page-bytes", "1024", "wal-pages", "8");
    }

    /** SQLite opens its files in native code, so the kit must kill real processes. */
    @Override
    public boolean runsOnSimulatedDisk() {
        return false;
    }
}
