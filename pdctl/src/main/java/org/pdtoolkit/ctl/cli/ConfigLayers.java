package org.pdtoolkit.ctl.cli;

import com.fasterxml.jackson.dataformat.toml.TomlFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.configuration2.BaseConfiguration;
import org.apache.commons.configuration2.CompositeConfiguration;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;

/** Reads configuration files; loaded only where there is one, for its libraries take their time. */
final class ConfigLayers {
    private ConfigLayers() {}

    /**
     * @param files the first that has a key counts
     * @return key, with dots between its parts, to text
     */
    static Map<String, String> read(List<Path> files) {
        CompositeConfiguration layers = new CompositeConfiguration();
        for (Path file : files) {
            layers.addConfiguration(layer(file));
        }
        Map<String, String> texts = new TreeMap<>();
        for (Iterator<String> keys = layers.getKeys(); keys.hasNext(); ) {
            String key = keys.next();
            // Not getString, which would expand ${...} inside of values.
            texts.put(key, String.valueOf(layers.getProperty(key)));
        }
        return texts;
    }

    private static BaseConfiguration layer(Path file) {
        BaseConfiguration layer = new BaseConfiguration();
        try {
            add(layer, "", Json.read(MarkedText.read(file), new TomlFactory()));
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read " + file + ": " + String.valueOf(e.getMessage()).split("\n")[0],
                    "correct the line, or move the file away",
                    e);
        }
        return layer;
    }

    private static void add(BaseConfiguration layer, String prefix, Object tree) {
        if (tree instanceof Map<?, ?> table) {
            table.forEach((name, value) -> add(layer, prefix + "." + name, value));
        } else if (tree instanceof List<?> list) {
            List<String> texts = new ArrayList<>();
            list.forEach(item -> texts.add(String.valueOf(item)));
            layer.addProperty(prefix.substring(1), String.join(",", texts));
        } else {
            layer.addProperty(prefix.substring(1), String.valueOf(tree));
        }
    }
}
