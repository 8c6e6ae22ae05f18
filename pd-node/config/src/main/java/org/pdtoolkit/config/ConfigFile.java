package org.pdtoolkit.config;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.units.BomText;

/**
 * Reads a configuration file, in TOML (PD) or YAML (etcd), into dotted keys and raw values. The
 * values are validated later.
 */
public final class ConfigFile {
    /** The maximum file size, which prevents loading an unrelated large file into memory. */
    public static final long FILE_BYTES_MAX = 1 << 20;

    /** The limit on what aliases and the names of sections repeat. */
    static final long EXPANDED_CHARS_MAX = 8 * FILE_BYTES_MAX;

    /** The maximum nesting depth of a setting's value. */
    private static final int VALUE_DEPTH_MAX = 4;

    /** The content of pipes, which a reload would otherwise find empty. */
    private static final Map<Path, byte[]> PIPES = new ConcurrentHashMap<>();

    /**
     * Matches the start of a line that YAML allows as its first and TOML does not: a directive, a
     * document marker, a collection, an anchor, a tag, or a key with a colon.
     */
    private static final Pattern YAML_START =
            Pattern.compile("[%{&!]|---|-\\s|(?:[\\w.-]+|\"[^\"]*\"|'[^']*')\\s*:");

    /**
     * The content of a file.
     *
     * @param values the values by dotted key, in file order
     */
    record Content(Map<String, JsonNode> values, boolean yaml) {}

    private ConfigFile() {}

    /**
     * Reads the whole file.
     *
     * @throws ConfigValueException if the file cannot be read or parsed; the message includes the
     *     path
     */
    static Content read(Path file) throws ConfigValueException {
        JsonNode root;
        boolean yaml = false;
        try {
            FileAccess.requireReadable(file);
            if (!Files.exists(file) || Files.isDirectory(file)) {
                String kind = Files.exists(file) ? "is not a file" : "does not exist";
                throw new ConfigValueException("configuration file " + file + " " + kind);
            }
            byte[] content = content(file);
            if (content.length > FILE_BYTES_MAX) {
                throw new ConfigValueException(
                        "configuration file " + file + " is larger than 1 MiB");
            }
            String text = BomText.decode(content);
            yaml = isYaml(file, text);
            root = yaml ? YamlTree.read(text) : TomlTree.read(text);
        } catch (JacksonException e) {
            String where = e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
            throw new ConfigValueException(
                    "configuration file "
                            + file
                            + where
                            + (yaml ? " is not valid YAML: " : " is not valid TOML: ")
                            + e.getOriginalMessage());
        } catch (CharacterCodingException e) {
            throw new ConfigValueException("configuration file " + file + " is not UTF-8 text");
        } catch (IOException e) {
            throw new ConfigValueException(
                    "configuration file "
                            + file
                            + " cannot be read: "
                            + FileAccess.explain(e).orElse(e.toString()));
        }
        Map<String, JsonNode> values = new LinkedHashMap<>();
        flatten(file, "", root, values, 0);
        return new Content(values, yaml);
    }

    /** Reads a file or a pipe, up to one byte beyond the limit. */
    private static byte[] content(Path file) throws IOException {
        boolean pipe = !Files.isRegularFile(file);
        if (pipe && PIPES.containsKey(file)) {
            return PIPES.get(file);
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes((int) FILE_BYTES_MAX + 1);
            if (pipe) {
                PIPES.put(file, content);
            }
            return content;
        }
    }

    /** Returns whether the extension or the first line denotes YAML. JSON is a subset of YAML. */
    private static boolean isYaml(Path file, String text) {
        return file.toString().toLowerCase(Locale.ROOT).matches(".*\\.(ya?ml|json)")
                || text.lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .findFirst()
                        .filter(line -> YAML_START.matcher(line).lookingAt())
                        .isPresent();
    }

    /** Adds the values under their dotted keys, and returns the length of all keys so far. */
    private static long flatten(
            Path file, String prefix, JsonNode node, Map<String, JsonNode> values, long before)
            throws ConfigValueException {
        long characters = before;
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            String key = prefix.isEmpty() ? field.getKey() : prefix + "." + field.getKey();
            JsonNode value = field.getValue();
            characters += key.length();
            if (characters > EXPANDED_CHARS_MAX) {
                throw new ConfigValueException(
                        "configuration file %s has more than 8 MiB of keys; shorten their names"
                                .formatted(file));
            }
            if (value.isObject()) {
                characters = flatten(file, key, value, values, characters);
            } else if (!values.computeIfAbsent(key, first -> value).equals(value)) {
                throw new ConfigValueException(
                        "configuration file %s sets %s twice, to different values; remove one"
                                .formatted(file, key));
            }
        }
        return characters;
    }

    /** Returns a value as Long, BigDecimal, Boolean, String, List, Map or null. */
    static Object toJava(JsonNode value) {
        return toJava(value, VALUE_DEPTH_MAX);
    }

    private static Object toJava(JsonNode value, int depthLeft) {
        if (value.isNull()) {
            return null;
        }
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        if (value.isNumber() && Double.isFinite(value.doubleValue())) {
            return value.isIntegralNumber() && value.canConvertToLong()
                    ? (Object) value.longValue()
                    : value.decimalValue();
        }
        if (value.isValueNode() || depthLeft == 0) {
            return value.asText();
        }
        if (value.isArray()) {
            List<Object> items = new ArrayList<>();
            value.forEach(item -> items.add(toJava(item, depthLeft - 1)));
            return items;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        value.properties()
                .forEach(field ->
                        fields.put(field.getKey(), toJava(field.getValue(), depthLeft - 1)));
        return fields;
    }

    /** Returns a value as it would be written in a flag. */
    static String text(JsonNode value) {
        if (value.isNull()) {
            return "";
        }
        if (!value.isArray()) {
            return value.asText();
        }
        List<String> items = new ArrayList<>();
        value.forEach(item -> items.add(item.isValueNode() ? item.asText() : item.toString()));
        return String.join(",", items);
    }
}
