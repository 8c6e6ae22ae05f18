package org.pdtoolkit.net.rest;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.wire.JsonTree;

/**
 * Parses JSON request bodies. All methods throw {@link BadRequestException} for invalid JSON or an
 * unexpected type.
 */
public final class JsonBody {
    private JsonBody() {}

    /** Parses any JSON value into the representation of {@link JsonTree}. */
    public static Object value(HttpCall call) {
        byte[] body = call.body();
        try {
            return JsonTree.parseRequest(body);
        } catch (JsonTree.LimitException e) {
            throw new BadRequestException(e.getMessage(), 0);
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof JsonParseException problem
                    && !(problem instanceof JsonEOFException)) {
                JsonSyntaxError error = JsonSyntaxError.of(problem, body);
                throw new BadRequestException(error.text(), error.offset());
            }
            throw new BadRequestException("unexpected end of JSON input", body.length);
        }
    }

    /** Parses a JSON object with values of any type. */
    public static Map<String, Object> object(HttpCall call) {
        return object(value(call), "Go value of type map[string]interface {}");
    }

    /**
     * Converts a parsed value to an object; null becomes an empty object.
     *
     * @param type the Go type that PD names in its error message
     */
    public static Map<String, Object> object(Object value, String type) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, field) -> fields.put((String) name, field));
        } else if (value != null) {
            throw typeMismatch(value, type);
        }
        return fields;
    }

    /** Parses a JSON object with string values. */
    public static Map<String, String> stringMap(HttpCall call) {
        Map<String, String> texts = new LinkedHashMap<>();
        object(value(call), "Go value of type map[string]string")
                .forEach((name, value) -> {
                    if (value != null && !(value instanceof String)) {
                        throw typeMismatch(value, "Go value of type string");
                    }
                    texts.put(name, value == null ? "" : (String) value);
                });
        return texts;
    }

    /**
     * Parses a JSON array.
     *
     * @param type the Go type that PD names in its error message
     */
    public static List<?> list(HttpCall call, String type) {
        Object value = value(call);
        if (value instanceof List<?> list) {
            return list;
        }
        if (value == null) {
            return List.of();
        }
        throw typeMismatch(value, type);
    }

    public static BadRequestException typeMismatch(Object value, String type) {
        return new BadRequestException(
                "json: cannot unmarshal " + kind(value) + " into " + type, 0);
    }

    private static String kind(Object value) {
        if (value instanceof String) {
            return "string";
        }
        if (value instanceof Number) {
            return "number";
        }
        if (value instanceof Boolean) {
            return "bool";
        }
        return value instanceof Map<?, ?> ? "object" : "array";
    }
}
