package org.pdtoolkit.storage.h2;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.WatchedFiles;

/**
 * The {@code h2} backend, which uses three MVStores (versioned B-trees). The applied state may be
 * larger than memory.
 *
 * <p>Thread-safe.
 */
public final class H2StorageProvider implements StorageProvider {
    static final String NAME = "h2";

    private final Function<WatchedFiles, BlockFile.Opener> opener;

    /** Creates a provider. Called by {@link java.util.ServiceLoader}. */
    public H2StorageProvider() {
        opener = files -> files::open;
    }

    H2StorageProvider(BlockFile.Opener opener) {
        this.opener = files -> opener;
    }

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
        return H2Options.declared();
    }

    @Override
    public Storage open(Path directory, Map<String, String> options) {
        return DataDirectory.finishOpening(openUnchanged(directory, options));
    }

    @Override
    public Storage openUnchanged(Path directory, Map<String, String> options) {
        return H2Storage.open(directory, H2Options.parse(options), opener);
    }
}
