package org.pdtoolkit.ctl.command.context;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.render.Console;

/** The file beside {@code config.toml} in which {@code context add} saves a password. */
final class PasswordFile {
    private PasswordFile() {}

    static Path of(Path config, String context) {
        return config.resolveSibling(context + ".password");
    }

    /** Saves the given password, or one from a prompt if it is empty, for its owner only. */
    static void save(Path file, String user, String given, Console console) throws IOException {
        String password = given;
        if (password.isEmpty()) {
            password = console.askTerminal("Password of " + user + ": ", false);
        }
        if (password == null || password.isEmpty() || password.lines().count() > 1) {
            throw CtlException.usage(
                    "user '" + user + "' needs a password of one line",
                    "type it at a terminal, set PDCTL_PASSWORD, or pass --password-file FILE");
        }
        Files.deleteIfExists(file);
        Files.createFile(
                file,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, password + "\n");
    }
}
