package org.pdtoolkit.ctl.command.context;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.pdtoolkit.ctl.client.Credentials;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.render.Console;

/** The file beside {@code config.toml} in which {@code context add} saves a password. */
final class PasswordFile {
    private PasswordFile() {}

    static Path of(Path config, String context) {
        return config.resolveSibling(context + ".password");
    }

    /** Saves the password from the environment, or else from a prompt, for its owner only. */
    static void save(Path file, Credentials credentials, Console console) throws IOException {
        String password = credentials.password();
        if (password.isEmpty()) {
            password = console.askTerminal("Password of " + credentials.user() + ": ", false);
        }
        if (password == null || password.isEmpty() || password.lines().count() > 1) {
            throw CtlException.usage(
                    "user '" + credentials.user() + "' needs a password of one line",
                    "type it at a terminal, set PDCTL_PASSWORD, or pass --password-file FILE");
        }
        Files.deleteIfExists(file);
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, password + "\n");
    }
}
