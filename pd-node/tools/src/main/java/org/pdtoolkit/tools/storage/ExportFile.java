package org.pdtoolkit.tools.storage;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * An output file that is written under a temporary name, synced, and then renamed atomically. A
 * device or pipe is written directly. Only the owner can read the file, because it contains all
 * data.
 */
public final class ExportFile implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path target;
    private final Path temporaryPath;
    private final FileChannel channel;
    private final OutputStream stream;

    private ExportFile(Path target, Path made, FileChannel channel) {
        this.target = target;
        this.temporaryPath = made;
        this.channel = channel;
        this.stream = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    }

    /**
     * Opens the output.
     *
     * @throws OfflineException if the path is a directory
     */
    public static ExportFile create(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new OfflineException(
                    ExitCode.USAGE, file + ": is a directory; give the name of the output file");
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return new ExportFile(file, null, FileChannel.open(file, StandardOpenOption.WRITE));
        }
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath().normalize();
        String name = target.getFileName() + "." + ProcessHandle.current().pid();
        Path made = target.resolveSibling(name + DurableFiles.TEMPORARY);
        FileChannel channel =
                DurableFiles.open(made, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        return new ExportFile(target, made, channel);
    }

    public OutputStream stream() {
        return stream;
    }

    /** Syncs the file and renames it to its final name. */
    public void publish() throws IOException {
        stream.flush();
        if (temporaryPath != null) {
            channel.force(true);
            channel.close();
            DurableFiles.rename(temporaryPath, target);
            DurableFiles.syncDirectory(target.getParent());
        }
    }

    /** Closes the file, and deletes it unless {@link #publish} was called. */
    @Override
    public void close() throws IOException {
        channel.close();
        if (temporaryPath != null) {
            Files.deleteIfExists(temporaryPath);
        }
    }
}
