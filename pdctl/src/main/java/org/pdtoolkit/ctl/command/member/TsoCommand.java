package org.pdtoolkit.ctl.command.member;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.LeaderRpc;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.text.TimeParser;

/**
 * {@code tso TS}: decodes a timestamp locally. Also the parent of {@code tso now}, {@code tso at}
 * and {@code tso allocators}.
 */
public final class TsoCommand {
    private static final String ZONE = "--zone";
    private static final List<String> ZONES =
            List.of("UTC", "Asia/Tokyo", "Asia/Shanghai", "Europe/Berlin", "America/New_York");
    private static final int LOGICAL_BITS = 18;
    private static final long LOGICAL_MASK = (1L << LOGICAL_BITS) - 1;

    private static final String EXAMPLE = "pdctl tso 435994838032056321";

    private TsoCommand() {}

    public static CommandNode node() {
        CommandNode command =
                CommandNode.command(
                                "tso",
                                "Decodes a TSO into its physical and logical parts.",
                                TsoCommand::run)
                        .readsBundle()
                        .schema(Tso.class)
                        .optional("TS", "a TSO, in decimal or as 0x and hex digits", List.of())
                        .option(ZONE, "ZONE", "the time zone, such as Asia/Tokyo or +09:00", ZONES)
                        .dashedArguments()
                        .about(
                                "The upper 46 bits are milliseconds since 1970 and the lower 18"
                                        + " bits are a logical counter. The time is shown in the"
                                        + " local zone (TZ) unless --zone is given.")
                        .example(EXAMPLE, "pdctl tso --zone Asia/Tokyo 435994838032056321");
        command.subcommand("now", "Allocates a timestamp from the cluster.", TsoCommand::now)
                .needsCluster()
                .schema(Tso.class)
                .about("In a pipe, prints only the number. With --dry-run, allocates nothing.")
                .example("pdctl tso now", "pdctl tso now -o json");
        command.subcommand("at", "Converts a time to a TSO.", TsoCommand::at)
                .readsBundle()
                .schema(Tso.class)
                .argument("TIME", "a time, or an age such as 10m", TimeOptions.EXAMPLES)
                .option(ZONE, "ZONE", "the zone of a TIME that has none", ZONES)
                .about(
                        TimeParser.HELP,
                        "The result is the first TSO of that millisecond, for tidb_snapshot or BR's"
                                + " --backupts. In a pipe, prints only the number. An age counts"
                                + " from this host's clock.")
                .example("pdctl tso at 10m", "pdctl tso at '2026-03-01 03:15' --zone UTC");
        return command.with(AllocatorCommand.node());
    }

    private static void run(Invocation call) {
        if (call.arguments().isEmpty()) {
            throw CtlException.usage(
                    "'tso' needs TS; expected pdctl tso TS", "for example: " + EXAMPLE);
        }
        String text = call.argument(0);
        long ts;
        try {
            if (text.startsWith("+")) {
                throw new NumberFormatException("a sign is not allowed");
            }
            boolean hex = text.startsWith("0x");
            ts = hex ? Long.parseUnsignedLong(text.substring(2), 16) : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw CtlException.invalid(
                    text,
                    "timestamp",
                    "a decimal number from 0 to 18446744073709551615",
                    EXAMPLE + "; 'pdctl tso at TIME' converts a time");
        }
        call.show(new TsoView(ts, zone(call.option(ZONE))));
    }

    private static void at(Invocation call) {
        TimeParser parser = new TimeParser(call.client().now(), zone(call.option(ZONE)));
        long millis = parser.parse("the time", call.argument(0)).toEpochMilli();
        if (millis >>> (Long.SIZE - LOGICAL_BITS) != 0) {
            throw CtlException.usage(
                    "'" + call.argument(0) + "' has no TSO; expected a year from 1970 to 4198",
                    "for example: pdctl tso at 10m");
        }
        call.show(new NumberView(new TsoView(millis << LOGICAL_BITS, ZoneOffset.UTC)));
    }

    private static void now(Invocation call) {
        String what = "get a timestamp";
        GrpcDryRun.stopBefore(call, what, "pdpb.PD/Tso", "{\"count\":1}");
        ProtoMessage timestamp =
                LeaderRpc.call(call.client(), what, "Tso", new ProtoMessage().with(2, 1))
                        .message(3);
        if (timestamp.number(1) <= 0) {
            throw CtlException.failed(
                    "cannot " + what + ": the response has no timestamp",
                    "check the leader with 'pdctl doctor'");
        }
        call.show(
                new NumberView(
                        new TsoView(
                                timestamp.number(1) << LOGICAL_BITS | timestamp.number(2),
                                ZoneOffset.UTC)));
    }

    /** A timestamp that scripts get as a plain number. */
    private record NumberView(TsoView decoded) implements TableView {
        @Override
        public String raw() {
            return Long.toUnsignedString(decoded.ts()) + "\n";
        }

        @Override
        public Object tree() {
            return decoded.tree();
        }
    }

    private static ZoneId zone(String name) {
        try {
            return name == null ? ZoneId.systemDefault() : ZoneId.of(name);
        } catch (DateTimeException e) {
            throw CtlException.usage(
                    "'" + name + "' is not a known time zone", "for example: --zone Asia/Tokyo");
        }
    }

    /** A decoded timestamp and the time zone to show it in. */
    record TsoView(long ts, ZoneId zone) implements View {
        private long physicalMillis() {
            return ts >>> LOGICAL_BITS;
        }

        private long logical() {
            return ts & LOGICAL_MASK;
        }

        @Override
        public String raw() {
            return "system:  " + goTime() + "\nlogic:   " + logical() + "\n";
        }

        @Override
        public Object tree() {
            Instant time = Instant.ofEpochMilli(physicalMillis());
            return Json.tree(
                    new Tso(ts, "0x" + Long.toHexString(ts), physicalMillis(), logical(), time));
        }

        /** Formats the time like Go: {@code 2022-09-14 20:45:16.467 +0000 UTC}. */
        private String goTime() {
            ZonedDateTime time = Instant.ofEpochMilli(physicalMillis()).atZone(zone);
            StringBuilder text = new StringBuilder(40);
            text.append(time.getYear());
            append(text, '-', time.getMonthValue(), 2);
            append(text, '-', time.getDayOfMonth(), 2);
            append(text, ' ', time.getHour(), 2);
            append(text, ':', time.getMinute(), 2);
            append(text, ':', time.getSecond(), 2);
            int millis = time.getNano() / 1_000_000;
            if (millis > 0) {
                append(text, '.', millis, 3);
                while (text.charAt(text.length() - 1) == '0') {
                    text.setLength(text.length() - 1);
                }
            }
            int minutes = time.getOffset().getTotalSeconds() / 60;
            text.append(minutes < 0 ? " -" : " +");
            append(text, '\0', Math.abs(minutes) / 60, 2);
            append(text, '\0', Math.abs(minutes) % 60, 2);
            return text.append(' ').append(zoneName(time)).toString();
        }

        private static String zoneName(ZonedDateTime time) {
            // Handle UTC directly, because other zone names need locale data that is slow to load.
            if (time.getOffset().getTotalSeconds() == 0 && isUtc(time.getZone().getId())) {
                return "UTC";
            }
            TimeZone zone = TimeZone.getTimeZone(time.getZone());
            boolean summer = zone.inDaylightTime(java.util.Date.from(time.toInstant()));
            // Newer JDKs have no abbreviations in the root locale.
            return zone.getDisplayName(summer, TimeZone.SHORT, Locale.US);
        }

        private static boolean isUtc(String id) {
            return id.equals("UTC") || id.equals("Etc/UTC") || id.equals("Z") || id.equals("GMT");
        }

        private static void append(StringBuilder text, char before, int value, int digits) {
            if (before != '\0') {
                text.append(before);
            }
            String number = Integer.toString(value);
            text.append("0".repeat(digits - number.length())).append(number);
        }
    }

    private record Tso(
            @Doc("an unsigned 64-bit integer") @Unsigned long tso,
            String hex,
            @Doc("milliseconds since 1970") long physicalMs,
            long logical,
            Instant time) {}
}
