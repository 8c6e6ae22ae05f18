package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.pdtoolkit.ctl.model.ElectionRecord;
import org.pdtoolkit.ctl.model.MemberRaft;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Puts into sentences why a member leads, what will change, and what each member waits for. */
final class LeaderReasons {
    private LeaderReasons() {}

    /** Explains how an election came about, and why its winner won. */
    static List<String> why(ElectionRecord election) {
        List<String> lines = new ArrayList<>(List.of(cause(election)));
        if (election.omittedRounds() > 0) {
            lines.add(Words.count(election.omittedRounds(), "earlier round") + " failed.");
        }
        fold(election.rounds())
                .forEach(round ->
                        lines.add(
                                round.getKey().text()
                                        + (round.getValue() > 1
                                                ? " (" + round.getValue() + " times)."
                                                : ".")));
        if (!election.rounds().isEmpty()
                && election.rounds().stream().noneMatch(round -> round.kind().equals("transfer"))) {
            lines.add(
                    election.leader()
                            + " won as the first candidate with a majority. Priorities play no"
                            + " part in a Raft election.");
        }
        if (!election.previous().isEmpty()) {
            lines.add("No timestamps were served for up to " + election.totalMillis() + " ms.");
        }
        return lines;
    }

    private static String cause(ElectionRecord election) {
        String previous = election.previous();
        if (previous.isEmpty()) {
            return "The cluster had just started.";
        }
        if (!election.transferReason().isEmpty()) {
            return "%s handed over to %s: %s."
                    .formatted(previous, election.leader(), election.transferReason());
        }
        return switch (election.cause()) {
            case "gone" ->
                    "%s; %s noticed that after %d ms."
                            .formatted(
                                    election.causeText(),
                                    election.leader(),
                                    election.detectionMillis());
            case "stopped" -> election.causeText() + ".";
            default -> previous + " stepped down: " + election.cause() + ".";
        };
    }

    /** Says what the priorities will do, and who would follow the leader in a planned change. */
    static List<String> next(String leader, MemberRaft.Succession succession) {
        List<String> lines = new ArrayList<>();
        Optional<MemberRaft.Candidate> taker =
                succession.candidates().stream()
                        .filter(one -> one.obstacle().isEmpty() && one.heldBackMillis() == 0)
                        .findFirst()
                        .filter(one -> one.priority() > succession.priority());
        List<MemberRaft.Candidate> preferred =
                succession.candidates().stream()
                        .filter(one -> one.priority() > succession.priority())
                        .toList();
        if (taker.isPresent()) {
            lines.add(
                    "%s (priority %d) will take over from %s (%d) at the next check, in %s."
                            .formatted(
                                    taker.get().name(),
                                    taker.get().priority(),
                                    leader,
                                    succession.priority(),
                                    span(succession.nextCheckMillis())));
        } else if (preferred.isEmpty()) {
            lines.add(
                    "%s stays the leader: no member has a priority above its %d."
                            .formatted(leader, succession.priority()));
        }
        for (MemberRaft.Candidate one : succession.candidates()) {
            if (!one.obstacle().isEmpty()) {
                lines.add(
                        "%s (priority %d) cannot take over: it %s."
                                .formatted(one.name(), one.priority(), one.obstacle()));
            } else if (one.heldBackMillis() > 0 && preferred.contains(one)) {
                lines.add(
                        "%s (priority %d) has failed as leader %d times in a row, and waits for %s."
                                .formatted(
                                        one.name(),
                                        one.priority(),
                                        one.failures(),
                                        span(one.heldBackMillis())));
            }
        }
        succession.candidates().stream()
                .findFirst()
                .filter(best -> best.obstacle().isEmpty())
                .ifPresent(best ->
                        lines.add(
                                "If %s resigns or is stopped, %s follows."
                                        .formatted(leader, best.name())));
        return lines;
    }

    private static String span(long millis) {
        return Times.span(Duration.ofSeconds(Math.max(1, (millis + 999) / 1_000)));
    }

    /** Says what a member of a cluster without a PD leader is waiting for. */
    static String waiting(MemberRaft member, int voters) {
        if (!member.problem().isEmpty()) {
            return "cannot be read: " + member.problem();
        }
        int quorum = voters / 2 + 1;
        int reached = voters - member.unreachableVoters().size();
        if (member.role().equals("learner")) {
            return "is a learner, and waits for the voters to elect a leader";
        }
        if (reached < quorum) {
            return "reaches %d of %d voters and needs %d; it waits for %s"
                    .formatted(
                            reached,
                            voters,
                            quorum,
                            String.join(" or ", new TreeSet<>(member.unreachableVoters())));
        }
        if (member.role().equals("leader")) {
            return "leads Raft, and waits for a quorum to store its PD leader key; see its log";
        }
        if (member.unreachableVoters().contains(member.raftLeader())) {
            return "has lost its connection to "
                    + member.raftLeader()
                    + ", and waits for an election";
        }
        if (!member.raftLeader().isEmpty()) {
            return "follows " + member.raftLeader() + ", and waits for it to serve as PD leader";
        }
        List<ElectionRecord.Round> rounds = member.rounds();
        return rounds.isEmpty()
                ? "knows no leader, and waits for an election"
                : "waits for a majority; last, " + rounds.getLast().text();
    }

    /** Returns the first of each kind of failed round with its number, and the last two rounds. */
    static List<Map.Entry<ElectionRecord.Round, Integer>> fold(List<ElectionRecord.Round> rounds) {
        Map<Object, Map.Entry<ElectionRecord.Round, Integer>> folded = new LinkedHashMap<>();
        for (int i = 0; i < rounds.size(); i++) {
            ElectionRecord.Round round = rounds.get(i);
            Object kind =
                    i >= rounds.size() - 2
                            ? i
                            : List.of(
                                    round.kind(),
                                    round.candidate(),
                                    round.votes().stream()
                                            .map(vote -> vote.voter() + " " + vote.result())
                                            .sorted()
                                            .toList());
            folded.merge(
                    kind,
                    Map.entry(round, 1),
                    (first, next) -> Map.entry(first.getKey(), first.getValue() + 1));
        }
        return List.copyOf(folded.values());
    }
}
