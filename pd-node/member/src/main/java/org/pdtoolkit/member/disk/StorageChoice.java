package org.pdtoolkit.member.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.Directories;

/**
 * A storage backend, its options, and the encryption around it.
 *
 * @param backend name of the provider
 * @param options values for {@link StorageProvider#options}; missing options use their defaults
 */
public record StorageChoice(String backend, Map<String, String> options, Encryption encryption) {
    public StorageChoice {
        options = Map.copyOf(options);
    }

    /** Creates a choice without encryption. */
    public StorageChoice(String backend, Map<String, String> options) {
        this(backend, options, Encryption.OFF);
    }

    public StorageChoice with(Encryption other) {
        return new StorageChoice(backend, options, other);
    }

    /** Returns the backend with its default options. */
    public static StorageChoice of(String backend) {
        return new StorageChoice(backend, Map.of());
    }

    /** Returns every usable backend of the class path and the plugin directory, by name. */
    public static Map<String, StorageProvider> available() {
        Map<String, StorageProvider> found = new TreeMap<>();
        for (BackendCatalog.Entry entry : BackendCatalog.installed()) {
            entry.provider().ifPresent(provider -> found.put(entry.name(), provider));
        }
        return found;
    }

    /**
     * Opens the data directory.
     *
     * <p>Throws {@link StorageException.Incompatible} if the backend is missing or unsuitable, or
     * the encryption does not match. For other errors see {@link StorageProvider#open}.
     */
    public Storage open(Path directory) {
        return encryption.open(provider(), directory, options);
    }

    /** Like {@link #open}, but see {@link StorageProvider#openUnchanged}. */
    public Storage openUnchanged(Path directory) {
        return encryption.openUnchanged(provider(), directory, options);
    }

    /**
     * Opens an empty storage in a temporary directory under {@code parent}, and deletes it again.
     * Only the backend can validate its options. Throws what {@link #open} throws.
     */
    public void tryIn(Path parent) throws IOException {
        tryIn(parent, provider(), options);
    }

    /** Like {@link #tryIn(Path)}, for a provider that need not be installed. */
    public static void tryIn(Path parent, StorageProvider provider, Map<String, String> options)
            throws IOException {
        Path trial = Files.createTempDirectory(parent, ".pd-node-check");
        try {
            provider.open(trial, options).close();
        } finally {
            Directories.deleteAll(trial);
        }
    }

    /**
     * Returns the backend's provider without opening a directory.
     *
     * @throws StorageException.Incompatible if the backend is missing or unsuitable
     */
    public StorageProvider provider() {
        return BackendCatalog.find(backend)
                .orElseThrow(() -> new StorageException.Incompatible(whyUnavailable()));
    }

    /** Returns an error message with the problems of the jars that may have this backend. */
    private String whyUnavailable() {
        StringBuilder message =
                new StringBuilder("unknown storage backend '" + backend + "'; available backends: ")
                        .append(available().keySet());
        for (BackendCatalog.Entry entry : BackendCatalog.installed()) {
            if (entry.problem().isPresent()
                    && (entry.name().isEmpty() || entry.name().equals(backend))) {
                message.append(". ").append(entry.source()).append(" was not loaded: ");
                message.append(entry.problem().get());
            }
        }
        return message
                + ". 'pd-node storage backends' lists the jars of "
                + BackendCatalog.pluginDirectory()
                        .map(Path::toString)
                        .orElse("the plugin directory")
                + " and PD_NODE_CLASS_PATH";
    }
}
