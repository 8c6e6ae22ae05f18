package org.pdtoolkit.cluster.record;

import java.math.BigDecimal;
import java.math.MathContext;

/** Sizes as PD writes them: {@code 1.819TiB}, with at most four digits that count. */
public final class SizeText {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    private static final double STEP = 1_024;
    private static final MathContext DIGITS = new MathContext(4);

    private SizeText() {}

    /**
     * @param bytes unsigned
     */
    public static String of(long bytes) {
        double size = new BigDecimal(Long.toUnsignedString(bytes)).doubleValue();
        int unit = 0;
        while (size >= STEP && unit < UNITS.length - 1) {
            size /= STEP;
            unit++;
        }
        BigDecimal rounded = BigDecimal.valueOf(size).round(DIGITS).stripTrailingZeros();
        return rounded.toPlainString() + UNITS[unit];
    }
}
