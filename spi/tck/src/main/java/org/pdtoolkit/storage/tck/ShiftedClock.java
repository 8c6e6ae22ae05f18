package org.pdtoolkit.storage.tck;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The wall clock of the classes that a {@link ShiftedClockLoader} has loaded. Its static methods
 * stand in for the JDK's methods of the same names, and are public only for that purpose.
 *
 * <p>Thread-safe, but static, so only one test may use it at a time.
 */
public final class ShiftedClock extends Clock {
    private static volatile long offsetMillis;

    private final ZoneId zone;

    private ShiftedClock(ZoneId zone) {
        this.zone = zone;
    }

    /** Sets the distance from the real time. */
    static void setOffset(Duration offset) {
        offsetMillis = offset.toMillis();
    }

    /** Replaces {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        return System.currentTimeMillis() + offsetMillis;
    }

    /** Replaces {@link Instant#now()}. */
    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    /** Replaces {@link Clock#systemUTC}. */
    public static Clock systemUTC() {
        return new ShiftedClock(ZoneOffset.UTC);
    }

    @Override
    public ZoneId getZone() {
        return zone;
    }

    @Override
    public Clock withZone(ZoneId other) {
        return new ShiftedClock(other);
    }

    @Override
    public Instant instant() {
        return now();
    }
}
