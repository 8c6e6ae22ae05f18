package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;

/**
 * Draws an election with a lane per member and a column per step. The columns are not to scale: the
 * votes take milliseconds, after seconds of silence.
 */
final class ElectionDiagram {
    private static final int CELL = 11;
    private static final int NAME_MAX = 12;

    /** One column: its time, its heading, and what each member did. */
    private record Step(long millis, String heading, Map<String, String> cells, int times) {
        Step(long millis, String heading, Map<String, String> cells) {
            this(millis, heading, cells, 1);
        }
    }

    private ElectionDiagram() {}

    static String draw(Election election, int columns, Colors paint) {
        List<Step> steps = steps(election);
        Set<String> members = new TreeSet<>();
        steps.forEach(step -> members.addAll(step.cells().keySet()));
        int margin =
                2
                        + members.stream()
                                .mapToInt(one -> SafeText.width(name(one, paint)))
                                .max()
                                .orElse(0);
        int perBand = Math.max(1, (columns - margin) / CELL);
        StringJoiner bands = new StringJoiner("\n");
        for (int from = 0; from < steps.size(); from += perBand) {
            List<Step> band = steps.subList(from, Math.min(steps.size(), from + perBand));
            StringBuilder text = new StringBuilder();
            text.append(heading(margin, band, step -> step.millis() + " ms"));
            text.append(heading(margin, band, step -> paint.sanitize(step.heading())));
            if (band.stream().anyMatch(step -> step.times() > 1)) {
                text.append(
                        heading(
                                margin,
                                band,
                                step -> step.times() > 1 ? step.times() + " times" : ""));
            }
            members.forEach(member -> text.append(lane(member, margin, band, paint)));
            bands.add(text);
        }
        return bands.toString();
    }

    private static List<Step> steps(Election election) {
        long end = election.totalMillis();
        for (RaftApi.VoteRound round : election.rounds()) {
            end = Math.max(end, round.beforeMs());
        }
        List<Step> steps = new ArrayList<>();
        if (!election.previousLeader().isEmpty()) {
            steps.add(new Step(0, "", Map.of(election.previousLeader(), "last heard")));
        }
        for (Map.Entry<RaftApi.VoteRound, Integer> folded : LeaderReasons.fold(election.rounds())) {
            RaftApi.VoteRound round = folded.getKey();
            Map<String, String> cells = new HashMap<>();
            round.votes()
                    .forEach(vote ->
                            cells.put(vote.voter(), vote.isAnswered() ? vote.result() : "silent"));
            cells.put(round.candidate(), "campaigns");
            steps.add(new Step(end - round.beforeMs(), round.kind(), cells, folded.getValue()));
        }
        steps.add(
                new Step(
                        end - election.prepareMs(),
                        "leader key",
                        Map.of(election.leader(), "holds it")));
        steps.add(new Step(end, "timestamps", Map.of(election.leader(), "serves")));
        return steps;
    }

    private static String heading(int margin, List<Step> band, Function<Step, String> text) {
        StringBuilder line = new StringBuilder(" ".repeat(margin));
        band.forEach(step -> line.append(padded(text.apply(step), CELL, " ")));
        return line.toString().stripTrailing() + "\n";
    }

    private static String lane(String member, int margin, List<Step> band, Colors paint) {
        String rule = paint.unicode() ? "─" : "-";
        StringBuilder line = new StringBuilder(padded(name(member, paint), margin, " "));
        for (Step step : band) {
            String word = paint.sanitize(step.cells().getOrDefault(member, ""));
            String cell = padded(word, CELL, rule);
            Colors.Style style =
                    switch (word) {
                        case "granted", "serves" -> Colors.Style.GOOD;
                        case "refused", "withheld", "silent" -> Colors.Style.WARNING;
                        default -> Colors.Style.HEADING;
                    };
            int end = Math.min(word.length(), CELL - 1);
            line.append(paint.as(style, cell.substring(0, end)))
                    .append(paint.as(Colors.Style.FAINT, cell.substring(end)));
        }
        return line + "\n";
    }

    private static String name(String member, Colors paint) {
        String shown = paint.sanitize(member);
        // Members' names usually differ at the end.
        return shown.length() <= NAME_MAX
                ? shown
                : "~" + shown.substring(shown.length() - NAME_MAX + 1);
    }

    private static String padded(String text, int width, String filler) {
        String cut = SafeText.cut(text, width - 1);
        return cut + filler.repeat(width - SafeText.width(cut));
    }
}
