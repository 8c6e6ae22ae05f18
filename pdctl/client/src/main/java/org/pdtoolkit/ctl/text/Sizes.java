package org.pdtoolkit.ctl.text;

import java.util.Locale;
import org.pdtoolkit.units.ByteSize;

/** Parses and formats byte sizes with binary units. */
public final class Sizes {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    private static final int STEP = 1024;
    private static final int THREE_DIGITS = 100;

    private Sizes() {}

    /**
     * Parses a size in PD's format, such as {@code 90.46GiB}. Returns 0 if the format is unknown.
     */
    public static double bytes(String text) {
        try {
            return text.endsWith("B") ? ByteSize.parse(text) : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Formats a size with about three significant digits: {@code 9.5 GiB}, {@code 512 MiB}. */
    public static String text(double bytes) {
        double amount = bytes;
        int unit = 0;
        while (amount >= STEP && unit < UNITS.length - 1) {
            amount /= STEP;
            unit++;
        }
        boolean whole = unit == 0 || amount >= THREE_DIGITS;
        return String.format(Locale.ROOT, whole ? "%.0f %s" : "%.1f %s", amount, UNITS[unit]);
    }
}
