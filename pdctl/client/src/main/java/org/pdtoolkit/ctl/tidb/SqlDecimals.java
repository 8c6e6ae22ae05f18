package org.pdtoolkit.ctl.tidb;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * MySQL's binary DECIMAL format: groups of nine digits in four bytes, counted from the decimal
 * point. The first bit is flipped, and a negative number has all bits inverted.
 */
final class SqlDecimals {
    static final int FLAG = 6;

    private static final int GROUP_DIGITS = 9;
    private static final int PRECISION_MAX = 81;
    private static final int[] BYTES_FOR_DIGITS = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};

    private SqlDecimals() {}

    /** Reads the precision, the scale and the digits. */
    static String read(ByteBuffer bytes) {
        int precision = bytes.get();
        int scale = bytes.get();
        boolean negative = bytes.duplicate().get() >= 0;
        int flip = 0x80;
        BigInteger unscaled = BigInteger.ZERO;
        for (int digits : groups(precision, scale)) {
            long group = 0;
            for (int i = 0; i < BYTES_FOR_DIGITS[digits]; i++) {
                group = group << Byte.SIZE | ((bytes.get() ^ flip ^ (negative ? 0xff : 0)) & 0xff);
                flip = 0;
            }
            unscaled = unscaled.multiply(BigInteger.TEN.pow(digits)).add(BigInteger.valueOf(group));
        }
        return new BigDecimal(negative ? unscaled.negate() : unscaled, scale).toPlainString();
    }

    /** Encodes a number with its type byte, or throws if the column cannot hold it exactly. */
    static byte[] encode(String text, int precision, int scale) {
        List<Integer> groups = groups(precision, scale);
        String expected = "expected a DECIMAL(" + precision + "," + scale + ")";
        KeyColumn.require(text.matches("-?\\d+(\\.\\d+)?"), expected);
        BigDecimal value = new BigDecimal(text).stripTrailingZeros();
        String all = value.abs().movePointRight(scale).toBigInteger().toString();
        KeyColumn.require(value.scale() <= scale && all.length() <= precision, expected);
        all = "0".repeat(precision - all.length()) + all;
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        key.writeBytes(new byte[] {FLAG, (byte) precision, (byte) scale});
        int flip = 0x80;
        int from = 0;
        for (int digits : groups) {
            int group = Integer.parseInt(all.substring(from, from + digits));
            from += digits;
            for (int i = BYTES_FOR_DIGITS[digits] - 1; i >= 0; i--) {
                key.write((group >> (i * Byte.SIZE)) ^ flip ^ (value.signum() < 0 ? 0xff : 0));
                flip = 0;
            }
        }
        return key.toByteArray();
    }

    /** Returns the number of digits in each group. */
    private static List<Integer> groups(int precision, int scale) {
        KeyColumn.require(
                scale >= 0 && scale <= precision && precision <= PRECISION_MAX,
                "the column's precision is unknown");
        int whole = precision - scale;
        List<Integer> groups = new ArrayList<>(List.of(whole % GROUP_DIGITS));
        groups.addAll(
                Collections.nCopies(whole / GROUP_DIGITS + scale / GROUP_DIGITS, GROUP_DIGITS));
        groups.add(scale % GROUP_DIGITS);
        groups.removeIf(digits -> digits == 0);
        return groups;
    }
}
