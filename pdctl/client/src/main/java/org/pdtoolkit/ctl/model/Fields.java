package org.pdtoolkit.ctl.model;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Reason;

/**
 * Reads the fields on which a verdict rests. Unlike {@link Json}, every method fails with {@link
 * Reason#INVALID_RESPONSE} on a value of another type, because 0 or an empty list often means that
 * all is well.
 *
 * <p>The methods with "Or" in their names are for fields that PD omits when they are zero, or that
 * an older release lacks. They also accept {@code null} for the whole object. PD quotes some
 * numbers and booleans, and writes an empty list as {@code null}.
 */
public final class Fields {
    private static final int QUOTED_CHARS_MAX = 40;

    private Fields() {}

    /** Returns a 64-bit integer. A negative one, such as Go's zero time, counts as 0. */
    public static long unsigned(Object tree, String name) {
        Object value = required(tree, name);
        try {
            BigInteger number = new BigInteger(String.valueOf(value));
            if (number.bitLength() <= Long.SIZE) {
                return number.max(BigInteger.ZERO).longValue();
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw mistyped(name, value, "an integer");
    }

    public static long unsignedOrZero(Object tree, String name) {
        return optional(tree, name) == null ? 0 : unsigned(tree, name);
    }

    public static double decimalOr(Object tree, String name, double absent) {
        Object value = optional(tree, name);
        try {
            return value == null ? absent : Double.parseDouble(value.toString());
        } catch (NumberFormatException e) {
            throw mistyped(name, value, "a number");
        }
    }

    public static boolean flag(Object tree, String name) {
        Object value = required(tree, name);
        return switch (String.valueOf(value)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw mistyped(name, value, "true or false");
        };
    }

    public static boolean flagOrFalse(Object tree, String name) {
        return optional(tree, name) != null && flag(tree, name);
    }

    public static String text(Object tree, String name) {
        Object value = required(tree, name);
        if (value instanceof String text) {
            return text;
        }
        throw mistyped(name, value, "a string");
    }

    public static String textOrEmpty(Object tree, String name) {
        return optional(tree, name) == null ? "" : text(tree, name);
    }

    public static Map<?, ?> object(Object tree, String name) {
        Object value = required(tree, name);
        if (value instanceof Map<?, ?> object) {
            return object;
        }
        throw mistyped(name, value, "an object");
    }

    public static List<?> list(Object tree, String name) {
        required(tree, name);
        return listOrEmpty(tree, name);
    }

    public static List<?> listOrEmpty(Object tree, String name) {
        Object value = optional(tree, name);
        if (value != null && !(value instanceof List)) {
            throw mistyped(name, value, "a list");
        }
        return Json.items(value);
    }

    /** Returns a list of unsigned ids. */
    public static List<Long> ids(Object tree, String name) {
        return list(tree, name).stream()
                .map(id -> unsigned(Map.of(name, String.valueOf(id)), name))
                .toList();
    }

    /** Returns a response that is a list. */
    public static List<?> items(Object response) {
        if (response != null && !(response instanceof List)) {
            throw invalid("expected a list, got " + quoted(response));
        }
        return Json.items(response);
    }

    private static Object optional(Object tree, String name) {
        if (tree != null && !(tree instanceof Map)) {
            throw invalid("expected an object with '" + name + "', got " + quoted(tree));
        }
        return Json.field(tree, name);
    }

    private static Object required(Object tree, String name) {
        Object value = optional(tree, name);
        if (!(tree instanceof Map<?, ?> fields && fields.containsKey(name))) {
            throw missing(name);
        }
        return value;
    }

    /** Returns the failure for a required field that a response lacks. */
    public static CtlException missing(String name) {
        return invalid("the field '" + name + "' is missing");
    }

    static CtlException mistyped(String name, Object value, String expected) {
        return invalid("the field '" + name + "' is " + quoted(value) + "; expected " + expected);
    }

    static CtlException invalid(String problem) {
        return new CtlException(
                        ExitCode.FAILED,
                        "invalid response from PD: " + problem,
                        "check that the address is a PD client URL of a supported release, and"
                                + " that no proxy changes the responses")
                .because(Reason.INVALID_RESPONSE);
    }

    private static String quoted(Object value) {
        String json = Json.compact(value);
        return json.length() > QUOTED_CHARS_MAX
                ? json.substring(0, QUOTED_CHARS_MAX) + "..."
                : json;
    }
}
