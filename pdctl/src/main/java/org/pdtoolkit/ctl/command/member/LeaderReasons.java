package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.model.ElectionText;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Puts into sentences why a member leads, what will change, and what each member waits for. */
final class LeaderReasons {
    private LeaderReasons() {}

    /** Explains how an election came about, and why its winner won. */
    static List<String> why(Election election) {
        List<String> lines = new ArrayList<>(List.of(cause(election)));
        if (election.omittedRounds() > 0) {
            lines.add(Words.count(election.omittedRounds(), "earlier round") + " failed.");
        }
        fold(election.rounds())
                .forEach(round ->
                        lines.add(
                                ElectionText.of(round.getKey())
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
        if (!election.previousLeader().isEmpty()) {
            lines.add("No timestamps were served for up to " + election.totalMillis() + " ms.");
        }
        return lines;
    }

    private static String cause(Election election) {
        String previous = election.previousLeader();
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
                                    ElectionText.cause(election),
                                    election.leader(),
                                    election.detectionMs());
            case "stopped" -> ElectionText.cause(election) + ".";
            default -> previous + " stepped down: " + election.cause() + ".";
        };
    }

    /** Says what the priorities will do, and who would follow the leader in a planned change. */
    static List<String> next(String leader, RaftApi.Succession succession) {
        List<String> lines = new ArrayList<>();
        Optional<RaftApi.Candidate> taker =
                succession.candidates().stream()
                        .filter(one -> one.obstacle().isEmpty() && one.heldBackMs() == 0)
                        .findFirst()
                        .filter(one -> one.priority() > succession.priority());
        List<RaftApi.Candidate> preferred =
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
                                    span(succession.nextCheckMs())));
        } else if (preferred.isEmpty()) {
            lines.add(
                    "%s stays the leader: no member has a priority above its %d."
                            .formatted(leader, succession.priority()));
        }
        for (RaftApi.Candidate one : succession.candidates()) {
            if (!one.obstacle().isEmpty()) {
                lines.add(
                        "%s (priority %d) cannot take over: it %s."
                                .formatted(one.name(), one.priority(), one.obstacle()));
            } else if (one.heldBackMs() > 0 && preferred.contains(one)) {
                lines.add(
                        "%s (priority %d) has failed as leader %d times in a row, and waits for %s."
                                .formatted(
                                        one.name(),
                                        one.priority(),
                                        one.failures(),
                                        span(one.heldBackMs())));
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
    static String waiting(MemberStates states, MemberStates.Member member) {
        if (!member.whyUnread().isEmpty()) {
            return "cannot be read: " + member.whyUnread();
        }
        int voters = states.voters().size();
        List<String> unreachable =
                member.raft() == null ? List.of() : member.raft().unreachableVoters();
        String leader = states.leaderOf(member);
        int quorum = voters / 2 + 1;
        int reached = voters - unreachable.size();
        if (member.roleName().equals("learner")) {
            return "is a learner, and waits for the voters to elect a leader";
        }
        if (reached < quorum) {
            return "reaches %d of %d voters and needs %d; it waits for %s"
                    .formatted(
                            reached,
                            voters,
                            quorum,
                            String.join(" or ", new TreeSet<>(unreachable)));
        }
        if (member.roleName().equals("leader")) {
            return "leads Raft, and waits for a quorum to store its PD leader key; see its log";
        }
        if (unreachable.contains(leader)) {
            return "has lost its connection to " + leader + ", and waits for an election";
        }
        if (!leader.isEmpty()) {
            return "follows " + leader + ", and waits for it to serve as PD leader";
        }
        List<RaftApi.VoteRound> rounds = member.raft() == null ? List.of() : member.raft().rounds();
        return rounds.isEmpty()
                ? "knows no leader, and waits for an election"
                : "waits for a majority; last, " + ElectionText.of(rounds.getLast());
    }

    /** Returns the first of each kind of failed round with its number, and the last two rounds. */
    static List<Map.Entry<RaftApi.VoteRound, Integer>> fold(List<RaftApi.VoteRound> rounds) {
        Map<Object, Map.Entry<RaftApi.VoteRound, Integer>> folded = new LinkedHashMap<>();
        for (int i = 0; i < rounds.size(); i++) {
            RaftApi.VoteRound round = rounds.get(i);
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
