package org.pdtoolkit.cluster.gc;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.pdtoolkit.wire.GoQuote;

/** Formats a {@link Blocker} as PD does in {@code blocker_description}. */
public final class BlockerText {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss Z 'UTC'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** The end of the year 9999. A later expiry is shown as {@code <nil>}. */
    private static final long LAST_DATE_SECONDS = 253_402_300_799L;

    private BlockerText() {}

    /** Returns the description of the blocker, or an empty string if there is none. */
    public static String of(GcRules.TxnAdvance advance) {
        return advance.blocker().map(blocker -> text(blocker, advance.reached())).orElse("");
    }

    private static String text(Blocker blocker, long reached) {
        String id = GoQuote.ascii(BarrierIds.display(blocker.id()));
        return switch (blocker.kind()) {
            case SESSION ->
                    "TiDBMinStartTS { Key: %s, MinStartTS: %s }"
                            .formatted(id, Long.toUnsignedString(reached));
            case BARRIER -> barrier("GCBarrier", id, blocker);
            case GLOBAL_BARRIER -> barrier("GlobalGCBarrier", id, blocker);
        };
    }

    private static String barrier(String kind, String id, Blocker blocker) {
        String expiry =
                blocker.expirySeconds() > LAST_DATE_SECONDS
                        ? "<nil>"
                        : TIME.format(Instant.ofEpochSecond(blocker.expirySeconds()));
        return "%s { BarrierID: %s, BarrierTS: %s, ExpirationTime: \"%s\" }"
                .formatted(kind, id, Long.toUnsignedString(blocker.ts()), expiry);
    }
}
