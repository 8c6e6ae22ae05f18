package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;

/**
 * An election of a PD leader, as the winner recorded it. The four durations follow each other and
 * end at {@code time}.
 *
 * @param previous the previous leader; empty if unknown
 * @param detectionMillis from the last contact with the previous leader until its loss was noticed
 * @param rounds oldest first; empty if the record has none
 * @param json the record as the server sent it
 */
public record ElectionRecord(
        Instant time,
        long term,
        String leader,
        String previous,
        String cause,
        long detectionMillis,
        long leaderlessMillis,
        long claimMillis,
        long prepareMillis,
        List<Round> rounds,
        long omittedRounds,
        Object json) {
    public static final String PATH = "/pd/api/v1/members/elections";

    /** The number of elections that pd-node keeps. */
    public static final int KEPT_MAX = 50;

    private static final String HANDED_OVER = "handed over: ";

    /**
     * One round of vote requests.
     *
     * @param kind pre-vote, vote or transfer
     * @param beforeMillis the time from its start until the end of the election, or until now
     */
    public record Round(
            String candidate, String kind, long term, long beforeMillis, List<Vote> votes) {
        static List<Round> parseAll(Object json) {
            return Json.list(json, "rounds").stream().map(Round::parse).toList();
        }

        private static Round parse(Object json) {
            return new Round(
                    Json.text(json, "candidate"),
                    Json.text(json, "kind"),
                    JsonNumbers.unsigned(json, "term"),
                    JsonNumbers.unsigned(json, "before_ms"),
                    Json.list(json, "votes").stream()
                            .map(Vote::parse)
                            .sorted(Comparator.comparing(Vote::voter))
                            .toList());
        }

        /** Returns a sentence without a period, such as "pd3 asked for votes in term 4: ...". */
        public String text() {
            return "%s asked for %s in term %d: %s"
                    .formatted(
                            candidate,
                            kind.equals("pre-vote") ? "pre-votes" : "votes",
                            term,
                            votes.stream().map(Vote::text).collect(Collectors.joining(", ")));
        }
    }

    /**
     * The result of one request.
     *
     * @param result granted, refused, withheld or "no response"
     */
    public record Vote(String voter, String result, String reason) {
        private static Vote parse(Object json) {
            return new Vote(
                    Json.text(json, "voter"), Json.text(json, "result"), Json.text(json, "reason"));
        }

        public boolean isGranted() {
            return result.equals("granted");
        }

        public boolean isAnswered() {
            return !result.equals("no response");
        }

        String text() {
            return voter
                    + (isAnswered() ? " " + result : " did not respond")
                    + (reason.isEmpty() ? "" : " (" + reason + ")");
        }
    }

    public static ElectionRecord parse(Object json) {
        return new ElectionRecord(
                Instant.parse(Json.text(json, "time")),
                JsonNumbers.unsigned(json, "term"),
                Json.text(json, "leader"),
                Json.text(json, "previous_leader"),
                Json.text(json, "cause"),
                JsonNumbers.unsigned(json, "detection_ms"),
                JsonNumbers.unsigned(json, "leaderless_ms"),
                JsonNumbers.unsigned(json, "claim_ms"),
                JsonNumbers.unsigned(json, "prepare_ms"),
                Round.parseAll(json),
                JsonNumbers.unsigned(json, "omitted_rounds"),
                json);
    }

    /** Returns the time from the last contact with the previous leader until the new one served. */
    public long totalMillis() {
        return detectionMillis + leaderlessMillis + claimMillis + prepareMillis;
    }

    /** Returns why the previous leader handed over, or an empty string if it did not. */
    public String transferReason() {
        return cause.startsWith(HANDED_OVER) ? cause.substring(HANDED_OVER.length()) : "";
    }

    /** Returns what happened to the previous leader, as a sentence without a period. */
    public String causeText() {
        if (previous.isEmpty()) {
            return "the first election after a start";
        }
        return switch (cause) {
            case "gone" -> previous + " crashed or lost its connection";
            case "stopped" -> previous + " was stopped";
            default -> "before: " + previous + ", " + cause;
        };
    }

    /** Returns the members that elected the winner, as far as it knew, without the winner. */
    public List<String> voters() {
        for (int i = rounds.size() - 1; i >= 0; i--) {
            if (rounds.get(i).candidate().equals(leader)) {
                return rounds.get(i).votes().stream()
                        .filter(Vote::isGranted)
                        .map(Vote::voter)
                        .toList();
            }
        }
        return List.of();
    }
}
