package org.pdtoolkit.ctl.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.pdtoolkit.ctl.cli.StateDirectory;
import org.pdtoolkit.ctl.render.Console;

/** Creates the shell's history file with permissions that let only the current user read it. */
final class HistoryFile {
    private HistoryFile() {}

    /**
     * Creates the file if needed.
     *
     * @return the file, or {@code null} if it cannot be created safely
     */
    static Path prepare(Console console) {
        try {
            Path file = StateDirectory.create(console).resolve("history");
            if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.createFile(
                        file,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
            }
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                return null;
            }
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            return file;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // Run the shell without saving history.
            return null;
        }
    }
}
