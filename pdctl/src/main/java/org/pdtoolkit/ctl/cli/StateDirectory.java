package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.pdtoolkit.ctl.render.Console;

/** The directory in which pdctl keeps the user's state: {@code ~/.local/state/pdctl}. */
public final class StateDirectory {
    private StateDirectory() {}

    /** Returns the directory, and creates it if needed so that only the user can read it. */
    public static Path create(Console console) throws IOException {
        String state = console.env("XDG_STATE_HOME");
        Path base =
                state.isEmpty() ? Path.of(console.env("HOME"), ".local", "state") : Path.of(state);
        if (!base.isAbsolute()) {
            throw new IOException("neither XDG_STATE_HOME nor HOME is an absolute path");
        }
        return Files.createDirectories(
                base.resolve("pdctl"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
}
