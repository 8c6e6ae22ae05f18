package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Runs inside a member and polls a file through which a test controls the instrumented classes. */
public final class ControlFile {
    private static final long POLL_NANOS = 10_000_000;

    private ControlFile() {}

    /**
     * Passes the file's content to the callback, immediately and then repeatedly. The content is
     * empty while the file does not exist.
     *
     * @param property the system property with the file's path; if it is not set, the callback is
     *     never called
     */
    public static void follow(String property, Consumer<String> told) {
        String name = System.getProperty(property);
        if (name == null) {
            return;
        }
        Path file = Path.of(name);
        told.accept(read(file));
        Thread watcher = new Thread(() -> watch(file, told), property);
        watcher.setDaemon(true);
        watcher.start();
    }

    private static void watch(Path file, Consumer<String> told) {
        while (true) {
            LockSupport.parkNanos(POLL_NANOS);
            told.accept(read(file));
        }
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
