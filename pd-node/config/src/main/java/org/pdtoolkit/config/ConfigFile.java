package org.pdtoolkit.config;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.dataformat.toml.TomlFactory;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.units.BomText;
import org.pdtoolkit.units.PlainTree;
import org.pdtoolkit.units.YamlReader;

/**
 * Reads a configuration file, in TOML (PD) or YAML (etcd), into dotted keys and raw values. The
 * values are validated later.
 */
public final class ConfigFile {
    /** The maximum file size, which prevents loading an unrelated large file into memory. */
    public static final long FILE_BYTES_MAX = 1 << 20;

    /** The limit on what the names of sections repeat. */
    private static final long EXPANDED_CHARS_MAX = 8 * FILE_BYTES_MAX;

    private static final int DEPTH_MAX = 32;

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
     * @param values the values by dotted key, in file order: Long, BigDecimal, Double, Boolean,
     *     String, List, Map or null
     */
    record Content(Map<String, Object> values, boolean yaml) {}

    private ConfigFile() {}

    /**
     * Reads the whole file.
     *
     * @throws ConfigValueException if the file cannot be read or parsed; the message includes the
     *     path
     */
    static Content read(Path file) throws ConfigValueException {
        Map<?, ?> root;
        boolean yaml;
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
            root = yaml ? YamlTree.parse(text) : toml(text);
        } catch (YamlReader.Refusal e) {
            throw new ConfigValueException(
                    "configuration file %s, line %d is not valid YAML: %s; %s"
                            .formatted(file, e.line, e.getMessage(), e.hint));
        } catch (JacksonException e) {
            String where = e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
            throw new ConfigValueException(
                    "configuration file "
                            + file
                            + where
                            + " is not valid TOML: "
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
        Map<String, Object> values = new LinkedHashMap<>();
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
            Path file, String prefix, Map<?, ?> node, Map<String, Object> values, long before)
            throws ConfigValueException {
        long characters = before;
        for (Map.Entry<?, ?> field : node.entrySet()) {
            String key = (prefix.isEmpty() ? "" : prefix + ".") + field.getKey();
            Object value = field.getValue();
            characters += key.length();
            if (characters > EXPANDED_CHARS_MAX) {
                throw new ConfigValueException(
                        "configuration file %s has more than 8 MiB of keys; shorten their names"
                                .formatted(file));
            }
            if (value instanceof Map<?, ?> table) {
                characters = flatten(file, key, table, values, characters);
            } else if (!values.containsKey(key)) {
                values.put(key, value);
            } else if (!Objects.equals(values.get(key), value)) {
                throw new ConfigValueException(
                        "configuration file %s sets %s twice, to different values; remove one"
                                .formatted(file, key));
            }
        }
        return characters;
    }

    static Map<?, ?> toml(String text) throws IOException {
        TomlFactory factory = new TomlFactory();
        factory.setStreamReadConstraints(
                StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build());
        try (JsonParser parser = factory.createParser(text)) {
            parser.nextToken();
            return (Map<?, ?>)
                    PlainTree.read(
                            parser,
                            token ->
                                    scalar(token) instanceof BigDecimal number
                                                    && token.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                                            ? number.stripTrailingZeros()
                                            : scalar(token));
        }
    }

    /** Returns a Long, a BigDecimal, or the text of anything else. */
    static Object scalar(JsonParser parser) throws IOException {
        if (!parser.currentToken().isNumeric()
                || !Double.isFinite(parser.getNumberValue().doubleValue())) {
            return parser.getText();
        }
        BigDecimal number = new BigDecimal(parser.getNumberValue().toString());
        return parser.isExpectedNumberIntToken() && number.unscaledValue().bitLength() < Long.SIZE
                ? (Object) number.longValue()
                : number;
    }

    /** Returns a value with BigDecimal for each finite Double, which YAML's floats are. */
    static Object exact(Object value) {
        if (value instanceof Map<?, ?> fields) {
            Map<Object, Object> copy = new LinkedHashMap<>(fields);
            copy.replaceAll((name, inner) -> exact(inner));
            return copy;
        } else if (value instanceof Double number) {
            return Double.isFinite(number) ? BigDecimal.valueOf(number) : number.toString();
        }
        return value instanceof List<?> items
                ? items.stream().map(ConfigFile::exact).toList()
                : value;
    }

    /** Returns a value as it would be written in a flag. */
    static String text(Object value) {
        return value instanceof List<?> items
                ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
                : Objects.toString(value, "");
    }
}
