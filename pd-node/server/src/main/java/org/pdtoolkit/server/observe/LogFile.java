package org.pdtoolkit.server.observe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;

/**
 * The log file. It is opened again before a line if it has been renamed or deleted, as logrotate
 * does, so that no line goes to a file without a name.
 *
 * <p>Thread-safe. Only the thread of the {@link LogQueue} writes.
 */
final class LogFile extends AbstractAppender {
    private final Path path;
    private final Supplier<Appender> opener;

    /** The open file, or null if it could not be opened. */
    private volatile Appender file;

    private Object openedKey;

    /**
     * @param opener opens the existing file
     */
    LogFile(Path path, Supplier<Appender> opener) {
        super("file", null, null, false, null);
        this.path = path;
        this.opener = opener;
        open();
    }

    /** Creates the file with mode 0600, and its directory, unless they exist. */
    static void create(Path file) throws IOException {
        if (!Files.isDirectory(file.getParent())) {
            Files.createDirectories(file.getParent());
        }
        Files.newByteChannel(
                        file,
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")))
                .close();
    }

    private void open() {
        try {
            create(path);
        } catch (IOException e) {
            throw new LogFileException(path, e);
        }
        Appender opened = opener.get();
        if (opened != null) {
            opened.start();
        }
        file = opened;
        openedKey = key();
    }

    /** Returns the device and inode that the path has now, or null if there is no such file. */
    private Object key() {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException missing) {
            return null;
        }
    }

    @Override
    public void append(LogEvent line) {
        if (file == null || openedKey == null || !openedKey.equals(key())) {
            close();
            open();
        }
        Appender target = file;
        if (target == null) {
            throw new IllegalStateException("cannot open " + path);
        }
        target.append(line);
    }

    private void close() {
        Appender old = file;
        file = null;
        if (old != null) {
            old.stop();
        }
    }

    @Override
    public boolean stop(long timeout, TimeUnit unit) {
        close();
        return super.stop(timeout, unit);
    }
}
