package org.pdtoolkit.ctl.client;

import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.Route;

/**
 * An HTTP request to PD.
 *
 * @param what describes the request in error messages, such as "get the members"
 * @param path the percent-encoded URL path, starting with a slash
 * @param body the request body, which is JSON unless a Content-Type header is set; {@code null} for
 *     no body
 * @param headers headers in addition to the standard ones
 */
public record Request(
        String what, String method, String path, String body, Map<String, String> headers) {
    private static final String LOCAL_HEADER = "PD-Allow-follower-handle";

    public Request {
        headers = Map.copyOf(headers);
    }

    public Request(String what, String method, String path, String body) {
        this(what, method, path, body, Map.of());
    }

    /** Creates a request without a body. */
    public Request(String what, Route<?> route) {
        this(what, route, null);
    }

    /**
     * Creates a request.
     *
     * @param body the JSON, or {@code null} for none
     */
    public Request(String what, Route<?> route, String body) {
        this(what, route.method().replace(Route.ANY, "GET"), route.path(), body);
    }

    /** Returns whether this is a request of the route, with any values and parameters. */
    public boolean is(Route<?> route) {
        return method.equals(route.method().replace(Route.ANY, "GET")) && route.matches(path);
    }

    /** Returns a copy with one more header. */
    public Request withHeader(String name, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(name, value);
        return new Request(what, method, path, body, all);
    }

    /** Returns whether the request is for the receiving member itself; see {@link #local}. */
    public boolean isLocal() {
        return headers.containsKey(LOCAL_HEADER);
    }

    /**
     * Returns a copy of this request that asks a follower to handle it locally instead of
     * forwarding it to the leader.
     */
    public Request local() {
        return withHeader(LOCAL_HEADER, "true");
    }

    public boolean isRead() {
        return method.equals("GET");
    }
}
