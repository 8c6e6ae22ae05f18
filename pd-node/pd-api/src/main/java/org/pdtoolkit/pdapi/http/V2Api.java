package org.pdtoolkit.pdapi.http;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonSyntaxError;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.JsonTree;

/** Parses request bodies and builds responses and errors in the format of {@code /pd/api/v2}. */
public final class V2Api {

    private V2Api() {}

    public static HttpReply json(GoJson.Content content) {
        return HttpReply.of(200, HttpResponses.JSON_V2, GoJson.indentedWide(content));
    }

    public static HttpReply message(int status, String text) {
        return HttpReply.of(status, HttpResponses.JSON_V2, GoJson.compact(text));
    }

    public static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }

    /**
     * Runs a handler and converts its synchronous or asynchronous failure into an error response.
     */
    public static CompletionStage<HttpReply> answer(Supplier<CompletionStage<HttpReply>> call) {
        CompletionStage<HttpReply> response;
        try {
            response = call.get();
        } catch (ApiException | PlacementException refused) {
            return done(failed(refused));
        }
        return response.exceptionally(V2Api::failed);
    }

    /** Wraps an endpoint so that it fails until the cluster is bootstrapped. */
    public static HttpEndpoint requireBootstrapped(PdCluster cluster, HttpEndpoint endpoint) {
        return require(cluster::bootstrapped, endpoint);
    }

    /** Like {@link #requireBootstrapped}, for an endpoint that a loading leader serves. */
    public static HttpEndpoint requireRecords(PdCluster cluster, HttpEndpoint endpoint) {
        return require(cluster::bootstrappedWithoutRegions, endpoint);
    }

    private static HttpEndpoint require(BooleanSupplier bootstrapped, HttpEndpoint endpoint) {
        return (call, variables) ->
                answer(() -> {
                    if (!bootstrapped.getAsBoolean()) {
                        throw new ApiException(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED);
                    }
                    return endpoint.handle(call, variables);
                });
    }

    private static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof ApiException refused) {
            // For an unparsable body, PD sends a JSON error with the content type text/plain.
            return HttpReply.of(
                            refused.row().httpStatus(),
                            refused.row() == DataErrors.BODY_NOT_READ
                                    ? HttpResponses.TEXT
                                    : HttpResponses.JSON_V2,
                            GoJson.compact(refused.getMessage()))
                    .withError(refused.row());
        }
        return FailureReplies.withErrorOf(message(500, FailureReplies.failureText(cause)), cause);
    }

    /**
     * Parses the request body as a JSON object.
     *
     * @param type the name of PD's Go type for the body, used in error messages
     * @return the fields; empty for JSON {@code null}
     * @throws ApiException if the body is not a JSON object
     */
    public static Map<?, ?> body(HttpCall call, String type) {
        if (call.body().length == 0) {
            throw invalidBody("EOF");
        }
        Object value;
        try {
            value = JsonTree.parseRequest(call.body());
        } catch (JsonTree.LimitException e) {
            throw invalidBody(e.getMessage());
        } catch (IllegalArgumentException e) {
            throw invalidBody(
                    e.getCause() instanceof JsonParseException problem
                                    && !(problem instanceof JsonEOFException)
                            ? JsonSyntaxError.of(problem, call.body()).text()
                            : "unexpected EOF");
        }
        if (value instanceof Map<?, ?> fields) {
            return type.startsWith("map") ? fields : caseInsensitive(fields);
        }
        if (value == null) {
            return Map.of();
        }
        throw typeMismatch(
                value, "Go value of type " + (type.startsWith("map") ? "" : "handlers.") + type);
    }

    /**
     * Returns the fields in a case-insensitive map, because Go matches the field names of a struct
     * case-insensitively.
     */
    private static Map<String, Object> caseInsensitive(Map<?, ?> fields) {
        Map<String, Object> found = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        fields.forEach((name, value) -> found.put((String) name, value));
        return found;
    }

    private static ApiException typeMismatch(Object value, String target) {
        return invalidBody("json: cannot unmarshal %s into %s".formatted(kind(value), target));
    }

    /** Returns the error for an unparsable body. PD's message contains the cause twice. */
    public static ApiException invalidBody(String cause) {
        return new ApiException(DataErrors.BODY_NOT_READ, cause + ": " + cause);
    }

    private static String kind(Object value) {
        if (value instanceof Number) {
            return "number";
        }
        if (value instanceof Boolean) {
            return "bool";
        }
        if (value instanceof String) {
            return "string";
        }
        return value instanceof Map<?, ?> ? "object" : "array";
    }

    /** Returns a string field, or the empty string if it is absent. */
    public static String text(Map<?, ?> body, String name, String type) {
        Object value = body.get(name);
        if (value == null) {
            return "";
        }
        if (value instanceof String text) {
            return text;
        }
        throw typeMismatch(value, "Go struct field %s.%s of type string".formatted(type, name));
    }

    /**
     * Returns an integer or boolean field, or null if it is absent.
     *
     * @param kind {@code Integer} or {@code Boolean}
     */
    public static <T> T value(Map<?, ?> body, String name, Class<T> kind, String type) {
        Object value = body.get(name);
        if (value instanceof Long number && number == number.intValue()) {
            value = number.intValue();
        }
        if (value == null || kind.isInstance(value)) {
            return kind.cast(value);
        }
        throw typeMismatch(
                value,
                "Go struct field %s.%s of type %s"
                        .formatted(type, name, kind == Integer.class ? "int" : "bool"));
    }

    /** Returns an unsigned 32-bit ID field, or empty if it is absent. */
    public static OptionalLong id(Map<?, ?> body, String name, String type) {
        Object value = body.get(name);
        if (value == null) {
            return OptionalLong.empty();
        }
        if (value instanceof Long id && id >= 0 && id <= 0xFFFF_FFFFL) {
            return OptionalLong.of(id);
        }
        throw invalidBody(
                "json: cannot unmarshal %s into Go struct field %s.%s of type uint32"
                        .formatted(
                                value instanceof Number ? "number " + value : kind(value),
                                type,
                                name));
    }

    /**
     * Returns a field that maps names to strings. A null value becomes an empty {@code Optional}.
     */
    public static Map<String, Optional<String>> texts(Map<?, ?> body, String name, String type) {
        Object value = body.get(name);
        Map<String, Optional<String>> texts = new TreeMap<>();
        if (value instanceof Map<?, ?> fields) {
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                Object text = field.getValue();
                if (text != null && !(text instanceof String)) {
                    throw typeMismatch(
                            text,
                            name.isEmpty()
                                    ? "Go value of type string"
                                    : "Go struct field %s.%s of type string".formatted(type, name));
                }
                texts.put((String) field.getKey(), Optional.ofNullable((String) text));
            }
        } else if (value != null) {
            throw typeMismatch(
                    value, "Go struct field %s.%s of type map[string]string".formatted(type, name));
        }
        return texts;
    }

    /** Returns a 200 response with a record of the API, or with a list of them. */
    public static HttpReply ok(Object value) {
        return json(json -> GoJson.value(json, value));
    }
}
