package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.encryption.MasterKey;
import picocli.CommandLine.Option;

/** The options of the commands that create a data directory, for its encryption. */
public final class TargetKey {
    @Option(
            names = "--encrypt-with",
            paramLabel = "FILE",
            description =
                    "Encrypt the new directory with the master key in this file or"
                            + " pipe, or with -, on standard input.")
    private String file;

    @Option(
            names = "--plaintext",
            description =
                    "Do not encrypt the new directory, even if the data is from an"
                            + " encrypted member.")
    private boolean plaintext;

    public boolean readsStandardInput() {
        return "-".equals(file);
    }

    /**
     * Returns what the options ask for, if anything. Call only once, because it may read a pipe.
     */
    public Optional<Encryption> read(OfflineCommand command) throws IOException {
        if (file == null) {
            return plaintext ? Optional.of(Encryption.OFF) : Optional.empty();
        }
        if (plaintext) {
            throw command.usageError("--encrypt-with and --plaintext exclude each other");
        }
        return Optional.of(
                Encryption.with(
                        readsStandardInput()
                                ? MasterKey.read(command.streams().in(), "standard input")
                                : MasterKey.read(Path.of(file))));
    }

    /** Returns the settings that a member needs to start on a new directory. */
    public static String settings(Encryption encryption) {
        return encryption.isOn()
                ? "the directory is encrypted: the member needs a"
                        + " data-encryption-method and this master key in"
                        + " [security.encryption]"
                : "the directory is not encrypted: the member's"
                        + " data-encryption-method must be plaintext";
    }
}
