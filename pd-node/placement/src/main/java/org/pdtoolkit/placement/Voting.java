package org.pdtoolkit.placement;

import java.util.List;
import java.util.function.LongFunction;
import org.pdtoolkit.kv.group.RaftElection;
import org.pdtoolkit.kv.group.VoteRound;

/**
 * The Raft election behind a change of the PD leader, as one member saw it. Times count backwards
 * from the end of the election, or from now if it is still running.
 *
 * @param detectionMillis time from the last contact with the previous leader until its loss was
 *     noticed
 * @param rounds oldest first
 * @param omittedRounds the number of earlier rounds that are not kept
 */
public record Voting(long detectionMillis, List<Round> rounds, long omittedRounds) {
    public static final Voting NONE = new Voting(0, List.of(), 0);
    private static final long NANOS_PER_MILLI = 1_000_000L;

    public Voting {
        rounds = List.copyOf(rounds);
    }

    /** A {@link VoteRound} with the names of the members. */
    public record Round(
            String candidate, String kind, long term, long beforeMillis, List<Vote> votes) {
        public Round {
            votes = List.copyOf(votes);
        }
    }

    /** A {@link VoteRound.Vote} with the name of the voter. */
    public record Vote(String voter, String result, String reason, long beforeMillis) {}

    public static Voting of(
            RaftElection election,
            long detectionMillis,
            long endNanos,
            LongFunction<String> names) {
        List<Round> rounds =
                election.rounds().stream().map(round -> named(round, endNanos, names)).toList();
        return new Voting(detectionMillis, rounds, election.omittedRounds());
    }

    private static Round named(VoteRound round, long endNanos, LongFunction<String> names) {
        List<Vote> votes =
                round.votes().stream()
                        .map(vote ->
                                new Vote(
                                        names.apply(vote.voter()),
                                        vote.result().text(),
                                        vote.result().reason(),
                                        (endNanos - vote.nanos()) / NANOS_PER_MILLI))
                        .toList();
        return new Round(
                names.apply(round.candidate()),
                round.kind().text(),
                round.term(),
                (endNanos - round.startNanos()) / NANOS_PER_MILLI,
                votes);
    }
}
