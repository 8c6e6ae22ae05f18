package org.pdtoolkit.ctl.command.context;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.pdtoolkit.units.BomText;

/**
 * Removes a context from a configuration file, preserving comments and the order of other lines.
 */
final class ConfigEdit {
    private ConfigEdit() {}

    /** Removes the context's TOML table. Returns false if the file has no such table. */
    static boolean remove(Path link, String context) throws IOException {
        if (!Files.exists(link)) {
            return false;
        }
        // Resolve symbolic links, so that the edit changes the target file instead of replacing the
        // link.
        Path file = link.toRealPath();
        List<String> lines = new ArrayList<>(BomText.read(file).lines().toList());
        Pattern head =
                Pattern.compile("\\s*\\[\\s*contexts\\s*\\.\\s*\"?" + context + "\"?\\s*].*");
        int from = 0;
        while (from < lines.size() && !head.matcher(lines.get(from)).matches()) {
            from++;
        }
        if (from == lines.size()) {
            return false;
        }
        int until = from + 1;
        for (int i = until; i < lines.size() && !lines.get(i).strip().startsWith("["); i++) {
            String line = lines.get(i).strip();
            // Remove lines only up to the table's last key. Comments after that key describe the
            // next table and must stay.
            until = line.isEmpty() || line.startsWith("#") ? until : i + 1;
        }
        if (until < lines.size() && lines.get(until).isBlank()) {
            until++;
        }
        lines.subList(from, until).clear();
        // Also remove the top-level key that names this context as the default.
        Pattern usual = Pattern.compile("\\s*context\\s*=\\s*[\"']" + context + "[\"'].*");
        lines.removeIf(line -> usual.matcher(line).matches());
        Path whole = file.resolveSibling(file.getFileName() + ".new");
        Files.write(whole, lines);
        Files.move(whole, file, StandardCopyOption.REPLACE_EXISTING);
        return true;
    }
}
