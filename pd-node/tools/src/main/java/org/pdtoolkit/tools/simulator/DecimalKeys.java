package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.Locale;

/**
 * Generates readable region keys: {@code k} followed by twelve digits. A key in another format is
 * treated as the start or end of the key space, so that regions created by other tools can still be
 * split.
 */
final class DecimalKeys {
    private static final int DIGITS = 12;
    private static final long COUNT = 1_000_000_000_000L;

    private DecimalKeys() {}

    /**
     * Divides the key space into {@code parts} equal ranges and returns the start key of the range
     * with index {@code part}. Returns an empty key for the start and the end of the key space.
     */
    static ByteString boundary(long part, long parts) {
        return part == 0 || part == parts ? ByteString.EMPTY : key(COUNT / parts * part);
    }

    /** Returns a key strictly between two keys, or an empty key if there is none. */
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
