package org.pdtoolkit.server.observe;

import java.nio.file.Path;
import org.apache.logging.log4j.Level;

/**
 * The logging settings.
 *
 * @param level the minimum level of the node's own entries
 * @param json whether to write JSON objects instead of key=value pairs
 * @param forJournal whether standard error is connected to systemd's journal
 * @param file the log file, or null for standard error
 * @param maxBytes the size at which the file is rotated
 * @param maxDays how many days rotated files are kept; 0 for no limit
 * @param maxBackups how many rotated files are kept; 0 for no limit
 */
record LogSettings(
        Level level,
        boolean json,
        boolean forJournal,
        Path file,
        long maxBytes,
        int maxDays,
        int maxBackups) {}
