package org.pdtoolkit.ctl.cli;

import java.math.BigDecimal;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;

/** Values of settings, typed on a command line, as JSON has them. */
public final class Values {
    /** Where PD's own tool stops to write all digits. */
    private static final int DIGITS_MAX = 21;

    private static final List<String> TRUE = List.of("1", "t", "T", "true", "TRUE", "True");
    private static final List<String> FALSE = List.of("0", "f", "F", "false", "FALSE", "False");

    private Values() {}

    /** A number where the text is one, else the text. */
    public static Object numberOrText(String text) {
        try {
            BigDecimal number = new BigDecimal(text).stripTrailingZeros();
            boolean short_ = Math.abs(number.precision() - number.scale()) <= DIGITS_MAX;
            return short_ ? new Json.Num(number.toPlainString()) : text;
        } catch (NumberFormatException e) {
            return text;
        }
    }

    /** A truth, which {@code 1} and {@code t} are too, else as {@link #numberOrText}. */
    public static Object truthOrOther(String text) {
        return isTruth(text) ? (Object) TRUE.contains(text) : numberOrText(text);
    }

    static boolean isTruth(String text) {
        return TRUE.contains(text) || FALSE.contains(text);
    }

    /**
     * A truth and nothing else.
     *
     * @param example a command line that is right
     */
    public static boolean truth(String text, String example) {
        if (!isTruth(text)) {
            throw CtlException.usage(
                    "'" + text + "' is neither true nor false", "for example: " + example);
        }
        return TRUE.contains(text);
    }

    /**
     * A number and nothing else.
     *
     * @param what names the value in messages, such as "rate"
     * @param example a command line that is right
     */
    public static Json.Num number(String text, String what, String example) {
        if (numberOrText(text) instanceof Json.Num number) {
            return number;
        }
        throw CtlException.usage(
                "'" + text + "' is not a " + what + "; expected a number",
                "for example: " + example);
    }
}
