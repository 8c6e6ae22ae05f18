package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.text.TimeParser;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;

/** The flags {@code --since} and {@code --until} of the commands that show the past. */
public final class TimeOptions {
    public static final String SINCE = "--since";
    public static final String UNTIL = "--until";

    /** The values that completion offers for a time. */
    public static final List<String> EXAMPLES = List.of("10m", "1h", "6h", "1d", "7d", "yesterday");

    private TimeOptions() {}

    /**
     * Adds both flags to a command. Its description should include {@link TimeParser#HELP}.
     *
     * @param sinceHelp the description of {@code --since}, with its default
     */
    public static CommandNode addTo(CommandNode node, String sinceHelp) {
        return node.option(SINCE, "TIME", sinceHelp, EXAMPLES)
                .option(UNTIL, "TIME", "end of the period; default: now", EXAMPLES);
    }

    /** Returns the parser for the local zone and the client's current time. */
    public static TimeParser parser(Invocation call) {
        return new TimeParser(call.client().now(), ZoneId.systemDefault());
    }

    /**
     * Returns the period that the flags select. It ends now at the latest.
     *
     * @param byDefault the length of the period without {@code --since}
     */
    public static TimeRange range(Invocation call, Duration byDefault) {
        return range(parser(call), call.option(SINCE), call.option(UNTIL), byDefault);
    }

    /** Like {@link #range(Invocation, Duration)}, for two strings that may be {@code null}. */
    public static TimeRange range(
            TimeParser parser, String sinceText, String untilText, Duration byDefault) {
        // The end is exclusive, and an event of this millisecond has already happened.
        Instant latest = parser.now().plusMillis(1);
        Instant since = sinceText == null ? null : parser.parse("the start", sinceText);
        Instant until = latest;
        if (untilText != null) {
            until =
                    since == null
                            ? parser.parse("the end", untilText)
                            : parser.parseEnd("the end", untilText, sinceText);
        }
        until = until.isAfter(latest) ? latest : until;
        if (since == null) {
            return new TimeRange(until.minus(byDefault), until)
                    .within(new TimeRange(Instant.EPOCH, until));
        }
        if (since.isAfter(parser.now())) {
            throw CtlException.usage(
                    "the period starts in the future, at " + text(since, parser),
                    "it is now " + text(parser.now(), parser) + "; check the date and the zone");
        }
        if (!since.isBefore(until)) {
            throw CtlException.usage(
                    "the period starts at "
                            + text(since, parser)
                            + " but ends at "
                            + text(until, parser),
                    "give the earlier time first, as in --since 2h --until 1h; a date alone means"
                            + " 00:00");
        }
        return new TimeRange(since, until);
    }

    private static String text(Instant time, TimeParser parser) {
        return Times.local(time, parser.zone()) + " " + Times.zone(time, parser.zone());
    }
}
