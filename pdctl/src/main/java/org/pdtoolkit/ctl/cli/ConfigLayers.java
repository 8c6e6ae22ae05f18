package org.pdtoolkit.ctl.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.toml.TomlFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.units.BomText;

/**
 * Parses and merges configuration files. This class is only loaded if a file exists, because the
 * TOML parser is slow to load.
 */
final class ConfigLayers {
    private ConfigLayers() {}

    /**
     * Reads the files into one flat map.
     *
     * @param files the files, highest precedence first
     * @return the values by dotted key
     */
    static Map<String, String> read(List<Path> files) {
        Map<String, String> texts = new TreeMap<>();
        for (Path file : files) {
            addFile(texts, file);
        }
        return texts;
    }

    private static void addFile(Map<String, String> layer, Path file) {
        try {
            add(layer, "", Json.read(BomText.read(file), new TomlFactory()));
        } catch (IOException e) {
            String line =
                    e instanceof JsonProcessingException syntax && syntax.getLocation() != null
                            ? ":" + syntax.getLocation().getLineNr()
                            : "";
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read "
                            + file
                            + line
                            + ": "
                            + String.valueOf(e.getMessage()).split("\n")[0],
                    line.isEmpty()
                            ? "fix the file or remove it"
                            : "correct that line; in TOML, a string needs double quotes",
                    e);
        }
    }

    private static void add(Map<String, String> layer, String prefix, Object tree) {
        if (tree instanceof Map<?, ?> table) {
            table.forEach((name, value) -> add(layer, prefix + "." + name, value));
        } else if (tree instanceof List<?> list) {
            List<String> texts = new ArrayList<>();
            list.forEach(item -> texts.add(String.valueOf(item)));
            layer.putIfAbsent(prefix.substring(1), String.join(",", texts));
        } else {
            layer.putIfAbsent(prefix.substring(1), String.valueOf(tree));
        }
    }
}
