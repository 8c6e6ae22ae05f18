package org.pdtoolkit.pdapi.http;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdLeadership.Election;
import org.pdtoolkit.placement.Voting;

/** Lists the recent PD leader elections. Any member serves this endpoint; PD does not have it. */
public final class ElectionEndpoints implements HttpEndpoints {

    private final PdLeadership leadership;

    public ElectionEndpoints(PdLeadership leadership) {
        this.leadership = leadership;
    }

    @Override
    public void addTo(Router router) {
        router.add(RaftApi.ELECTIONS, this::elections);
    }

    private CompletionStage<HttpReply> elections(HttpCall call, List<String> variables) {
        return leadership
                .elections()
                .handle((elections, failure) ->
                        failure != null
                                ? FailureReplies.failed(failure)
                                : HttpResponses.ok(
                                        elections.stream()
                                                .map(ElectionEndpoints::describe)
                                                .toList()));
    }

    private static RaftApi.Election describe(Election one) {
        return new RaftApi.Election(
                Instant.ofEpochMilli(one.atMillis()),
                one.term(),
                one.leader(),
                one.previous(),
                one.cause(),
                one.leaderlessMillis(),
                one.claimMillis(),
                one.prepareMillis(),
                one.voting().detectionMillis(),
                one.voting().omittedRounds(),
                rounds(one.voting()));
    }

    /** Returns the rounds of an election in the form of the API. */
    public static List<RaftApi.VoteRound> rounds(Voting voting) {
        return voting.rounds().stream()
                .map(round ->
                        new RaftApi.VoteRound(
                                round.candidate(),
                                round.kind(),
                                round.term(),
                                round.beforeMillis(),
                                round.votes().stream().map(ElectionEndpoints::vote).toList()))
                .toList();
    }

    private static RaftApi.Vote vote(Voting.Vote vote) {
        return new RaftApi.Vote(vote.voter(), vote.result(), vote.reason(), vote.beforeMillis());
    }
}
