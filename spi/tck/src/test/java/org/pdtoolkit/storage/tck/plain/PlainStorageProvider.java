package org.pdtoolkit.storage.tck.plain;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.DataDirectory;

/** The example backend {@code plain}. Thread-safe. */
public class PlainStorageProvider implements StorageProvider {
    /**
     * The data directories that are currently open. Needed only when an injected bug skips the file
     * lock.
     */
    final Set<Path> held = new HashSet<>();

    private final Flaw flaw;

    /**
     * Creates a provider without injected bugs. Called by {@link java.util.ServiceLoader} and the
     * kit's child processes.
     */
    public PlainStorageProvider() {
        this(Flaw.NONE);
    }

    public PlainStorageProvider(Flaw flaw) {
        this.flaw = flaw;
    }

    /** Has its bug also when the kit creates another instance of the class. */
    public static final class ClockDependent extends PlainStorageProvider {
        public ClockDependent() {
            super(Flaw.OLD_STATES_EXPIRE_BY_THE_CLOCK);
        }
    }

    Flaw flaw() {
        return flaw;
    }

    @Override
    public String name() {
        return flaw == Flaw.NAME_IN_UPPER_CASE ? "plain".toUpperCase(Locale.ROOT) : "plain";
    }

    @Override
    public int apiVersion() {
        return flaw == Flaw.ANOTHER_API_VERSION ? API_VERSION + 1 : API_VERSION;
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.DURABLE, Capability.REGIONS);
    }

    @Override
    public List<StorageOption> options() {
        return List.of();
    }

    @Override
    public Storage open(Path directory, Map<String, String> options) {
        return DataDirectory.finishOpening(openUnchanged(directory, options));
    }

    @Override
    public synchronized Storage openUnchanged(Path directory, Map<String, String> options) {
        if (!options.isEmpty() && flaw != Flaw.UNKNOWN_OPTION_ACCEPTED) {
            throw new StorageException.Incompatible(
                    "storage \"plain\" has no options, got " + options.keySet());
        }
        Storage storage = PlainStorage.open(this, directory);
        return flaw == Flaw.CHECK_RECOVERS ? DataDirectory.finishOpening(storage) : storage;
    }
}
