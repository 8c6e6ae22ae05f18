package org.pdtoolkit.units;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts between Jackson's streams and plain Java values: {@code Map} in document order, {@code
 * List}, {@code Boolean}, null, and the caller's strings and numbers. Jackson's mappers would do
 * the same, but load hundreds of classes at startup.
 */
public final class PlainTree {
    /** Converts the parser's current token, which is a field name, a string or a number. */
    @FunctionalInterface
    public interface Scalars {
        Object read(JsonParser parser) throws IOException;
    }

    /** Writes a value that is not a map, a list, a boolean or null. */
    @FunctionalInterface
    public interface Leaves {
        void write(JsonGenerator out, Object value) throws IOException;
    }

    private PlainTree() {}

    /** Reads the value at the parser's current token. */
    public static Object read(JsonParser parser, Scalars scalars) throws IOException {
        return read(parser, scalars, 0);
    }

    private static Object read(JsonParser parser, Scalars scalars, int depth) throws IOException {
        // The TOML parser does not enforce this limit for dotted keys.
        parser.streamReadConstraints().validateNestingDepth(depth);
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = (String) scalars.read(parser);
                    parser.nextToken();
                    fields.put(name, read(parser, scalars, depth + 1));
                }
                yield fields;
            }
            case START_ARRAY -> {
                List<Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(read(parser, scalars, depth + 1));
                }
                yield items;
            }
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> scalars.read(parser);
        };
    }

    /** Writes a value. */
    public static void write(JsonGenerator out, Object value, Leaves leaves) throws IOException {
        if (value instanceof Map<?, ?> fields) {
            out.writeStartObject();
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                out.writeFieldName(field.getKey().toString());
                write(out, field.getValue(), leaves);
            }
            out.writeEndObject();
        } else if (value instanceof List<?> items) {
            out.writeStartArray();
            for (Object item : items) {
                write(out, item, leaves);
            }
            out.writeEndArray();
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value == null) {
            out.writeNull();
        } else {
            leaves.write(out, value);
        }
    }
}
