package org.pdtoolkit.ctl.command.snapshot;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A file that replaces its target only when it is complete and on disk. Until {@link #commit}, the
 * data is in a temporary file with mode 0600 in the target's directory. That file is deleted by
 * {@link #close}, or by a shutdown hook after SIGINT, SIGTERM or SIGHUP.
 */
final class AtomicFile implements Closeable {
    private final Path target;
    private final Thread hook = new Thread(this::discard, "pdctl-discard");
    private Path temporary;
    private FileChannel channel;
    private boolean discarded;

    /** Creates no file until {@link #open}. The target must be an absolute path. */
    AtomicFile(Path target) {
        this.target = target;
    }

    synchronized void open() throws IOException {
        Runtime.getRuntime().addShutdownHook(hook);
        // createTempFile restricts the mode to 0600. pd-backup knows this name pattern.
        temporary = Files.createTempFile(target.getParent(), ".pdctl-", ".part");
        channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
    }

    void write(byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
    }

    /** Flushes the data to disk and returns the temporary file, for verification. */
    Path sync() throws IOException {
        channel.force(true);
        return temporary;
    }

    /** Renames the synced file to the target, and makes the rename durable. */
    synchronized void commit() throws IOException {
        if (discarded) {
            throw new IOException("interrupted");
        }
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        temporary = null;
        try (FileChannel directory = FileChannel.open(target.getParent())) {
            directory.force(true);
        }
    }

    /** Returns whether the target has been replaced. */
    synchronized boolean isCommitted() {
        return channel != null && temporary == null;
    }

    private synchronized void discard() {
        discarded = true;
        try {
            if (temporary != null) {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            // The command is already failing, and its own error is the one to report.
        }
    }

    @Override
    public void close() throws IOException {
        discard();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and the hook is running or has run.
        }
        if (channel != null) {
            channel.close();
        }
    }
}
