package org.pdtoolkit.ctl.cli;

import java.math.BigDecimal;
import java.util.List;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.CtlException;

/** Converts setting values from the command line to JSON values. */
public final class Values {
    /**
     * The maximum number of digits that pd-ctl writes in plain notation. Longer numbers are written
     * with an exponent.
     */
    private static final int DIGITS_MAX = 21;

    private static final List<String> TRUE = List.of("1", "t", "T", "true", "TRUE", "True");
    private static final List<String> FALSE = List.of("0", "f", "F", "false", "FALSE", "False");

    private Values() {}

    /** Returns a JSON number if the text is numeric, otherwise the text. */
    public static Object numberOrText(String text) {
        try {
            BigDecimal number = new BigDecimal(text).stripTrailingZeros();
            boolean short_ = Math.abs(number.precision() - number.scale()) <= DIGITS_MAX;
            return short_ ? new JsonNumber(number.toPlainString()) : text;
        } catch (NumberFormatException e) {
            return text;
        }
    }

    /**
     * Returns a Boolean if Go's {@code ParseBool} accepts the text (including {@code 1} and {@code
     * t}), otherwise the result of {@link #numberOrText}.
     */
    public static Object booleanOrOther(String text) {
        return isBoolean(text) ? (Object) TRUE.contains(text) : numberOrText(text);
    }

    static boolean isBoolean(String text) {
        return TRUE.contains(text) || FALSE.contains(text);
    }

    /**
     * Parses a boolean or throws a usage error.
     *
     * @param example a valid command line, shown as the hint
     */
    public static boolean parseBoolean(String text, String example) {
        if (!isBoolean(text)) {
            throw CtlException.usage(
                    "'" + text + "' is not a boolean; expected true or false",
                    "for example: " + example);
        }
        return TRUE.contains(text);
    }

    /**
     * Parses a number or throws a usage error.
     *
     * @param what the name of the value for error messages, such as "rate"
     * @param example a valid command line, shown as the hint
     */
    public static JsonNumber number(String text, String what, String example) {
        if (numberOrText(text) instanceof JsonNumber number) {
            return number;
        }
        throw CtlException.invalid(text, what, "a number", example);
    }
}
