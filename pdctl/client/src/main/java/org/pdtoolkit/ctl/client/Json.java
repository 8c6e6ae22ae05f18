package org.pdtoolkit.ctl.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.units.PlainTree;

/**
 * JSON as plain Java values: {@code Map} (insertion-ordered), {@code List}, {@code String}, {@link
 * Num}, {@code Boolean} and {@code null}. Only commands that parse a body load this class.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    /** A JSON number, kept as text because a double cannot represent PD's 64-bit ids exactly. */
    public record Num(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private Json() {}

    /**
     * Parses one JSON document.
     *
     * @throws CtlException with {@link ExitCode#FAILED} if the text is not JSON
     */
    public static Object parse(String text) {
        try (JsonParser parser = FACTORY.createParser(text)) {
            parser.nextToken();
            Object tree = value(parser);
            if (parser.nextToken() != null) {
                throw notJson("unexpected data after the first value", null);
            }
            return tree;
        } catch (JsonProcessingException e) {
            throw notJson(e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Parses a document in a format other than JSON, such as TOML, with the given Jackson factory.
     *
     * @throws IOException if the document is malformed
     */
    public static Object read(String text, JsonFactory notation) throws IOException {
        try (JsonParser parser = notation.createParser(text)) {
            return parser.nextToken() == null ? Map.of() : value(parser);
        }
    }

    private static CtlException notJson(String why, Throwable cause) {
        return new CtlException(
                ExitCode.FAILED,
                "the response is not valid JSON: " + why,
                "check that the address is a PD client URL; -o raw prints the response unparsed",
                cause);
    }

    /** Reads the value at the parser's current token. */
    public static Object value(JsonParser parser) throws IOException {
        if (parser.currentToken() == null) {
            throw notJson("the input is empty", null);
        }
        return PlainTree.read(parser, Json::scalar);
    }

    private static Object scalar(JsonParser parser) throws IOException {
        return parser.currentToken().isNumeric() ? new Num(parser.getText()) : parser.getText();
    }

    /**
     * Returns a field of an object, or {@code null} if the field is absent or the tree is not an
     * object.
     */
    public static Object field(Object tree, String name) {
        return tree instanceof Map<?, ?> map ? map.get(name) : null;
    }

    /** Returns a field as a string, or an empty string if it is absent. */
    public static String text(Object tree, String name) {
        Object value = field(tree, name);
        return value == null ? "" : value.toString();
    }

    /** Returns a field as a list, or an empty list if it is absent or not a list. */
    public static List<?> list(Object tree, String name) {
        return items(field(tree, name));
    }

    /**
     * Returns a value as a list, or an empty list if it is none. PD sends null for an empty list.
     */
    public static List<?> items(Object tree) {
        return tree instanceof List<?> list ? list : List.of();
    }

    /** Formats a value as JSON with a two-space indent, as PD does, and a trailing newline. */
    public static String pretty(Object tree) {
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        Separators separators =
                Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator("")
                        .withArrayEmptySeparator("");
        DefaultPrettyPrinter printer =
                new DefaultPrettyPrinter(separators)
                        .withObjectIndenter(indenter)
                        .withArrayIndenter(indenter);
        return text(tree, FACTORY, printer) + "\n";
    }

    /** Formats a value as JSON on one line, without a trailing newline. */
    public static String compact(Object tree) {
        return text(tree, FACTORY, null);
    }

    /**
     * Formats a value in a format other than JSON, such as YAML, with the given Jackson factory.
     */
    public static String text(Object tree, JsonFactory notation) {
        return text(tree, notation, null);
    }

    private static String text(Object tree, JsonFactory notation, PrettyPrinter printer) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = notation.createGenerator(text)) {
            if (printer != null) {
                generator.setPrettyPrinter(printer);
            }
            PlainTree.write(
                    generator,
                    tree,
                    value ->
                            value instanceof Num || value instanceof Number
                                    ? value.toString()
                                    : null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Returns an unsigned 64-bit number. */
    public static Num unsigned(long value) {
        return new Num(Long.toUnsignedString(value));
    }
}
