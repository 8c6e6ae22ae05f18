package org.pdtoolkit.net.rest;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Percent-decodes a path or a segment. Clients encode some names twice, because PD decodes them
 * twice.
 */
public final class PathDecoder {
    private PathDecoder() {}

    public static String decode(String segment) {
        try {
            return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new ApiException(RequestErrors.URL, segment);
        }
    }
}
