package org.pdtoolkit.ctl.cli;

import java.util.Locale;

/** Amounts of bytes for people. */
public final class Sizes {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    private static final int STEP = 1024;
    private static final int THREE_DIGITS = 100;

    private Sizes() {}

    /** Reads what PD writes, such as {@code 90.46GiB}; 0 when it is something else. */
    public static double bytes(String text) {
        for (int unit = UNITS.length - 1; unit >= 0; unit--) {
            if (text.endsWith(UNITS[unit])) {
                String number = text.substring(0, text.length() - UNITS[unit].length()).strip();
                return number.matches("\\d+(\\.\\d+)?")
                        ? Double.parseDouble(number) * Math.pow(STEP, unit)
                        : 0;
            }
        }
        return 0;
    }

    /** Three digits or so: {@code 9.5 GiB}, {@code 512 MiB}. */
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
