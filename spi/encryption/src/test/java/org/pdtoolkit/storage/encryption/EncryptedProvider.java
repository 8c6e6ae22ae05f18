package org.pdtoolkit.storage.encryption;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;

/** A backend behind the decorator. The kit's processes create a subclass by its name. */
abstract class EncryptedProvider implements StorageProvider {
    private final Encryption encryption = Encryption.with(key('a'));
    private final StorageProvider backend;

    static final class OfFile extends EncryptedProvider {
        OfFile() {
            super("file");
        }
    }

    static final class OfH2 extends EncryptedProvider {
        OfH2() {
            super("h2");
        }
    }

    /** For {@code StorageBackendGuideTest}, which builds the example plugin. */
    static final class OfExample extends EncryptedProvider {
        OfExample() {
            super("sqlite");
        }
    }

    EncryptedProvider(String name) {
        backend = backend(name);
    }

    static StorageProvider backend(String name) {
        return ServiceLoader.load(StorageProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(provider -> provider.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the key that repeats one digit. */
    static MasterKey key(char digit) {
        byte[] text = String.valueOf(digit).repeat(64).getBytes(StandardCharsets.US_ASCII);
        try {
            return MasterKey.read(new ByteArrayInputStream(text), "key " + digit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String name() {
        return backend.name();
    }

    @Override
    public int apiVersion() {
        return backend.apiVersion();
    }

    @Override
    public Set<Capability> capabilities() {
        return backend.capabilities();
    }

    @Override
    public List<StorageOption> options() {
        return backend.options();
    }

    @Override
    public Storage open(Path directory, Map<String, String> options) {
        return encryption.open(backend, directory, options);
    }

    @Override
    public Storage openUnchanged(Path directory, Map<String, String> options) {
        return encryption.openUnchanged(backend, directory, options);
    }
}
