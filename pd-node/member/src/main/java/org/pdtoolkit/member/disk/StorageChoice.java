package org.pdtoolkit.member.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageProvider;

/**
 * A storage backend and its options.
 *
 * @param backend name of the provider
 * @param options values for {@link StorageProvider#options}; missing options use their defaults
 */
public record StorageChoice(String backend, Map<String, String> options) {
    public StorageChoice {
        options = Map.copyOf(options);
    }

    /** Returns the backend with its default options. */
    public static StorageChoice of(String backend) {
        return new StorageChoice(backend, Map.of());
    }

    /**
     * Returns every backend on the class path, by name.
     *
     * @throws StorageException.Incompatible if a backend cannot be loaded
     */
    public static Map<String, StorageProvider> available() {
        Map<String, StorageProvider> found = new TreeMap<>();
        try {
            ServiceLoader.load(StorageProvider.class).forEach(p -> found.put(p.name(), p));
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new StorageException.Incompatible(
                    "cannot load a storage backend: "
                            + e
                            + (e.getCause() == null ? "" : " (" + e.getCause() + ")")
                            + ". Correct or remove its jar in PD_NODE_CLASS_PATH");
        }
        return found;
    }

    /**
     * Opens the data directory.
     *
     * <p>Throws {@link StorageException.Incompatible} if the backend is missing or unsuitable. For
     * other errors see {@link StorageProvider#open}.
     */
    public Storage open(Path directory) {
        return provider().open(directory, options);
    }

    /**
     * Opens an empty storage in a temporary directory under {@code parent}, and deletes it again.
     * Only the backend can validate its options. Throws what {@link #open} throws.
     */
    public void tryIn(Path parent) throws IOException {
        Path trial = Files.createTempDirectory(parent, ".pd-node-check");
        try {
            open(trial).close();
        } finally {
            try (Stream<Path> paths = Files.walk(trial)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    /**
     * Returns the backend's provider without opening a directory.
     *
     * @throws StorageException.Incompatible if the backend is missing or unsuitable
     */
    public StorageProvider provider() {
        Map<String, StorageProvider> found = available();
        StorageProvider provider = found.get(backend);
        if (provider == null) {
            throw new StorageException.Incompatible(
                    "storage \""
                            + backend
                            + "\" is not on the class path; available backends: "
                            + found.keySet()
                            + ". To use another backend, add its jar to PD_NODE_CLASS_PATH");
        }
        if (provider.apiVersion() != StorageProvider.API_VERSION) {
            throw new StorageException.Incompatible(
                    "storage \""
                            + backend
                            + "\" was built for storage API "
                            + provider.apiVersion()
                            + ", but this node requires "
                            + StorageProvider.API_VERSION
                            + ": use a build of the backend for this version");
        }
        if (!provider.capabilities().contains(Capability.DURABLE)) {
            throw new StorageException.Incompatible(
                    "storage \""
                            + backend
                            + "\" is not durable and would lose acknowledged writes on power"
                            + " failure: choose one of "
                            + found.keySet());
        }
        return provider;
    }
}
