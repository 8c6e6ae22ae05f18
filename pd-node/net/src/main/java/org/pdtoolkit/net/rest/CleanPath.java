package org.pdtoolkit.net.rest;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;

/**
 * Redirects a path with repeated slashes or dot segments to its canonical form. Clients depend on
 * this: if their base URL ends in a slash, every request path starts with two slashes.
 */
final class CleanPath {
    private CleanPath() {}

    /** Returns the redirect, or empty if the path is already canonical. */
    static Optional<HttpReply> redirect(HttpCall call, String path) {
        if (!path.contains("//") && !path.contains("/.")) {
            return Optional.empty();
        }
        String clean = clean(path);
        return clean.equals(path) ? Optional.empty() : Optional.of(to(call, clean));
    }

    static HttpReply to(HttpCall call, String path) {
        return to(call, path, 307, "Temporary Redirect");
    }

    /** Returns a permanent redirect (301) for GET, and a 307 for other methods. */
    static HttpReply moved(HttpCall call, String path) {
        return call.method().equals("GET")
                ? to(call, path, 301, "Moved Permanently")
                : to(call, path);
    }

    private static HttpReply to(HttpCall call, String path, int status, String words) {
        String location = call.rawQuery().isEmpty() ? path : path + '?' + call.rawQuery();
        if (!call.method().equals("GET")) {
            return HttpReply.empty(status).with("Location", location);
        }
        return HttpReply.of(
                        status,
                        "text/html; charset=utf-8",
                        "<a href=\"" + html(location) + "\">" + words + "</a>.\n\n")
                .with("Location", location);
    }

    /**
     * Returns the canonical path, which starts with exactly one slash and keeps a trailing slash.
     */
    static String clean(String path) {
        Deque<String> kept = new ArrayDeque<>();
        for (String segment : path.split("/")) {
            if (segment.equals("..")) {
                kept.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                kept.addLast(segment);
            }
        }
        String joined = "/" + String.join("/", kept);
        return path.endsWith("/") && joined.length() > 1 ? joined + "/" : joined;
    }

    private static String html(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&#34;")
                .replace("'", "&#39;");
    }
}
