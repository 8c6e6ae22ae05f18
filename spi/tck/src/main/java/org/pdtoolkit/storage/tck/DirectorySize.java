package org.pdtoolkit.storage.tck;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** Computes the total size of the files under a directory, or 0 if the directory does not exist. */
final class DirectorySize {
    private DirectorySize() {}

    static long of(Path directory) {
        if (!Files.exists(directory)) {
            return 0;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).mapToLong(DirectorySize::size).sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static long of(SimulatedDisk disk) {
        return disk.files().values().stream().mapToLong(Integer::longValue).sum();
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
