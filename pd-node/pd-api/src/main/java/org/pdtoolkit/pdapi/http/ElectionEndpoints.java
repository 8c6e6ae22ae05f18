package org.pdtoolkit.pdapi.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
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
    static final String PATH = PdApi.V1 + "/members/elections";

    private final PdLeadership leadership;

    public ElectionEndpoints(PdLeadership leadership) {
        this.leadership = leadership;
    }

    @Override
    public void addTo(Router router) {
        router.add("GET", PATH, this::elections);
    }

    private CompletionStage<HttpReply> elections(HttpCall call, List<String> variables) {
        return leadership
                .elections()
                .handle((elections, failure) ->
                        failure != null
                                ? FailureReplies.failed(failure)
                                : HttpResponses.json(json -> write(json, elections)));
    }

    private static void write(JsonGenerator json, List<Election> elections) throws IOException {
        json.writeStartArray();
        for (Election each : elections) {
            json.writeStartObject();
            json.writeStringField("time", Instant.ofEpochMilli(each.atMillis()).toString());
            json.writeNumberField("term", each.term());
            json.writeStringField("leader", each.leader());
            json.writeStringField("previous_leader", each.previous());
            json.writeStringField("cause", each.cause());
            json.writeNumberField("leaderless_ms", each.leaderlessMillis());
            json.writeNumberField("claim_ms", each.claimMillis());
            json.writeNumberField("prepare_ms", each.prepareMillis());
            json.writeNumberField("detection_ms", each.voting().detectionMillis());
            writeRounds(json, each.voting());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes the fields {@code omitted_rounds} and {@code rounds}. */
    public static void writeRounds(JsonGenerator json, Voting voting) throws IOException {
        json.writeNumberField("omitted_rounds", voting.omittedRounds());
        json.writeArrayFieldStart("rounds");
        for (Voting.Round round : voting.rounds()) {
            json.writeStartObject();
            json.writeStringField("candidate", round.candidate());
            json.writeStringField("kind", round.kind());
            json.writeNumberField("term", round.term());
            json.writeNumberField("before_ms", round.beforeMillis());
            json.writeArrayFieldStart("votes");
            for (Voting.Vote vote : round.votes()) {
                json.writeStartObject();
                json.writeStringField("voter", vote.voter());
                json.writeStringField("result", vote.result());
                json.writeStringField("reason", vote.reason());
                json.writeNumberField("before_ms", vote.beforeMillis());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
