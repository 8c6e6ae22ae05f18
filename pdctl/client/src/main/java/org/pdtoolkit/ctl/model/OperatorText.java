package org.pdtoolkit.ctl.model;

import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed description of an operator. PD only exposes an operator as one line of human-readable
 * text.
 *
 * @param region the region id; empty if the line has an unknown format
 * @param description the operator's name and summary, such as {@code admin-transfer-leader
 *     {transfer leader: …}}
 */
public record OperatorText(String region, String description) {
    private static final Pattern WORDS = Pattern.compile("(.*?) \\(kind:.*?region:(\\d+)\\(.*");
    private static final Pattern END =
            Pattern.compile(
                    ".*?( finished| timeout)? \\(finishAt:(\\S+) (\\d+:\\d+:\\d+)\\S*"
                            + " ([+-]\\d\\d)(\\d\\d).*duration:([^)]*)\\).*");

    private static final Pattern STEPS =
            Pattern.compile("region:\\d+\\(.*currentStep:(\\d+),.* steps:\\[(.*)");
    private static final Pattern STEP = Pattern.compile("(\\d+):\\{([^}]*)}");

    /** Matches PD's response for the latest operator of a region. */
    private static final Pattern STATUS = Pattern.compile("status: (\\w+), operator: (.*)");

    /**
     * Returns the region, description and state of each operator in a response, which is a list of
     * operators or one operator with its status.
     */
    public static List<List<String>> rows(Object page) {
        List<?> texts =
                page instanceof List<?> list ? list : page == null ? List.of() : List.of(page);
        List<List<String>> rows = new ArrayList<>();
        for (Object text : texts) {
            Matcher status = STATUS.matcher(text.toString());
            boolean told = status.matches();
            String operator = told ? status.group(2) : text.toString();
            String state = told ? status.group(1).toLowerCase(Locale.ROOT) : "running";
            OperatorText words = of(operator);
            boolean ended = END.matcher(operator).matches();
            rows.add(List.of(words.region, words.description, ended ? outcome(operator) : state));
        }
        return rows;
    }

    public static OperatorText of(String text) {
        Matcher words = WORDS.matcher(text);
        return words.matches()
                ? new OperatorText(words.group(2), words.group(1))
                : new OperatorText("", text);
    }

    /** Returns the steps that have not finished; empty if the line lists no steps. */
    static Optional<List<String>> remainingSteps(String text) {
        Matcher steps = STEPS.matcher(text);
        if (!steps.find() || !STEP.matcher(steps.group(2)).find()) {
            return Optional.empty();
        }
        long current = Long.parseLong(steps.group(1));
        return Optional.of(
                STEP.matcher(steps.group(2))
                        .results()
                        .filter(step -> Long.parseLong(step.group(1)) >= current)
                        .map(step -> step.group(2))
                        .toList());
    }

    /** Returns the region id and the operator's description as one string for a table cell. */
    public String brief() {
        return region.isEmpty() ? description : "region " + region + "  " + description;
    }

    /**
     * Formats a line for the {@code events} command: the region id, the operator's description, and
     * then the text {@code what}, which says what happened to the operator.
     */
    public String sentence(String what) {
        return (region.isEmpty() ? "" : "region " + region + ": ") + description + " " + what;
    }

    /**
     * Returns a phrase that says how an operator ended and how long it ran. Returns just "ended" if
     * PD's description of the operator lacks these details.
     */
    public static String outcome(String text) {
        Matcher end = END.matcher(text);
        if (!end.matches()) {
            return "ended";
        }
        // PD subtracts the zero time for an operator that never started, and the result saturates.
        if (end.group(6).startsWith("2562047h")) {
            return "ended early, before it started";
        }
        String how = end.group(1) == null ? "ended early" : end.group(1).strip();
        return how.replace("timeout", "timed out") + " after " + end.group(6);
    }

    /**
     * Returns the operator's finish time in epoch seconds by PD's clock, or 0 if the text has none.
     */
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
