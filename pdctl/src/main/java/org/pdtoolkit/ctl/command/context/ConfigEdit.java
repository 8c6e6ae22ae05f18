package org.pdtoolkit.ctl.command.context;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.cli.MarkedText;

/** Takes a context out of a configuration file; comments and order of the rest stay. */
final class ConfigEdit {
    private ConfigEdit() {}

    /** Returns whether the file had such a context in a table of its own. */
    static boolean remove(Path link, String context) throws IOException {
        if (!Files.exists(link)) {
            return false;
        }
        // People keep such files elsewhere and link them.
        Path file = link.toRealPath();
        List<String> lines = new ArrayList<>(MarkedText.read(file).lines().toList());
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
            // A comment behind the last key belongs to what follows.
            until = line.isEmpty() || line.startsWith("#") ? until : i + 1;
        }
        if (until < lines.size() && lines.get(until).isBlank()) {
            until++;
        }
        lines.subList(from, until).clear();
        // The usual context, if this was it: the key stands above all tables.
        Pattern usual = Pattern.compile("\\s*context\\s*=\\s*[\"']" + context + "[\"'].*");
        lines.removeIf(line -> usual.matcher(line).matches());
        Path whole = file.resolveSibling(file.getFileName() + ".new");
        Files.write(whole, lines);
        Files.move(whole, file, StandardCopyOption.REPLACE_EXISTING);
        return true;
    }
}
