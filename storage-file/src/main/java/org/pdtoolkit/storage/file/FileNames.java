package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Formats and parses the names of numbered files. Names are fixed-width hexadecimal, so they sort
 * in numeric order.
 */
final class FileNames {
    private static final String TEMPORARY = ".tmp";

    private FileNames() {}

    static String name(long number, int digits) {
        String hex = Long.toHexString(number);
        return "0".repeat(digits - hex.length()) + hex;
    }

    /** Returns the temporary name that a file has until it is complete. */
    static Path temporary(Path path) {
        return path.resolveSibling(path.getFileName() + TEMPORARY);
    }

    /** Creates the directory if necessary, and deletes the temporary files left by a crash. */
    static void prepareDirectory(FileSystemOps fs, Path directory) throws IOException {
        fs.createDirectories(directory);
        for (String name : fs.list(directory)) {
            if (name.endsWith(TEMPORARY)) {
                fs.delete(directory.resolve(name));
            }
        }
    }

    /**
     * Returns the numbers of the files with the suffix, in ascending order. Ignores other files.
     */
    static List<Long> numbers(FileSystemOps fs, Path directory, String suffix, int digits)
            throws IOException {
        return list(fs, directory).stream()
                .filter(name -> name.length() == digits + suffix.length())
                .filter(name -> name.endsWith(suffix))
                .map(name -> name.substring(0, digits))
                .filter(hex -> hex.matches("[0-9a-f]+"))
                .map(hex -> Long.parseUnsignedLong(hex, 16))
                .sorted(Long::compareUnsigned)
                .toList();
    }

    /** Returns the names in the directory, or none if it does not exist. */
    static List<String> list(FileSystemOps fs, Path directory) throws IOException {
        try {
            return fs.list(directory);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Returns the files with the suffix in order, or the directory if there are none. */
    static List<Path> filesOrDirectory(FileSystemOps fs, Path directory, String suffix)
            throws IOException {
        List<Path> files =
                list(fs, directory).stream()
                        .filter(name -> name.endsWith(suffix))
                        .map(directory::resolve)
                        .toList();
        return files.isEmpty() ? List.of(directory) : files;
    }
}
