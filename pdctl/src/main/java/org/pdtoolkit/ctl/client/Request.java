package org.pdtoolkit.ctl.client;

import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP request to PD.
 *
 * @param what the action for error messages, such as "get the members"
 * @param path starts with a slash and is already percent-encoded
 * @param body JSON unless a Content-Type header is set; {@code null} for no body
 * @param headers headers in addition to the standard ones
 */
public record Request(
        String what, String method, String path, String body, Map<String, String> headers) {
    public Request {
        headers = Map.copyOf(headers);
    }

    public Request(String what, String method, String path, String body) {
        this(what, method, path, body, Map.of());
    }

    /** Returns a copy with one more header. */
    public Request withHeader(String name, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(name, value);
        return new Request(what, method, path, body, all);
    }

    /** Returns a copy that a follower handles itself instead of forwarding it to the leader. */
    public Request local() {
        return withHeader("PD-Allow-follower-handle", "true");
    }

    boolean isRead() {
        return method.equals("GET");
    }
}
