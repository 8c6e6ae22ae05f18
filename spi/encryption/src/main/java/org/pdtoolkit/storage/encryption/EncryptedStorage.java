package org.pdtoolkit.storage.encryption;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/** Encrypts what the stores of a backend treat as opaque. The backend's threading rules apply. */
final class EncryptedStorage implements Storage {
    private final Storage inner;
    private final Path directory;
    private final DataKey key;
    private final Runnable storeKey;
    private final OrderedStore ordered;
    private final SnapshotStore snapshots;
    private final RegionStore regions;

    /** Created at the first use, because the backend may refuse to return a corrupt log. */
    private LogStore log;

    private boolean keyStored;

    EncryptedStorage(Storage inner, Path directory, DataKey key, Runnable storeKey) {
        this.inner = inner;
        this.directory = directory;
        this.key = key;
        this.storeKey = storeKey;
        ordered = new EncryptedState(inner.ordered(), key, directory);
        snapshots = new EncryptedSnapshots(inner.snapshots(), key, directory);
        regions =
                inner.regions() == RegionStore.NONE
                        ? RegionStore.NONE
                        : new EncryptedRegions(inner.regions(), key, directory);
    }

    /** Returns the exception for a record that has passed the backend's checksums, but not ours. */
    static StorageException forged(Path directory, String record) {
        return Fuse.corrupt(
                directory
                        + ": "
                        + record
                        + " fails authentication. It was changed or moved, or "
                        + Encryption.KEY_FILE
                        + " is from another directory");
    }

    RecordCipher cipher() {
        return key;
    }

    @Override
    public synchronized LogStore log() {
        if (log == null) {
            log = new EncryptedLog(inner.log(), key, directory);
        }
        return log;
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public OrderedStore ordered() {
        return ordered;
    }

    @Override
    public RegionStore regions() {
        return regions;
    }

    @Override
    public void finishOpening() {
        inner.finishOpening();
        if (!keyStored) {
            storeKey.run();
            keyStored = true;
        }
    }

    @Override
    public void verifyFilesInPlace() {
        inner.verifyFilesInPlace();
    }

    @Override
    public List<Path> filesOfLog() {
        return inner.filesOfLog();
    }

    @Override
    public Optional<LogStore> logBeforeDamage() {
        return inner.logBeforeDamage().map(rest -> new EncryptedLog(rest, key, directory));
    }

    @Override
    public List<Path> filesOfState() {
        return inner.filesOfState();
    }

    @Override
    public void close() {
        inner.close();
    }
}
