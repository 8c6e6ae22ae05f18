package org.pdtoolkit.api;

import java.math.BigDecimal;

/** A number in a JSON tree, kept as text because a double cannot represent a 64-bit id. */
public record JsonNumber(String text) {
    private static final double EXPONENT_BELOW = 1e-6;
    private static final double EXPONENT_FROM = 1e21;

    /** Returns an unsigned 64-bit integer. */
    public static JsonNumber unsigned(long value) {
        return new JsonNumber(Long.toUnsignedString(value));
    }

    /**
     * Formats a number like Go, without a decimal point if it is whole. JSON cannot represent NaN
     * or infinity, so NaN becomes 0 and infinity the largest finite number. This avoids failing the
     * whole response.
     */
    public static JsonNumber of(double value) {
        if (!Double.isFinite(value)) {
            return of(Double.isNaN(value) ? 0 : Math.copySign(Double.MAX_VALUE, value));
        }
        double size = Math.abs(value);
        if (size != 0 && (size < EXPONENT_BELOW || size >= EXPONENT_FROM)) {
            return new JsonNumber(
                    String.valueOf(value).replace(".0E", "E").replace("E", size < 1 ? "e" : "e+"));
        }
        return new JsonNumber(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
    }

    @Override
    public String toString() {
        return text;
    }
}
