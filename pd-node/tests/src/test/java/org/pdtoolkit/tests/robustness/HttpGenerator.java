package org.pdtoolkit.tests.robustness;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.pdtoolkit.pdapi.access.OpenApi;
import org.pdtoolkit.wire.JsonTree;

/** Generates requests to PD's HTTP API from its OpenAPI description, and for single settings. */
final class HttpGenerator {
    private static final Map<?, ?> API = (Map<?, ?>) OpenApi.document();
    private static final Map<?, ?> STRING = Map.of("type", "string");

    private final Values values;

    private HttpGenerator(Values values) {
        this.values = values;
    }

    /** Returns a request generator for each HTTP route in {@code endpoints.txt}. */
    static List<Target> routes() {
        List<Target> targets = new ArrayList<>();
        for (Map.Entry<?, ?> path : child(API, "paths").entrySet()) {
            for (Map.Entry<?, ?> operation : ((Map<?, ?>) path.getValue()).entrySet()) {
                String method = operation.getKey().toString().toUpperCase(Locale.ROOT);
                targets.add(
                        route(method, (String) path.getKey(), (Map<?, ?>) operation.getValue()));
            }
        }
        return targets;
    }

    private static Target route(String method, String path, Map<?, ?> operation) {
        return new Target(
                method + " " + path,
                values -> new HttpGenerator(values).request(method, path, operation));
    }

    /**
     * Returns a generator of requests that change one setting.
     *
     * @param name the setting's path, with dots between nested objects
     * @param current the current value, as a {@link JsonTree}
     */
    static Target setting(String route, String name, Object current) {
        return new Target(
                "setting " + route + " " + name,
                values -> new HttpGenerator(values).setting(route, name, current, values.oneIn(8)));
    }

    private Target.Http setting(String route, String name, Object current, boolean temporary) {
        String value;
        if (values.oneIn(5) || !values.forceBad(name)) {
            value = JsonTree.encode(current).toUtf8();
        } else if (current instanceof Boolean flag && !values.oneIn(3)) {
            value = String.valueOf(!flag);
        } else if (current instanceof String word
                && word.matches("true|false")
                && !values.oneIn(3)) {
            value = quoted(String.valueOf(word.equals("false")));
        } else if (current instanceof String time && time.matches("[0-9].*s") && !values.oneIn(3)) {
            value = quoted(values.any(Values.DURATIONS));
        } else if (current instanceof List<?> && values.oneIn(2)) {
            value = "[" + badValue("string") + "]";
        } else if (current instanceof Map<?, ?> && values.oneIn(2)) {
            value =
                    "{"
                            + quoted(values.badString())
                            + ":{\"add-peer\":"
                            + values.badNumber()
                            + "}}";
        } else {
            value = badValue(current instanceof Number ? "number" : "string");
        }
        if (route.endsWith("/v1/config")) {
            String query =
                    temporary
                            ? "?ttlSecond=" + parameter("ttlSecond", Map.of("type", "integer"))
                            : "";
            return http("POST", route + query, "{\"" + name + "\":" + value + "}");
        }
        // The resource manager's controller config endpoint expects these settings without the
        // "request-unit." prefix.
        String[] levels = name.replace("request-unit.", "").split("\\.");
        for (int i = levels.length - 1; i >= 0; i--) {
            value = "{\"" + levels[i] + "\":" + value + "}";
        }
        return http("POST", route, value);
    }

    private Target.Http request(String method, String path, Map<?, ?> operation) {
        String target = path;
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (Object entry : (List<?>) operation.get("parameters")) {
            Map<?, ?> parameter = (Map<?, ?>) entry;
            String name = (String) parameter.get("name");
            if (parameter.get("in").equals("path")) {
                target = target.replace("{" + name + "}", parameter(name, STRING));
            } else if (!values.omitted(name)) {
                query.add(name + "=" + parameter(name, child(parameter, "schema")));
            }
        }
        String body = "";
        if (operation.containsKey("requestBody")) {
            Map<?, ?> content = child(child(operation, "requestBody"), "content");
            body = json(child((Map<?, ?>) content.values().iterator().next(), "schema"), "", 0, 0);
        }
        return http(method, target + query, body);
    }

    static Target.Http http(String method, String target, String body) {
        return new Target.Http(method, target, bytes(body));
    }

    private static String bytes(String text) {
        return new String(
                Values.withRawBytes(text.getBytes(StandardCharsets.UTF_8)),
                StandardCharsets.ISO_8859_1);
    }

    private String parameter(String name, Map<?, ?> schema) {
        String type = type(schema.containsKey("items") ? child(schema, "items") : schema);
        String value =
                !values.bad(name)
                        ? plausible(name, 0, type)
                        : values.oneIn(2) ? values.badNumber() : values.badString();
        return URLEncoder.encode(bytes(value), StandardCharsets.ISO_8859_1).replace("+", "%20");
    }

    private String json(Map<?, ?> schema, String path, int index, int depth) {
        if (schema.get("$ref") instanceof String reference) {
            String name = reference.substring(reference.lastIndexOf('/') + 1);
            return json(
                    child(child(child(API, "components"), "schemas"), name), path, index, depth);
        }
        String type = type(schema);
        boolean container = type.equals("array") || type.equals("object");
        if ((!container || values.oneIn(8)) && values.bad(path)) {
            return badValue(type);
        }
        if (type.equals("object")) {
            return object(schema, path, index, depth);
        }
        if (type.equals("array")) {
            StringJoiner items = new StringJoiner(",", "[", "]");
            for (int i = 0, length = values.length(path, depth); i < length; i++) {
                items.add(json(child(schema, "items"), path, i, depth + 1));
            }
            return items.toString();
        }
        String value = plausible(path, index, type);
        return type.equals("string")
                ? quoted(value)
                : value.matches("[0-9]+|true|false") ? value : "1";
    }

    private String object(Map<?, ?> schema, String path, int index, int depth) {
        StringJoiner fields = new StringJoiner(",", "{", "}");
        Map<?, ?> properties =
                schema.containsKey("properties") ? child(schema, "properties") : Map.of();
        properties.forEach((name, field) -> {
            String inner = path.isEmpty() ? (String) name : path + "." + name;
            if (!values.omitted(inner)) {
                fields.add("\"" + name + "\":" + json((Map<?, ?>) field, inner, index, depth + 1));
            }
        });
        if (properties.isEmpty()) {
            Map<?, ?> element =
                    schema.get("additionalProperties") instanceof Map<?, ?> given ? given : STRING;
            for (int i = 0, length = values.length(path, depth); i < length; i++) {
                String key =
                        values.bad(path + ".key")
                                ? values.badString()
                                : plausible(path + ".key", i, "string");
                fields.add(quoted(key) + ":" + json(element, path + ".*", i, depth + 1));
            }
        }
        return fields.toString();
    }

    private String plausible(String path, int index, String type) {
        return values.plausible(
                path,
                index,
                switch (type) {
                    case "string" -> List.of("a", "b", "c");
                    case "boolean" -> List.of("true", "false");
                    default -> List.of("1", "2", "3");
                });
    }

    /** Returns a bad value, mostly of the expected type. */
    private String badValue(String type) {
        boolean numeric = type.equals("integer") || type.equals("number");
        if (!numeric && !type.equals("string") || values.oneIn(6)) {
            return values.any(
                    List.of(
                            "null",
                            "true",
                            "false",
                            "[]",
                            "{}",
                            "[null]",
                            "[[]]",
                            "{\"\":null}",
                            "[".repeat(55) + "]".repeat(55),
                            "[".repeat(2_000) + "]".repeat(2_000),
                            values.badNumber(),
                            quoted(values.badString())));
        }
        return numeric ? values.badNumber() : quoted(values.badString());
    }

    private static String quoted(String text) {
        return JsonTree.encode(text).toUtf8();
    }

    private static String type(Map<?, ?> schema) {
        Object type = schema.get("type");
        return type instanceof List<?> nullable
                ? (String) nullable.get(0)
                : type == null ? "string" : (String) type;
    }

    private static Map<?, ?> child(Map<?, ?> parent, String name) {
        return (Map<?, ?>) parent.get(name);
    }
}
