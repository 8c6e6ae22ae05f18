package org.pdtoolkit.ctl.bundle;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A request path, split at the question mark.
 *
 * @param route the path, without {@link org.pdtoolkit.ctl.client.PdClient#API} if it starts with
 *     that
 * @param parameters the percent-encoded {@code name=value} pairs
 */
record Query(String route, List<String> parameters) {
    static Query of(String path) {
        String[] parts = path.split("\\?", 2);
        return new Query(
                parts[0].startsWith(API) ? parts[0].substring(API.length()) : parts[0],
                parts.length == 1 ? List.of() : List.of(parts[1].split("&", -1)));
    }

    /** Returns the percent-encoded values of a parameter. */
    List<String> all(String name) {
        List<String> values = new ArrayList<>();
        for (String parameter : parameters) {
            if (parameter.startsWith(name + "=")) {
                values.add(parameter.substring(name.length() + 1));
            }
        }
        return values;
    }

    /** Returns the first value of a parameter, still percent-encoded, or an empty string. */
    String first(String name) {
        return all(name).stream().findFirst().orElse("");
    }

    long number(String name, long absent) {
        return first(name).isEmpty() ? absent : Long.parseLong(first(name));
    }

    /** Returns the last segment of the route, still percent-encoded. */
    String lastSegment() {
        return route.substring(route.lastIndexOf('/') + 1);
    }

    static String text(String encoded) {
        return URLDecoder.decode(encoded, StandardCharsets.UTF_8);
    }

    /** Returns percent-encoded bytes in upper-case hex, as PD writes keys. */
    static String hex(String encoded) {
        String bytes = URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1);
        return HexFormat.of()
                .withUpperCase()
                .formatHex(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }
}
