package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.Locale;

/**
 * Keys that people can read: {@code k} and twelve digits. Any other key counts as the start, so
 * that regions of somebody else's making can still be halved, somewhere.
 */
final class DecimalKeys {
    private static final int DIGITS = 12;
    private static final long COUNT = 1_000_000_000_000L;

    private DecimalKeys() {}

    /** The first key of part {@code part} of {@code parts} equal ones; empty for the first. */
    static ByteString boundary(long part, long parts) {
        return part == 0 || part == parts ? ByteString.EMPTY : key(COUNT / parts * part);
    }

    /** A key strictly between two others; empty when there is none left. */
    static ByteString between(ByteString start, ByteString end) {
        long from = number(start, 0);
        long until = number(end, COUNT);
        return until - from < 2 ? ByteString.EMPTY : key(from + (until - from) / 2);
    }

    private static ByteString key(long number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "k%0" + DIGITS + "d", number));
    }

    private static long number(ByteString key, long otherwise) {
        String text = key.toStringUtf8();
        return text.matches("k\\d{" + DIGITS + "}") ? Long.parseLong(text.substring(1)) : otherwise;
    }
}
