package org.pdtoolkit.server.observe;

import java.io.IOException;
import java.nio.file.Path;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * Thrown if the log file cannot be written. The message is for the user and names the file and the
 * cause.
 */
public final class LogFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LogFileException(Path file, IOException cause) {
        super(
                "cannot write log file " + FileAccess.explain(cause).orElse(file + ": " + cause),
                cause);
    }
}
