package org.pdtoolkit.api;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.pdtoolkit.api.ApiJson.Shape;

/**
 * An HTTP endpoint: a method, a path, and the types of its bodies. Immutable.
 *
 * @param <T> the response; {@code Object} if pdctl only passes it on
 */
public final class Route<T> {
    /** The prefixes of the paths of PD's APIs. */
    public static final String V1 = "/pd/api/v1/";

    public static final String V2 = "/pd/api/v2/";
    public static final String RESOURCES = "/resource-manager/api/v1/";

    /** The method of a route that accepts every method. pdctl sends GET. */
    public static final String ANY = "*";

    private final String method;
    private final String path;
    private final Shape shape;
    private final Class<?> response;
    private final Class<?> request;

    private Route(String method, String path, Shape shape, Class<?> response, Class<?> request) {
        this.method = method;
        this.path = path;
        this.shape = shape;
        this.response = response;
        this.request = request;
    }

    /**
     * Declares a route.
     *
     * @param path may have placeholders for whole segments, such as {@code {id}}. The server's
     *     endpoint decodes a final {@code {%key}} itself, because it may contain slashes.
     */
    public static Route<Object> of(String method, String path) {
        return new Route<>(method, path, Shape.ONE, Object.class, Object.class);
    }

    <R> Route<R> returning(Class<R> type) {
        return new Route<>(method, path, Shape.ONE, type, request);
    }

    <R> Route<List<R>> listing(Class<R> type) {
        return new Route<>(method, path, Shape.LIST, type, request);
    }

    /** For a list of lists of strings. */
    Route<List<List<String>>> listingLists() {
        return new Route<>(method, path, Shape.LIST, List.class, request);
    }

    <R> Route<Map<String, R>> mapping(Class<R> type) {
        return new Route<>(method, path, Shape.MAP, type, request);
    }

    /** Returns the route with its response as a tree, for a caller that treats all fields alike. */
    public Route<Object> raw() {
        return new Route<>(method, path, Shape.ONE, Object.class, request);
    }

    Route<T> taking(Class<?> body) {
        return new Route<>(method, path, shape, response, body);
    }

    /** Fills the placeholders in their order. Percent-encodes each value; a long is unsigned. */
    public Route<T> at(Object... values) {
        Route<T> filled = this;
        for (Object value : values) {
            filled =
                    filled.atEncoded(
                            value instanceof Long id
                                    ? Long.toUnsignedString(id)
                                    : encode(value.toString()));
        }
        return filled;
    }

    /** Fills the first placeholder with a value that is already encoded. */
    public Route<T> atEncoded(String value) {
        String filled =
                path.substring(0, path.indexOf('{'))
                        + value
                        + path.substring(path.indexOf('}') + 1);
        return new Route<>(method, filled, shape, response, request);
    }

    /** Percent-encodes a path segment or the value of a parameter. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Appends parameters that are already encoded, such as {@code limit=5}. They may be empty. */
    public Route<T> query(String parameters) {
        String separator = parameters.isEmpty() ? "" : path.contains("?") ? "&" : "?";
        return new Route<>(method, path + separator + parameters, shape, response, request);
    }

    public String method() {
        return method;
    }

    /** Returns the path, with the parameters and the placeholders that it has so far. */
    public String path() {
        return path;
    }

    /** Returns the path up to the first placeholder. */
    public String prefix() {
        return path.contains("{") ? path.substring(0, path.indexOf('{')) : path;
    }

    /** Returns whether the target of a request has this route's path, with any parameters. */
    public boolean matches(String target) {
        String[] wanted = path.split("\\?", 2)[0].split("/", -1);
        String[] given = target.split("\\?", 2)[0].split("/", -1);
        boolean same = wanted.length == given.length;
        for (int i = 0; same && i < wanted.length; i++) {
            same = wanted[i].startsWith("{") ? !given[i].isEmpty() : wanted[i].equals(given[i]);
        }
        return same;
    }

    /** Returns the segments of a matching target that fill the placeholders, still encoded. */
    public List<String> values(String target) {
        String[] wanted = path.split("\\?", 2)[0].split("/", -1);
        String[] given = target.split("\\?", 2)[0].split("/", -1);
        return IntStream.range(0, wanted.length)
                .filter(i -> wanted[i].startsWith("{"))
                .mapToObj(i -> given[i])
                .toList();
    }

    /**
     * Reads the body of a successful response.
     *
     * @throws InvalidJsonException if the body does not fit the type
     */
    @SuppressWarnings("unchecked")
    public T read(String body) {
        return (T) ApiJson.read(shape, response, body);
    }

    Shape shape() {
        return shape;
    }

    Class<?> response() {
        return response;
    }

    Class<?> request() {
        return request;
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
