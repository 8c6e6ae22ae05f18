package org.pdtoolkit.ctl.client;

import java.util.regex.Pattern;

/**
 * The code and hint that pd-node sends with an error, in HTTP headers or gRPC trailers. Both are
 * empty for pd-server, and for an error that has no code.
 *
 * @param code a stable identifier, such as {@code PD-1905}
 * @param hint the next step, which may contain any character and must be escaped for display
 */
public record ErrorDetails(String code, String hint) {
    static final String CODE_HEADER = "pd-error-code";
    static final String HINT_HEADER = "pd-error-hint";
    public static final ErrorDetails NONE = new ErrorDetails("", "");

    private static final int HINT_CHARS_MAX = 500;

    /** Returns the details for two header values. Ignores both unless the code is well-formed. */
    public static ErrorDetails parse(String code, String hint) {
        if (code.isEmpty() || !Pattern.matches("PD-[0-9]{4}", code)) {
            return NONE;
        }
        return new ErrorDetails(
                code,
                hint.length() <= HINT_CHARS_MAX ? hint : hint.substring(0, HINT_CHARS_MAX) + "…");
    }

    /** Returns the server's hint, or the fallback if the server sent none. */
    String hintOr(String fallback) {
        return hint.isEmpty() ? fallback : hint;
    }
}
