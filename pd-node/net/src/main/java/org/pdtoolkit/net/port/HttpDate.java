package org.pdtoolkit.net.port;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.pdtoolkit.units.LastResult;

/**
 * Formats the Date header. Netty's formatter is avoided because loading its locale data takes 30
 * ms.
 */
final class HttpDate {
    private static final int DAY_AT = "Sun, ".length();

    private static final LastResult<Long, String> BY_SECOND = new LastResult<>(HttpDate::format);

    private HttpDate() {}

    /** Formats the time with a two-digit day, as RFC 9110 section 5.6.7 requires. */
    static String of(Instant time) {
        return BY_SECOND.of(time.getEpochSecond());
    }

    private static String format(long epochSecond) {
        Instant time = Instant.ofEpochSecond(epochSecond);
        String text = DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
        return text.charAt(DAY_AT + 1) == ' '
                ? new StringBuilder(text).insert(DAY_AT, '0').toString()
                : text;
    }
}
