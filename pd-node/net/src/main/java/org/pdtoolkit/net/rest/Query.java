package org.pdtoolkit.net.rest;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.net.port.HttpCall;

/** Reads query parameters. A parameter that cannot be decoded is ignored. */
public final class Query {
    private Query() {}

    public static boolean has(HttpCall call, String name) {
        return !values(call, name).isEmpty();
    }

    /**
     * Returns whether a switch is present and not turned off. PD looks only for its presence, so
     * there {@code force=false} forces.
     */
    public static boolean isOn(HttpCall call, String name) {
        return has(call, name) && !first(call, name).matches("(?i)false|f|0|no|off");
    }

    /** Returns the first value of a parameter, or an empty string if it is absent. */
    public static String first(HttpCall call, String name) {
        List<String> values = values(call, name);
        return values.isEmpty() ? "" : values.get(0);
    }

    /**
     * Returns the values of a parameter in order. A parameter without a value yields an empty
     * string.
     */
    public static List<String> values(HttpCall call, String name) {
        List<String> values = new ArrayList<>(1);
        for (String pair : call.rawQuery().split("&")) {
            // Like Go's net/url, ignore a pair that contains a semicolon.
            if (pair.indexOf(';') >= 0) {
                continue;
            }
            int equals = pair.indexOf('=');
            String key = equals < 0 ? pair : pair.substring(0, equals);
            String value = equals < 0 ? "" : pair.substring(equals + 1);
            try {
                if (decoded(key).equals(name)) {
                    values.add(decoded(value));
                }
            } catch (IllegalArgumentException undecodable) {
                continue;
            }
        }
        return values;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
