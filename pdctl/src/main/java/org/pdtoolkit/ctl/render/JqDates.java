package org.pdtoolkit.ctl.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * jq's date functions. A broken-down time is the list of year, month from 0, day, hour, minute,
 * second, weekday from Sunday and day of the year from 0. Invalid input throws {@link
 * DateTimeException}.
 */
final class JqDates {
    /** The patterns of {@link DateTimeFormatter} for the conversions of C's strftime. */
    private static final Map<Character, String> PATTERNS =
            Map.ofEntries(
                    Map.entry('Y', "uuuu"),
                    Map.entry('y', "uu"),
                    Map.entry('m', "MM"),
                    Map.entry('d', "dd"),
                    Map.entry('e', "ppd"),
                    Map.entry('j', "DDD"),
                    Map.entry('H', "HH"),
                    Map.entry('I', "hh"),
                    Map.entry('M', "mm"),
                    Map.entry('S', "ss"),
                    Map.entry('p', "a"),
                    Map.entry('a', "EEE"),
                    Map.entry('A', "EEEE"),
                    Map.entry('b', "MMM"),
                    Map.entry('h', "MMM"),
                    Map.entry('B', "MMMM"),
                    Map.entry('z', "xx"),
                    Map.entry('Z', "zzz"),
                    Map.entry('F', "uuuu-MM-dd"),
                    Map.entry('T', "HH:mm:ss"),
                    Map.entry('X', "HH:mm:ss"),
                    Map.entry('R', "HH:mm"),
                    Map.entry('D', "MM/dd/uu"),
                    Map.entry('x', "MM/dd/uu"),
                    Map.entry('r', "hh:mm:ss a"),
                    Map.entry('c', "EEE MMM ppd HH:mm:ss uuuu"),
                    Map.entry('n', "\n"),
                    Map.entry('t', "\t"),
                    Map.entry('%', "%"));

    private static final int FIELDS = 6;

    private JqDates() {}

    static JsonNode brokenDown(double seconds, ZoneId zone) {
        double whole = Math.floor(seconds);
        return brokenDown(
                Instant.ofEpochSecond((long) whole).atZone(zone).toLocalDateTime(),
                seconds - whole);
    }

    private static JsonNode brokenDown(LocalDateTime time, double fraction) {
        return JsonNodeFactory.instance
                .arrayNode()
                .add(time.getYear())
                .add(time.getMonthValue() - 1)
                .add(time.getDayOfMonth())
                .add(time.getHour())
                .add(time.getMinute())
                .add(time.getSecond() + fraction)
                .add(time.getDayOfWeek().getValue() % 7)
                .add(time.getDayOfYear() - 1);
    }

    /** Converts Unix seconds or a broken-down time, whose fields may overflow as in C. */
    static ZonedDateTime time(JsonNode value, ZoneId zone) {
        if (value.isNumber()) {
            return Instant.ofEpochSecond((long) Math.floor(value.doubleValue())).atZone(zone);
        }
        if (!value.isArray()
                || value.size() < FIELDS
                || !value.valueStream().allMatch(JsonNode::isNumber)) {
            throw new DateTimeException(
                    "expected Unix seconds or a broken-down time, got " + value);
        }
        return LocalDate.of(value.get(0).asInt(), 1, 1)
                .atStartOfDay()
                .plusMonths(value.get(1).asInt())
                .plusDays(value.get(2).asInt() - 1L)
                .plusHours(value.get(3).asInt())
                .plusMinutes(value.get(4).asInt())
                .plusSeconds(value.get(5).asInt())
                .atZone(zone);
    }

    static String format(ZonedDateTime time, String format) {
        return formatter(format, false).format(time);
    }

    /** Parses a time. As in jq, the result is the wall clock time, whatever its offset. */
    static JsonNode parse(String text, String format) {
        TemporalAccessor parsed = formatter(format, true).parse(text);
        if (format.contains("%s")) {
            return brokenDown((double) parsed.getLong(ChronoField.INSTANT_SECONDS), ZoneOffset.UTC);
        }
        LocalDateTime time = LocalDate.of(1900, 1, 1).atStartOfDay();
        for (ChronoField field :
                List.of(
                        ChronoField.YEAR,
                        ChronoField.MONTH_OF_YEAR,
                        ChronoField.DAY_OF_MONTH,
                        ChronoField.HOUR_OF_DAY,
                        ChronoField.MINUTE_OF_HOUR,
                        ChronoField.SECOND_OF_MINUTE)) {
            time = parsed.isSupported(field) ? time.with(field, parsed.getLong(field)) : time;
        }
        return brokenDown(time, 0);
    }

    private static DateTimeFormatter formatter(String format, boolean parsing) {
        DateTimeFormatterBuilder builder = new DateTimeFormatterBuilder();
        int i = 0;
        while (i < format.length()) {
            char c = format.charAt(i++);
            if (c != '%' || i == format.length()) {
                builder.appendLiteral(c);
                continue;
            }
            char conversion = format.charAt(i++);
            if (conversion == 's') {
                builder.appendValue(ChronoField.INSTANT_SECONDS);
            } else if (conversion == 'u') {
                builder.appendValue(ChronoField.DAY_OF_WEEK);
            } else if (conversion == 'z' && parsing) {
                builder.appendPattern("[XXX][XX]");
            } else if (PATTERNS.containsKey(conversion)) {
                builder.appendPattern(PATTERNS.get(conversion));
            } else {
                throw new DateTimeException("the conversion %" + conversion + " is not supported");
            }
        }
        return builder.toFormatter(Locale.US);
    }
}
