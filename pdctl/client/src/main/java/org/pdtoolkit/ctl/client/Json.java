package org.pdtoolkit.ctl.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.units.PlainTree;

/**
 * JSON as plain Java values: {@code Map} (insertion-ordered), {@code List}, {@code String}, {@link
 * JsonNumber}, {@code Boolean} and {@code null}. What is written may also contain records. Only
 * commands that parse a body load this class.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    private Json() {}

    /**
     * Parses one JSON document.
     *
     * @throws CtlException with {@link Reason#INVALID_RESPONSE} if the text is not JSON
     */
    public static Object parse(String text) {
        return read(Object.class, text);
    }

    /** Like {@link #parse}, for a record of which no required field may be missing. */
    public static <T> T read(Class<T> type, String text) {
        try {
            return ApiJson.read(type, text);
        } catch (InvalidJsonException e) {
            throw invalid(e);
        }
    }

    /** Like {@link #read(Class, String)}, for a list. */
    public static <T> List<T> readList(Class<T> type, String text) {
        try {
            return ApiJson.readList(type, text);
        } catch (InvalidJsonException e) {
            throw invalid(e);
        }
    }

    /** Like {@link #read(Class, String)}, for the response of a route. */
    public static <T> T read(Route<T> route, String body) {
        try {
            return route.read(body);
        } catch (InvalidJsonException e) {
            throw invalid(e);
        }
    }

    /** Like {@link #read(Class, String)}, for JSON that is already parsed. */
    public static <T> T convert(Class<T> type, Object tree) {
        return read(type, compact(tree));
    }

    /** Returns the failure of a command whose response does not fit its type. */
    public static CtlException invalid(Exception cause) {
        return CtlException.failed(
                        "invalid response from PD: " + cause.getMessage(),
                        "check that the address is a PD client URL of a supported release, and"
                                + " that no proxy changes the responses; -o raw prints the"
                                + " response unparsed",
                        cause instanceof InvalidJsonException ? cause.getCause() : cause)
                .because(Reason.INVALID_RESPONSE);
    }

    /**
     * Returns the entries of an object whose keys are data, such as the names of settings; none if
     * the tree is no object.
     */
    @SuppressWarnings("unchecked")
    public static Map<String, Object> fields(Object tree) {
        return tree instanceof Map<?, ?> map ? (Map<String, Object>) map : Map.of();
    }

    /** Returns the plain values of a record, or of a map or list that contains records. */
    public static Object tree(Object value) {
        return parse(compact(value));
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

    /** Reads the value at the parser's current token. */
    public static Object value(JsonParser parser) throws IOException {
        return ApiJson.tree(parser);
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
            PlainTree.write(generator, tree, Json::scalar);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void scalar(JsonGenerator out, Object value) throws IOException {
        if (value instanceof JsonNumber || value instanceof Number) {
            out.writeNumber(value.toString());
        } else if (value instanceof Record) {
            ApiJson.write(value, out);
        } else {
            out.writeString(value.toString());
        }
    }
}
