package org.pdtoolkit.storage.encryption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * Opens the data directories of any backend with or without encryption, and refuses one that does
 * not match. Such a refusal is a {@link StorageException.Incompatible}, and changes no file.
 *
 * @param key the master key, or empty if encryption is off
 * @param previousKey the file of the master key that {@code key} replaces. It is read only while
 *     the directory still needs it
 */
public record Encryption(Optional<MasterKey> key, Optional<Path> previousKey) {
    public static final Encryption OFF = new Encryption(Optional.empty(), Optional.empty());

    /** The file with the wrapped data key, without which the directory cannot be read. */
    public static final String KEY_FILE = "ENCRYPTION";

    public static Encryption with(MasterKey key) {
        return new Encryption(Optional.of(key), Optional.empty());
    }

    public boolean isOn() {
        return key.isPresent();
    }

    /**
     * Returns where a directory's master key was last read from, or empty if the directory is not
     * encrypted.
     *
     * @throws StorageException.Corrupt if the data key is damaged or lost
     */
    public static Optional<String> keySource(Path directory) {
        return keyFile(directory).map(KeyFile::source);
    }

    private static Optional<KeyFile> keyFile(Path directory) {
        try {
            Optional<KeyFile> file =
                    Files.isDirectory(directory) ? KeyFile.read(directory) : Optional.empty();
            if (file.isEmpty() && isMarked(directory)) {
                throw Fuse.corrupt(
                        directory.resolve(KEY_FILE),
                        0,
                        "no file",
                        "the data key of this encrypted directory");
            }
            return file;
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    private static boolean isMarked(Path directory) throws IOException {
        return Files.isDirectory(directory)
                && StorageFormat.needs(directory, StorageFormat.ENCRYPTION);
    }

    /**
     * Checks that a directory is either not encrypted, or that its data key can be unwrapped.
     *
     * @return whether it is encrypted
     * @throws StorageException.Corrupt if encryption is on, and the data key is damaged or lost
     */
    public boolean unlocks(Path directory) {
        if (isOn()) {
            return keyFile(directory).map(file -> unwrap(directory, file)).isPresent();
        }
        try {
            if (Files.exists(directory.resolve(KEY_FILE)) || isMarked(directory)) {
                throw new StorageException.Incompatible(
                        directory
                                + " is encrypted, but encryption is not configured;"
                                + " nothing was changed. Set"
                                + " data-encryption-method and the master key in"
                                + " [security.encryption], or make a"
                                + " plain copy with 'pd-node storage convert --plaintext'");
            }
            return false;
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    private byte[] unwrap(Path directory, KeyFile file) {
        MasterKey master = key.orElseThrow();
        return file.unwrap(master)
                .or(() -> previousKey.map(MasterKey::read).flatMap(file::unwrap))
                .orElseThrow(() ->
                        new StorageException.Incompatible(
                                ("wrong master key: %s was encrypted with another"
                                                + " key than the one in %s%s; nothing"
                                                + " was changed. Its key was last"
                                                + " read from %s. To change the key,"
                                                + " name the old file as previous-master-key")
                                        .formatted(
                                                directory,
                                                master.source(),
                                                previousKey.map(old -> " or " + old).orElse(""),
                                                file.source())));
    }

    /** Like {@link StorageProvider#open}. */
    public Storage open(StorageProvider backend, Path directory, Map<String, String> options) {
        if (isOn()) {
            return DataDirectory.finishOpening(openUnchanged(backend, directory, options));
        }
        unlocks(directory);
        return backend.open(directory, options);
    }

    /**
     * Like {@link StorageProvider#openUnchanged}. {@link Storage#finishOpening} stores the data key
     * of a new directory, and wraps that of an existing one with a new master key.
     */
    public Storage openUnchanged(
            StorageProvider backend, Path directory, Map<String, String> options) {
        if (!isOn()) {
            unlocks(directory);
            return backend.openUnchanged(directory, options);
        }
        // The key comes first, because a backend need not open a directory without changing it.
        Optional<KeyFile> stored = keyFile(directory);
        byte[] secret = stored.map(file -> unwrap(directory, file)).orElseGet(DataKey::newSecret);
        Storage inner = backend.openUnchanged(directory, options);
        if (stored.isEmpty() && hasData(inner)) {
            inner.close();
            throw new StorageException.Incompatible(
                    directory
                            + " is not encrypted, but encryption is configured;"
                            + " nothing was changed. Make an encrypted"
                            + " copy with 'pd-node storage convert --encrypt-with FILE', or set"
                            + " data-encryption-method to plaintext");
        }
        return new EncryptedStorage(
                inner, directory, new DataKey(secret), () -> store(directory, stored, secret));
    }

    private static boolean hasData(Storage storage) {
        try {
            return storage.log().metadata().isPresent()
                    || storage.ordered().applied().index() > 0
                    || storage.snapshots().latest().isPresent();
        } catch (StorageException.Corrupt e) {
            return true;
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    /** Writes the key file if it is out of date, and then the mark that older releases refuse. */
    private void store(Path directory, Optional<KeyFile> stored, byte[] secret) {
        MasterKey master = key.orElseThrow();
        try {
            if (stored.filter(file -> file.source().equals(master.source()))
                    .flatMap(file -> file.unwrap(master))
                    .isEmpty()) {
                KeyFile.of(secret, master).write(directory);
            } else {
                // An earlier process may have been killed between its rename and its sync.
                DurableFiles.syncDirectory(directory);
            }
            if (!isMarked(directory)) {
                StorageFormat.of(directory)
                        .orElseThrow()
                        .write(directory, StorageFormat.ENCRYPTION);
            }
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    static StorageException failure(Path directory, IOException e) {
        return DurableFiles.isOutOfSpace(directory.resolve(KEY_FILE), 0, e)
                ? Fuse.full(directory, e)
                : new Fuse().fail("access", directory, e);
    }
}
