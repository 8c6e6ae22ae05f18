package org.pdtoolkit.net.rest;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** Decodes keys in paths and queries: percent-encoded bytes that need not be valid UTF-8. */
public final class RawQuery {
    private RawQuery() {}

    /** Returns the first value of a parameter, or empty bytes if it is absent. */
    public static Bytes first(HttpCall call, String name) {
        for (String pair : call.rawQuery().split("&")) {
            int equals = pair.indexOf('=');
            if (equals > 0 && pair.indexOf(';') < 0 && pair.substring(0, equals).equals(name)) {
                return bytes(pair.substring(equals + 1));
            }
        }
        return Bytes.EMPTY;
    }

    /** Percent-decodes a string. A plus sign decodes to a space. */
    public static Bytes bytes(String encoded) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(encoded.length());
        for (int i = 0; i < encoded.length(); i++) {
            char c = encoded.charAt(i);
            if (c == '%') {
                String digits = encoded.substring(i, Math.min(i + 3, encoded.length()));
                if (!digits.matches("%[0-9a-fA-F]{2}")) {
                    throw new ApiException(RequestErrors.URL, digits);
                }
                bytes.write(Integer.parseInt(digits.substring(1), 16));
                i += 2;
            } else if (c == '+') {
                bytes.write(' ');
            } else {
                bytes.writeBytes(String.valueOf(c).getBytes(StandardCharsets.UTF_8));
            }
        }
        return Bytes.wrap(bytes.toByteArray());
    }
}
