package org.pdtoolkit.storage.tck;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;

/**
 * The reference backend, a minimal in-memory implementation of the SPI. The provider instance keeps
 * the contents by directory name, so a test can restart a node. Not registered with {@code
 * ServiceLoader}.
 *
 * <p>Thread-safe.
 */
public final class MemoryStorageProvider implements StorageProvider {
    private final Map<Path, MemoryStorage> storages = new HashMap<>();

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public int apiVersion() {
        return API_VERSION;
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.REGIONS);
    }

    @Override
    public List<StorageOption> options() {
        return List.of();
    }

    @Override
    public synchronized Storage open(Path directory, Map<String, String> options) {
        if (!options.isEmpty()) {
            throw new StorageException.Incompatible(
                    "storage \"memory\" has no options, got " + options.keySet());
        }
        MemoryStorage storage =
                storages.computeIfAbsent(
                        directory.toAbsolutePath().normalize(), path -> new MemoryStorage());
        if (!storage.open()) {
            throw new StorageException.Locked(directory + ": in use by this process");
        }
        return storage;
    }
}
