package org.pdtoolkit.units;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats byte sizes. As in PD, every unit is a power of 1024: 1GB equals 1GiB. */
public final class ByteSize {
    private static final List<String> UNITS =
            List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    /** The unit prefixes that {@link #parse} accepts, in ascending order. */
    private static final String PREFIXES = "kmgtp";

    private static final Pattern SIZE =
            Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgtp]?)(i?b)?", Pattern.CASE_INSENSITIVE);

    /** Maximum input length. Needed because parsing a number takes time quadratic in its length. */
    private static final int CHARS_MAX = 100;

    private static final MathContext PD_DIGITS = new MathContext(4);

    private ByteSize() {}

    /**
     * Parses a size such as {@code 1572864}, {@code 512KiB} or {@code 8g} into bytes.
     *
     * @throws NumberFormatException with a message for the user if the size is invalid
     */
    public static long parse(String text) {
        if (text.length() > CHARS_MAX) {
            throw new NumberFormatException(
                    "expected at most " + CHARS_MAX + " characters, got " + text.length());
        }
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new NumberFormatException(
                    "expected a size such as 1572864, 512KiB or 8GiB, got \"" + text + "\"");
        }
        String prefix = size.group(2).toLowerCase(Locale.ROOT);
        int power = prefix.isEmpty() ? 0 : PREFIXES.indexOf(prefix) + 1;
        BigDecimal bytes = new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(unit(power)));
        if (bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new NumberFormatException("size too large: \"" + text + "\"");
        }
        return bytes.longValue();
    }

    /**
     * Formats a size without rounding, so that {@link #parse} returns the same value: {@code 8GiB},
     * but {@code 1536B}.
     */
    public static String formatExact(long bytes) {
        int power = 0;
        while (bytes != 0 && power < PREFIXES.length() && bytes % unit(power + 1) == 0) {
            power++;
        }
        return bytes / unit(power) + UNITS.get(power);
    }

    /**
     * Formats a size as PD's HTTP API does, with at most four significant digits: {@code 1.819TiB}.
     *
     * @param bytes the size as an unsigned number
     */
    public static String formatLikePd(long bytes) {
        double size = new BigDecimal(Long.toUnsignedString(bytes)).doubleValue();
        int power = powerOf(size);
        BigDecimal rounded = BigDecimal.valueOf(size / unit(power)).round(PD_DIGITS);
        return rounded.stripTrailingZeros().toPlainString() + UNITS.get(power);
    }

    /** Formats a size for terminal output, with one decimal place: {@code 1.8 TiB}. */
    public static String formatRounded(long bytes) {
        int power = powerOf(bytes);
        return power == 0
                ? bytes + " B"
                : String.format(
                        Locale.ROOT, "%.1f %s", (double) bytes / unit(power), UNITS.get(power));
    }

    /** Returns the index of the largest unit that does not exceed the size. */
    private static int powerOf(double bytes) {
        int power = 0;
        while (power < UNITS.size() - 1 && bytes >= unit(power + 1)) {
            power++;
        }
        return power;
    }

    private static long unit(int power) {
        return 1L << (10 * power);
    }
}
