package org.pdtoolkit.ctl.cli;

import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.render.Table;

/**
 * What PD says of an operator, taken apart. PD tells it as one long line for people only.
 *
 * @param region the id of the region; empty where the line is told otherwise than PD does today
 * @param deed who wants it and what, such as {@code admin-transfer-leader {transfer leader: …}}
 */
public record OperatorWords(String region, String deed) {
    private static final Pattern WORDS = Pattern.compile("(.*?) \\(kind:.*?region:(\\d+)\\(.*");
    private static final Pattern END =
            Pattern.compile(
                    ".*?( finished| timeout)? \\(finishAt:(\\S+) (\\d+:\\d+:\\d+)\\S*"
                            + " ([+-]\\d\\d)(\\d\\d).*duration:([^)]*)\\).*");

    /** How the last operator of a region is told. */
    private static final Pattern STATUS = Pattern.compile("status: (\\w+), operator: (.*)");

    /** Columns of the operators on a page: a list of them, or one with its status. */
    public static Table table(Object page) {
        List<?> texts =
                page instanceof List<?> list ? list : page == null ? List.of() : List.of(page);
        List<List<String>> rows = new ArrayList<>();
        for (Object text : texts) {
            Matcher status = STATUS.matcher(text.toString());
            boolean told = status.matches();
            String operator = told ? status.group(2) : text.toString();
            String state = told ? status.group(1).toLowerCase(Locale.ROOT) : "running";
            OperatorWords words = of(operator);
            boolean ended = END.matcher(operator).matches();
            rows.add(List.of(words.region, words.deed, ended ? ending(operator) : state));
        }
        return new Table(List.of("REGION", "OPERATOR", "STATE"), rows);
    }

    public static OperatorWords of(String text) {
        Matcher words = WORDS.matcher(text);
        return words.matches()
                ? new OperatorWords(words.group(2), words.group(1))
                : new OperatorWords("", text);
    }

    /** Short enough for a column. */
    public String brief() {
        return region.isEmpty() ? deed : "region " + region + "  " + deed;
    }

    /** A sentence about it. */
    public String sentence(String what) {
        return (region.isEmpty() ? "" : "region " + region + ": ") + deed + " " + what;
    }

    /** How an operator of the past ended; empty where PD does not say it. */
    public static String ending(String text) {
        Matcher end = END.matcher(text);
        if (!end.matches()) {
            return "ended";
        }
        String how = end.group(1) == null ? "was ended" : end.group(1).strip();
        return how.replace("timeout", "ran out of time") + " after " + end.group(6);
    }

    /** The second of the epoch in which it ended, by PD's clock; 0 where PD does not say it. */
    public static long endSecond(String text) {
        Matcher end = END.matcher(text);
        return end.matches()
                ? OffsetDateTime.parse(
                                end.group(2)
                                        + "T"
                                        + end.group(3)
                                        + end.group(4)
                                        + ":"
                                        + end.group(5))
                        .toEpochSecond()
                : 0;
    }
}
