package org.pdtoolkit.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.jr.ob.JSON;
import com.fasterxml.jackson.jr.ob.JacksonJrExtension;
import com.fasterxml.jackson.jr.ob.api.ExtensionContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.units.PlainTree;

/**
 * Maps records to JSON and back, with jackson-jr. Thread-safe.
 *
 * <p>A field has the name of its component in snake case, unless it is {@link Named}. It is
 * required unless it is {@link Omitted}, {@link Nullable} or {@link Added}. Unknown fields are
 * ignored.
 *
 * <p>A component is a {@code long}, {@code int}, {@code double} or {@code boolean}, a {@code
 * String}, an {@code Instant}, a record, or a {@code List} or a {@code Map} of these. A list or map
 * that is null, as Go writes an empty one, reads as empty. An {@code Object} is any JSON, which
 * reads as a tree of maps, lists, strings, booleans and {@link JsonNumber}s. A record that is only
 * written may also have enums, whose names are written in lower case.
 *
 * <p>The methods that read throw {@link InvalidJsonException}.
 */
public final class ApiJson {
    private static final JsonFactory FACTORY = new JsonFactory();

    /** Loads the library on first use, which a command that only passes JSON on does not need. */
    private static final class Mapper extends JacksonJrExtension {
        static final JSON INSTANCE =
                JSON.builder(FACTORY)
                        .register(new Mapper())
                        .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
                        .disable(JSON.Feature.FLUSH_AFTER_WRITE_VALUE)
                        .build();

        @Override
        protected void register(ExtensionContext context) {
            context.insertProvider(new RecordWriter()).insertModifier(new StrictReaders());
        }
    }

    /** The form of a document. */
    enum Shape {
        ONE,
        LIST,
        MAP
    }

    /** Reads the elements of a streamed list or map. */
    public interface Elements {
        /** Reads the element at the parser's current token, and returns whether to continue. */
        boolean read(JsonParser in) throws IOException;
    }

    private ApiJson() {}

    /** Reads a document that is one value. */
    public static <T> T read(Class<T> type, String json) {
        return type.cast(read(Shape.ONE, type, json));
    }

    /** Reads a document that is a list. */
    @SuppressWarnings("unchecked")
    public static <T> List<T> readList(Class<T> type, String json) {
        return (List<T>) read(Shape.LIST, type, json);
    }

    /** Reads the value at a parser's current token, for a caller that streams a long list. */
    public static <T> T read(Class<T> type, JsonParser in) throws IOException {
        return type.cast(value(Shape.ONE, type, in));
    }

    /**
     * Reads a record of which one list or map is too large to hold. Passes its elements on, except
     * null ones, and skips any other list or map. All of them are empty in the result.
     */
    static <T> T stream(Class<T> type, String field, InputStream body, Elements elements)
            throws IOException {
        try (JsonParser in = FACTORY.createParser(body)) {
            in.nextToken();
            T rest = stream(type, field, in, elements);
            // Reads the end of the body, so that a truncated response fails.
            if (in.getParsingContext().inRoot()) {
                in.nextToken();
            }
            return rest;
        }
    }

    static <T> T stream(Class<T> type, String field, JsonParser in, Elements elements)
            throws IOException {
        Map<String, Object> rest = new HashMap<>();
        StrictReaders.expect(in, JsonToken.START_OBJECT, "an object");
        while (in.nextToken() == JsonToken.FIELD_NAME) {
            String name = in.currentName();
            boolean nested = in.nextToken().isStructStart();
            rest.put(name, nested ? null : tree(in));
            if (!name.equals(field) || !nested) {
                in.skipChildren();
            } else if (!readElements(expectContainer(type, field, in), elements)) {
                break;
            }
        }
        return convert(type, rest);
    }

    private static JsonParser expectContainer(Class<?> record, String field, JsonParser in)
            throws IOException {
        boolean isMap =
                RecordField.of(record).stream()
                        .anyMatch(one ->
                                one.name().equals(field)
                                        && one.accessor().getReturnType() == Map.class);
        return isMap
                ? StrictReaders.expect(in, JsonToken.START_OBJECT, "an object")
                : StrictReaders.expect(in, JsonToken.START_ARRAY, "a list");
    }

    /** Passes on the elements of a document that is a list. */
    static void streamList(InputStream body, Elements elements) throws IOException {
        try (JsonParser in = FACTORY.createParser(body)) {
            if (in.nextToken() != JsonToken.VALUE_NULL) {
                readElements(StrictReaders.expect(in, JsonToken.START_ARRAY, "a list"), elements);
            }
        }
    }

    private static boolean readElements(JsonParser in, Elements elements) throws IOException {
        while (!in.nextValue().isStructEnd()) {
            if (!in.hasToken(JsonToken.VALUE_NULL) && !elements.read(in)) {
                return false;
            }
        }
        return true;
    }

    /** Reads a value from a tree, such as a part of a file that a user wrote in YAML. */
    public static <T> T convert(Class<T> type, Object tree) {
        return read(type, write(tree));
    }

    static Object read(Shape shape, Class<?> type, String json) {
        try (JsonParser in = FACTORY.createParser(json)) {
            if (in.nextToken() == null) {
                throw new InvalidJsonException("not valid JSON: the input is empty");
            }
            Object value = value(shape, type, in);
            if (in.nextToken() != null) {
                throw new InvalidJsonException(
                        "not valid JSON: unexpected data after the first value");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw new InvalidJsonException("not valid JSON: " + e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object value(Shape shape, Class<?> type, JsonParser in) throws IOException {
        if (shape == Shape.ONE && type == Object.class) {
            return tree(in);
        } else if (in.hasToken(JsonToken.VALUE_NULL)) {
            if (shape == Shape.ONE) {
                throw InvalidJsonException.mistyped("", "null", "a value");
            }
            return shape == Shape.LIST ? List.of() : Map.of();
        }
        try {
            return switch (shape) {
                case ONE -> Mapper.INSTANCE.beanFrom(type, in);
                case LIST ->
                        Mapper.INSTANCE.listOfFrom(
                                type, StrictReaders.expect(in, JsonToken.START_ARRAY, "a list"));
                case MAP ->
                        Mapper.INSTANCE.mapOfFrom(
                                type,
                                StrictReaders.expect(in, JsonToken.START_OBJECT, "an object"));
            };
        } catch (JsonProcessingException e) {
            // jackson-jr and reflection wrap what an extension or a record's constructor throws.
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof InvalidJsonException invalid) {
                    throw invalid;
                }
            }
            throw e;
        }
    }

    /** Reads the value at a parser's current token as a tree. */
    public static Object tree(JsonParser in) throws IOException {
        return PlainTree.read(in, ApiJson::scalar);
    }

    private static Object scalar(JsonParser in) throws IOException {
        return in.currentToken().isNumeric() ? new JsonNumber(in.getText()) : in.getText();
    }

    /** Returns the tree of a value that may contain records. */
    public static Object tree(Object value) {
        return convert(Object.class, value);
    }

    /** Writes a value without whitespace. */
    public static String write(Object value) {
        try {
            return Mapper.INSTANCE.asString(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a value with a generator's own indentation and escapes. */
    public static void write(Object value, JsonGenerator out) throws IOException {
        Mapper.INSTANCE.write(value, out);
    }
}
