package org.pdtoolkit.ctl.cli;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Function;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ProcessExit;

/**
 * A file that replaces its target only when it is complete and on disk. Until {@link #commit}, the
 * data is in a temporary file with mode 0600 in the target's directory. That file is deleted by
 * {@link #close}, or by a shutdown hook after SIGINT, SIGTERM or SIGHUP.
 */
public final class AtomicFile implements Closeable {
    private final Path target;
    private final Runnable hook = this::discard;
    private Path temporary;
    private FileChannel channel;
    private boolean discarded;

    /** Creates no file until {@link #open}. The target must be an absolute path. */
    public AtomicFile(Path target) {
        this.target = target;
    }

    /**
     * Validates the file name and returns its absolute path, with a symbolic link resolved.
     *
     * @param action names the command in errors, such as "save a snapshot"
     */
    public static Path target(String name, String action, String example) {
        Function<String, CtlException> invalid =
                why ->
                        CtlException.usage(
                                "cannot " + action + " to '" + name + "': " + why,
                                "name a file in a writable directory, for example: " + example);
        if (name.isEmpty() || name.equals("-") || name.endsWith("/")) {
            throw invalid.apply("expected the name of a regular file");
        }
        try {
            Path path = Path.of(name).toAbsolutePath();
            if (Files.exists(path)) {
                if (!Files.isRegularFile(path)) {
                    throw invalid.apply("it exists and is not a regular file");
                }
                path = path.toRealPath();
            } else if (Files.isSymbolicLink(path)) {
                throw invalid.apply("it is a broken symbolic link");
            }
            Path directory = path.getParent();
            if (!Files.isDirectory(directory)) {
                throw invalid.apply("there is no directory " + directory);
            }
            if (!Files.isWritable(directory)) {
                throw invalid.apply("the directory " + directory + " is not writable");
            }
            return path;
        } catch (IOException | InvalidPathException e) {
            throw invalid.apply(e.getMessage());
        }
    }

    public synchronized void open() throws IOException {
        ProcessExit.addCleanUp(hook);
        // createTempFile restricts the mode to 0600. pd-backup knows this name pattern.
        temporary = Files.createTempFile(target.getParent(), ".pdctl-", ".part");
        channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
    }

    public void write(byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
    }

    /** Returns an unbuffered stream to the open file. It need not be closed. */
    public OutputStream stream() {
        return Channels.newOutputStream(channel);
    }

    /** Flushes the data to disk and returns the temporary file, for verification. */
    public Path sync() throws IOException {
        channel.force(true);
        return temporary;
    }

    /** Renames the synced file to the target, and makes the rename durable. */
    public synchronized void commit() throws IOException {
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
    public synchronized boolean isCommitted() {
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
        ProcessExit.removeCleanUp(hook);
        if (channel != null) {
            channel.close();
        }
    }
}
