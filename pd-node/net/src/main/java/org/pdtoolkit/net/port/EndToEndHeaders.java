package org.pdtoolkit.net.port;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Selects the HTTP headers that a proxy may forward. Source: RFC 9110, section 7.6.1. */
public final class EndToEndHeaders {
    /**
     * Headers that apply to a single connection only. That includes those of CORS here, because the
     * node that a browser has called judges its origin.
     */
    private static final Set<String> HOP_BY_HOP =
            Set.of(
                    "access-control-allow-headers",
                    "access-control-allow-methods",
                    "access-control-allow-origin",
                    "connection",
                    "http2-settings",
                    "keep-alive",
                    "origin",
                    "proxy-authenticate",
                    "proxy-authorization",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "trailers",
                    "transfer-encoding",
                    "upgrade");

    private EndToEndHeaders() {}

    /**
     * Returns the headers in order, without the hop-by-hop headers.
     *
     * @param replaced lower-case names of further headers to drop because the caller sets them
     */
    public static List<HttpField> of(List<HttpField> fields, Set<String> replaced) {
        Set<String> dropped = new HashSet<>(HOP_BY_HOP);
        dropped.addAll(replaced);
        for (HttpField field : fields) {
            if (field.name().equalsIgnoreCase("connection")) {
                for (String named : field.value().split(",")) {
                    dropped.add(named.trim().toLowerCase(Locale.ROOT));
                }
            }
        }
        return fields.stream()
                .filter(field -> !dropped.contains(field.name().toLowerCase(Locale.ROOT)))
                .toList();
    }
}
