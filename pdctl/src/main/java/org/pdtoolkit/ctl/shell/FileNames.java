package org.pdtoolkit.ctl.shell;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Completes file names in the shell. */
final class FileNames {
    private static final int NAMES_MAX = 1_000;

    private FileNames() {}

    /**
     * Lists the directory part of the typed word. Directory names end with a slash.
     *
     * @param begun the typed part of the word
     * @param home the expansion of {@code ~}
     */
    static List<String> of(String begun, String home) {
        String folder = begun.substring(0, begun.lastIndexOf('/') + 1);
        String place = folder.startsWith("~/") ? home + folder.substring(1) : folder;
        boolean hidden = begun.startsWith(".", folder.length());
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(place))) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (names.size() < NAMES_MAX && name.startsWith(".") == hidden) {
                    names.add(folder + name + (Files.isDirectory(file) ? "/" : ""));
                }
            }
        } catch (IOException | InvalidPathException e) {
            // The directory cannot be read, so there are no candidates.
        }
        Collections.sort(names);
        return names;
    }
}
