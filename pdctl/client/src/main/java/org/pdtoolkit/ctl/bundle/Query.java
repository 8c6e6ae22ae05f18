package org.pdtoolkit.ctl.bundle;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.api.Route;

/**
 * A request path, split at the question mark.
 *
 * @param path the part before it
 * @param parameters the percent-encoded {@code name=value} pairs
 */
record Query(String path, List<String> parameters) {
    static Query of(String path) {
        String[] parts = path.split("\\?", 2);
        return new Query(
                parts[0], parts.length == 1 ? List.of() : List.of(parts[1].split("&", -1)));
    }

    /** Returns whether the path is that of one of the routes. */
    boolean is(Route<?>... routes) {
        return Stream.of(routes).anyMatch(route -> route.matches(path));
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

    /** Returns the last segment of the path, still percent-encoded. */
    String lastSegment() {
        return path.substring(path.lastIndexOf('/') + 1);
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
