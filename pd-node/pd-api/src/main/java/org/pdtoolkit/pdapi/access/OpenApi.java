package org.pdtoolkit.pdapi.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonSchema;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.Routes;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.wire.Version;

/** Generates an OpenAPI 3.1 document from the route table and the {@link Route} constants. */
public final class OpenApi {
    private static final String ABOUT =
            "The PD HTTP API as served by pd-node. Requests can be sent to any member: a"
                    + " follower forwards them to the leader. Integers are 64-bit, and IDs are"
                    + " unsigned. The etcd JSON gateway under /v3/ is described in"
                    + " ETCD.md of the manual.";

    private OpenApi() {}

    /** Returns the document as a {@link JsonTree} value. It is identical on every member. */
    public static Object document() {
        Map<String, Map<String, Object>> paths = new HashMap<>();
        JsonSchema schemas = JsonSchema.forOpenApi();
        for (ApiRoute route : ApiRoute.all()) {
            String method = route.method().replace(Router.ANY, "GET").toLowerCase(Locale.ROOT);
            paths.computeIfAbsent(route.path(), path -> new HashMap<>())
                    .put(method, operation(route, schemas));
        }

        Object info =
                Map.of("title", "pd-node", "version", Version.PD_DEFAULT, "description", ABOUT);
        return sorted(
                Map.of(
                        "openapi",
                        "3.1.0",
                        "info",
                        info,
                        "paths",
                        paths,
                        "components",
                        Map.of("schemas", schemas.components())));
    }

    private static Object operation(ApiRoute route, JsonSchema schemas) {
        Map<String, Object> operation = new HashMap<>();
        operation.put("tags", List.of(route.group()));
        operation.put("summary", route.summary());
        operation.put("parameters", parameters(route));
        route.name().ifPresent(name -> operation.put("x-rate-limit-label", name));
        Optional<Route<?>> constant = Routes.find(route.method(), route.path());
        inline(route, "body")
                .or(() -> constant.flatMap(schemas::request).map(OpenApi::json))
                .ifPresent(body -> operation.put("requestBody", Map.of("content", body)));
        Map<String, Object> responses = new HashMap<>();
        responses.put(
                "default", Map.of("description", "The request failed; the body gives the reason."));
        if (route.implemented()) {
            Object response =
                    inline(route, "response")
                            .or(() -> constant.flatMap(schemas::response).map(OpenApi::json))
                            .orElseGet(() -> content("string"));
            responses.put("200", Map.of("description", "Success.", "content", response));
        }
        operation.put("responses", responses);
        return operation;
    }

    private static List<Object> parameters(ApiRoute route) {
        List<Object> all = new ArrayList<>();
        Object text = SchemaNotation.schema("string");
        for (String name : route.placeholders()) {
            all.add(Map.of("name", name, "in", "path", "required", true, "schema", text));
        }
        String query = "{" + route.details().getOrDefault("query", "") + "}";
        Map<?, ?> fields = (Map<?, ?>) SchemaNotation.schema(query).get("properties");
        fields.forEach(
                (name, schema) -> all.add(Map.of("name", name, "in", "query", "schema", schema)));
        return all;
    }

    /** Returns the content that a row of the table gives itself. */
    private static Optional<Object> inline(ApiRoute route, String keyword) {
        return Optional.ofNullable(route.details().get(keyword)).map(OpenApi::content);
    }

    private static Object json(Map<String, Object> schema) {
        return Map.of("application/json", Map.of("schema", schema));
    }

    private static Object content(String shape) {
        return switch (shape) {
            case "none" -> Map.of();
            case "text" -> Map.of("text/plain", Map.of("schema", SchemaNotation.schema("string")));
            default -> json(SchemaNotation.schema(shape));
        };
    }

    private static Object sorted(Object tree) {
        if (tree instanceof Map<?, ?> fields) {
            Map<Object, Object> all = new TreeMap<>();
            fields.forEach((name, value) -> all.put(name, sorted(value)));
            return all;
        }
        return tree instanceof List<?> items ? items.stream().map(OpenApi::sorted).toList() : tree;
    }
}
