package org.pdtoolkit.storage.file;

import java.io.IOException;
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

    /** Deletes the temporary files left by a crash. */
    static void deleteTemporaryFiles(FileSystemOps fs, Path directory) throws IOException {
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
        return fs.list(directory).stream()
                .filter(name -> name.length() == digits + suffix.length())
                .filter(name -> name.endsWith(suffix))
                .map(name -> name.substring(0, digits))
                .filter(hex -> hex.matches("[0-9a-f]+"))
                .map(hex -> Long.parseUnsignedLong(hex, 16))
                .sorted(Long::compareUnsigned)
                .toList();
    }
}
