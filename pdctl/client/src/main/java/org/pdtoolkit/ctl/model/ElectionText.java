package org.pdtoolkit.ctl.model;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.api.RaftApi.Vote;
import org.pdtoolkit.api.RaftApi.VoteRound;

/** Describes the elections that pd-node has recorded. */
public final class ElectionText {
    /** The number of elections that pd-node keeps. */
    public static final int KEPT_MAX = 50;

    private ElectionText() {}

    /** Returns a sentence without a period, such as "pd3 asked for votes in term 4: ...". */
    public static String of(VoteRound round) {
        return "%s asked for %s in term %d: %s"
                .formatted(
                        round.candidate(),
                        round.kind().equals("pre-vote") ? "pre-votes" : "votes",
                        round.term(),
                        round.votes().stream()
                                .sorted(Comparator.comparing(Vote::voter))
                                .map(ElectionText::of)
                                .collect(Collectors.joining(", ")));
    }

    private static String of(Vote vote) {
        return vote.voter()
                + (vote.isAnswered() ? " " + vote.result() : " did not respond")
                + (vote.reason().isEmpty() ? "" : " (" + vote.reason() + ")");
    }

    /** Returns what happened to the previous leader, as a sentence without a period. */
    public static String cause(Election election) {
        String previous = election.previousLeader();
        if (previous.isEmpty()) {
            return "the first election after a start";
        }
        return switch (election.cause()) {
            case "gone" -> previous + " crashed or lost its connection";
            case "stopped" -> previous + " was stopped";
            default -> "before: " + previous + ", " + election.cause();
        };
    }

    /** Returns the members that elected the winner, as far as it knew, without the winner. */
    public static List<String> voters(Election election) {
        return election.rounds().reversed().stream()
                .filter(round -> round.candidate().equals(election.leader()))
                .limit(1)
                .flatMap(round -> round.votes().stream())
                .filter(Vote::isGranted)
                .map(Vote::voter)
                .sorted()
                .toList();
    }
}
