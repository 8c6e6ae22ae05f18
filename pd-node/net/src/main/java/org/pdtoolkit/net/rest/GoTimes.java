package org.pdtoolkit.net.rest;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Formats times like Go's {@code Time.String}. */
public final class GoTimes {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("uuuu-MM-dd HH:mm:ss")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .appendLiteral(" +0000 UTC")
                    .toFormatter(Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final LongSupplier unixMillis;
    private final LongSupplier monotonicMillis;

    /** Creates a formatter. {@code monotonicMillis} must be the clock that scheduling uses. */
    public GoTimes(LongSupplier unixMillis, LongSupplier monotonicMillis) {
        this.unixMillis = unixMillis;
        this.monotonicMillis = monotonicMillis;
    }

    /** Converts a monotonic clock reading to Unix milliseconds. */
    public long unix(long monotonic) {
        return unixMillis.getAsLong() - monotonicMillis.getAsLong() + monotonic;
    }

    /**
     * Formats a monotonic clock reading as a UTC time followed by the reading, such as {@code
     * m=+1.5}.
     */
    public String text(long monotonic) {
        return TIME.format(Instant.ofEpochMilli(unix(monotonic)))
                + " m=+"
                + BigDecimal.valueOf(monotonic, 3).setScale(9).toPlainString();
    }
}
