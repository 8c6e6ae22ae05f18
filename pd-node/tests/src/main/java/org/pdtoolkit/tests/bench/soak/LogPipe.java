package org.pdtoolkit.tests.bench.soak;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes a member's output a named pipe whose reader can stall, as a journal or a container's log
 * driver does. The output is copied to a file with the suffix {@code .txt}.
 *
 * <p>Thread-safe.
 */
final class LogPipe implements AutoCloseable {
    /** More than a pipe holds on any page size. */
    private static final int FILL_BYTES = 2 << 20;

    private static final int END = 1;

    private final Path path;
    private final Path copy;
    private final RandomAccessFile pipe;
    private boolean stalled;

    LogPipe(Path path) throws IOException {
        this.path = path;
        copy = Path.of(path + ".txt");
        Files.createDirectories(path.getParent());
        if (new ProcessBuilder("mkfifo", path.toString()).start().onExit().join().exitValue()
                != 0) {
            throw new IOException("mkfifo " + path + " failed");
        }
        // Open for writing too, so that the pipe outlives a killed member.
        pipe = new RandomAccessFile(path.toFile(), "rw");
        start(this::copy);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "log-pipe");
        thread.setDaemon(true);
        thread.start();
    }

    private void copy() {
        byte[] bytes = new byte[8_192];
        try (RandomAccessFile in = pipe;
                OutputStream out = new FileOutputStream(copy.toFile())) {
            for (boolean ended = false; !ended; ) {
                awaitResume();
                int read = in.read(bytes);
                int kept = 0;
                for (int i = 0; i < read; i++) {
                    ended |= bytes[i] == END;
                    if (bytes[i] != 0 && bytes[i] != END) {
                        bytes[kept++] = bytes[i];
                    }
                }
                out.write(bytes, 0, kept);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void awaitResume() throws InterruptedIOException {
        try {
            while (stalled) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    /** Stops reading and fills the pipe with zeros, so that the member's next line blocks. */
    synchronized void stall() {
        stalled = true;
        start(() -> {
            try {
                pipe.write(new byte[FILL_BYTES]);
            } catch (IOException closed) {
                // The run has ended.
            }
        });
    }

    synchronized void resume() {
        stalled = false;
        notifyAll();
    }

    /** Returns Netty's reports of leaked buffers in the part of the log that has been read. */
    List<String> leaks() {
        try (Stream<String> lines = Files.lines(copy, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains("logger=ResourceLeakDetector")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        resume();
        try {
            pipe.write(END);
            Files.delete(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
