package org.pdtoolkit.net.rest;

import java.util.Set;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Parses numbers and booleans in paths and queries, with the syntax and error messages of Go's
 * strconv.
 */
public final class GoNumbers {
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    private GoNumbers() {}

    /** Parses an unsigned 64-bit id. */
    public static long parseId(String text) {
        if (text.matches("[0-9]+")) {
            try {
                return Long.parseUnsignedLong(text);
            } catch (NumberFormatException e) {
                throw refused("ParseUint", text, "value out of range");
            }
        }
        throw refused("ParseUint", text, "invalid syntax");
    }

    /** Parses an id in the path, for endpoints that return errors as a JSON object with a code. */
    public static long parsePathId(String text) {
        try {
            return parseId(text);
        } catch (ApiException e) {
            throw new BadRequestException(e);
        }
    }

    /**
     * Like {@link #parsePathId}, for a query parameter. The error also has the fields of Go's
     * {@code NumError}.
     */
    public static long parseQueryId(String text) {
        try {
            return parseId(text);
        } catch (ApiException e) {
            throw BadRequestException.number("ParseUint", text, e);
        }
    }

    public static long parseLong(String text) {
        return parseLong(text, "Atoi");
    }

    /**
     * Parses a signed 64-bit integer.
     *
     * @param function the strconv function that PD names in its error message
     */
    public static long parseLong(String text, String function) {
        if (text.matches("[+-]?[0-9]+")) {
            try {
                return Long.parseLong(text);
            } catch (NumberFormatException e) {
                throw refused(function, text, "value out of range");
            }
        }
        throw refused(function, text, "invalid syntax");
    }

    public static boolean parseBool(String text) {
        if (TRUE.contains(text)) {
            return true;
        }
        if (FALSE.contains(text)) {
            return false;
        }
        throw refused("ParseBool", text, "invalid syntax");
    }

    private static ApiException refused(String function, String text, String why) {
        return new ApiException(RequestErrors.NUMBER, function, text, why);
    }
}
