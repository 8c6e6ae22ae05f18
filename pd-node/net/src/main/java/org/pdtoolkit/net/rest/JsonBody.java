package org.pdtoolkit.net.rest;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.wire.JsonTree;

/** What requests bring as JSON. All methods throw {@link BadBody} when it is something else. */
public final class JsonBody {
    private JsonBody() {}

    /** Any value, in the form of {@link JsonTree}. */
    public static Object value(HttpCall call) {
        byte[] body = call.body();
        try {
            return JsonTree.parseRequest(body);
        } catch (JsonTree.LimitException e) {
            throw new BadBody(e.getMessage(), 0);
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof JsonParseException problem
                    && !(problem instanceof JsonEOFException)) {
                DecoderText words = DecoderText.of(problem, body);
                throw new BadBody(words.text(), words.offset());
            }
            throw new BadBody("unexpected end of JSON input", body.length);
        }
    }

    /** An object of any values. */
    public static Map<String, Object> object(HttpCall call) {
        return object(value(call), "Go value of type map[string]interface {}");
    }

    /**
     * @param type how Go's decoder names what is expected
     */
    public static Map<String, Object> object(Object value, String type) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, field) -> fields.put((String) name, field));
        } else if (value != null) {
            throw unfit(value, type);
        }
        return fields;
    }

    /** An object of texts. */
    public static Map<String, String> texts(HttpCall call) {
        Map<String, String> texts = new LinkedHashMap<>();
        object(value(call), "Go value of type map[string]string")
                .forEach(
                        (name, value) -> {
                            if (value != null && !(value instanceof String)) {
                                throw unfit(value, "Go value of type string");
                            }
                            texts.put(name, value == null ? "" : (String) value);
                        });
        return texts;
    }

    /**
     * @param type see {@link #object(Object, String)}
     */
    public static List<?> list(HttpCall call, String type) {
        Object value = value(call);
        if (value instanceof List<?> list) {
            return list;
        }
        if (value == null) {
            return List.of();
        }
        throw unfit(value, type);
    }

    public static BadBody unfit(Object value, String type) {
        return new BadBody("json: cannot unmarshal " + kind(value) + " into " + type, 0);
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
