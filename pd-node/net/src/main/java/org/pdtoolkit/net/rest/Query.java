package org.pdtoolkit.net.rest;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.net.port.HttpCall;

/** The parameters behind the question mark of a request. One that cannot be decoded is left out. */
public final class Query {
    private Query() {}

    public static boolean has(HttpCall call, String name) {
        return !values(call, name).isEmpty();
    }

    /** The first value of a parameter; empty when there is none. */
    public static String first(HttpCall call, String name) {
        List<String> values = values(call, name);
        return values.isEmpty() ? "" : values.get(0);
    }

    /** The values of a parameter in order; empty for one that stands without a value. */
    public static List<String> values(HttpCall call, String name) {
        List<String> values = new ArrayList<>(1);
        for (String pair : call.rawQuery().split("&")) {
            // Where some put a semicolon for the "&", Go's servers read neither part.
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
