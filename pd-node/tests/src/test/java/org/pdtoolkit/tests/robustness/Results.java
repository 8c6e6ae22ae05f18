package org.pdtoolkit.tests.robustness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of requests sent to each route, RPC or setting, and the bugs that the run found.
 * Thread-safe.
 */
final class Results {
    /** Matches JDK exception messages that a handler has leaked to the client. */
    private static final Pattern UNCAUGHT =
            Pattern.compile(
                    "internal error|Application error processing"
                            + "|java\\.(lang|util|math|time)\\.|Cannot invoke"
                            + "|out of bounds|(long|integer) overflow|/ by zero"
                            + "|For input string|Infinite or NaN"
                            + "|neither a decimal digit"
                            + "|^(500 \"null\"|(UNKNOWN|INTERNAL) null)");

    private static final int QUOTED_CHARS_MAX = 1_200;

    private static final class Counts {
        long sent;
        long accepted;
        long acceptedBad;
        long unanswered;
        String lastPlausibleError = "";

        @Override
        public String toString() {
            return "%8d %8d %8d %8d".formatted(sent, accepted, acceptedBad, unanswered);
        }
    }

    private final Map<String, Counts> byTarget = new TreeMap<>();
    private final Counts total = new Counts();

    /** The first example of each kind of bug found. */
    private final Map<String, String> findings = new TreeMap<>();

    void add(
            long number,
            Target target,
            Target.Request request,
            boolean bad,
            Sender.Outcome outcome) {
        String error = abbreviated(outcome.error(), QUOTED_CHARS_MAX);
        Matcher uncaught = UNCAUGHT.matcher(error);
        if (uncaught.find() || outcome.result() == Sender.Result.DISCONNECTED) {
            found(
                    target.name(),
                    "request "
                            + number
                            + ": "
                            + abbreviated(request.toString(), QUOTED_CHARS_MAX)
                            + "\n  -> "
                            + error);
        }
        synchronized (this) {
            Counts own = byTarget.computeIfAbsent(target.name(), name -> new Counts());
            for (Counts counts : List.of(own, total)) {
                boolean accepted = outcome.result() == Sender.Result.ACCEPTED;
                counts.sent++;
                counts.accepted += accepted ? 1 : 0;
                counts.acceptedBad += accepted && bad ? 1 : 0;
                counts.unanswered += outcome.result() == Sender.Result.UNANSWERED ? 1 : 0;
            }
            own.lastPlausibleError = bad || error.isEmpty() ? own.lastPlausibleError : error;
        }
    }

    synchronized void found(String kind, String example) {
        if (findings.putIfAbsent(kind, example) == null) {
            System.out.println("FOUND " + kind + ": " + example);
        }
    }

    synchronized List<String> findings() {
        List<String> all = new ArrayList<>();
        findings.forEach((kind, example) -> all.add(kind + ": " + example));
        return all;
    }

    synchronized double acceptedShare() {
        return (double) total.accepted / total.sent;
    }

    synchronized String summary() {
        return "%d requests to %d targets; %d accepted (%d with a bad value) by %d; %d unanswered"
                .formatted(
                        total.sent,
                        byTarget.size(),
                        total.accepted,
                        total.acceptedBad,
                        byTarget.values().stream().filter(counts -> counts.accepted > 0).count(),
                        total.unanswered);
    }

    /**
     * Returns a table with the request counts of each route, RPC or setting. Each row ends with the
     * last error returned for a request that had no bad values.
     */
    synchronized String table() {
        StringBuilder table = new StringBuilder("    sent accepted with bad no reply target\n");
        byTarget.forEach((name, counts) ->
                table.append(
                        "%s %s  %s%n"
                                .formatted(
                                        counts,
                                        name,
                                        abbreviated(
                                                counts.lastPlausibleError.replaceAll("\\s+", " "),
                                                160))));
        return table.append(total).append(" total\n").toString();
    }

    static String abbreviated(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    }
}
