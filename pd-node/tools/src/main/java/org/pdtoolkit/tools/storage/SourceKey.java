package org.pdtoolkit.tools.storage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.encryption.MasterKey;
import picocli.CommandLine.Option;

/** The option of the commands that read a data directory, which may be encrypted. */
final class SourceKey {
    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description =
                    "File or pipe with the master key, if DIR is encrypted."
                            + " Default: the file from which the member last read it.")
    private Path file;

    /** Returns the encryption with which to open a directory. */
    Encryption of(Path directory) {
        Optional<String> source = Encryption.keySource(directory);
        if (source.isEmpty()) {
            return Encryption.OFF;
        }
        if (file != null) {
            return Encryption.with(MasterKey.read(file));
        }
        // A name under /dev or /proc, as of a pipe, meant another file to another process.
        if (!source.get().matches("/(?!dev/(fd/|std)|proc/).*")
                || !Files.isRegularFile(Path.of(source.get()))) {
            throw new StorageException.Incompatible(
                    ("%s is encrypted, and its master key is no longer available at"
                                    + " %s; nothing was changed. Give the key with"
                                    + " --master-key FILE")
                            .formatted(directory, source.get()));
        }
        return Encryption.with(MasterKey.read(Path.of(source.get())));
    }
}
