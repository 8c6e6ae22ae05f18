package org.pdtoolkit.net.port;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** The Date field of an answer. Netty's formatter would load the locale data, for 30 ms. */
final class HttpDate {
    private static final int DAY_AT = "Sun, ".length();

    private HttpDate() {}

    /** With two digits for the day, as RFC 9110 section 5.6.7 wants it. */
    static String of(Instant time) {
        String text = DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
        return text.charAt(DAY_AT + 1) == ' '
                ? new StringBuilder(text).insert(DAY_AT, '0').toString()
                : text;
    }
}
