package org.pdtoolkit.net.rest;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Times as Go prints them. */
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

    /**
     * @param monotonicMillis the clock by which scheduling counts
     */
    public GoTimes(LongSupplier unixMillis, LongSupplier monotonicMillis) {
        this.unixMillis = unixMillis;
        this.monotonicMillis = monotonicMillis;
    }

    /** A reading of the monotonic clock as unix time, in milliseconds. */
    public long unix(long monotonic) {
        return unixMillis.getAsLong() - monotonicMillis.getAsLong() + monotonic;
    }

    /** A reading of the monotonic clock, both as a time and as the reading: {@code m=+1.5}. */
    public String text(long monotonic) {
        return TIME.format(Instant.ofEpochMilli(unix(monotonic)))
                + " m=+"
                + BigDecimal.valueOf(monotonic, 3).setScale(9).toPlainString();
    }
}
