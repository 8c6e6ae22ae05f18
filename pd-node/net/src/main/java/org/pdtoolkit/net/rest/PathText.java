package org.pdtoolkit.net.rest;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Percent-decodes a path or a segment. Clients encode some names twice, because PD decodes them
 * twice.
 */
public final class PathText {
    private PathText() {}

    public static String decoded(String segment) {
        try {
            return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new Refusal(RequestErrors.URL, segment);
        }
    }
}
