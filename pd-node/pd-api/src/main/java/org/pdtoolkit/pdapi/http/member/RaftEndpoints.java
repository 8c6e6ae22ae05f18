package org.pdtoolkit.pdapi.http.member;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.kv.group.RaftState;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ElectionEndpoints;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.Succession;
import org.pdtoolkit.placement.Voting;

/**
 * Shows the Raft state of the member that receives the request. It needs no quorum, and waits for
 * no thread that may be stuck. PD does not have this endpoint.
 */
public final class RaftEndpoints implements HttpEndpoints {
    private static final long SUCCESSION_MILLIS = 1_000;

    /**
     * The state of this member.
     *
     * @param hasRegions whether it could lead with its regions
     */
    public record Local(
            String name,
            String release,
            String storage,
            RaftState raft,
            List<PeerStatus> peers,
            boolean hasRegions,
            long regions) {}

    private final Consensus consensus;
    private final PdLeadership leadership;
    private final Supplier<Local> local;
    private final Supplier<CompletableFuture<Succession>> succession;

    /**
     * Creates the endpoint.
     *
     * @param succession fails unless this member is the PD leader
     */
    public RaftEndpoints(
            Consensus consensus,
            PdLeadership leadership,
            Supplier<Local> local,
            Supplier<CompletableFuture<Succession>> succession) {
        this.consensus = consensus;
        this.leadership = leadership;
        this.local = local;
        this.succession = succession;
    }

    @Override
    public void addTo(Router router) {
        router.add("GET", PdApi.V1 + "/admin/raft", this::show);
    }

    private CompletionStage<HttpReply> show(HttpCall call, List<String> variables) {
        CompletableFuture<Succession> known =
                leadership.serving() ? succession.get() : CompletableFuture.completedFuture(null);
        return known.orTimeout(SUCCESSION_MILLIS, TimeUnit.MILLISECONDS)
                .handle((next, failure) -> HttpResponses.json(json -> write(json, next)));
    }

    private void write(JsonGenerator json, Succession next) throws IOException {
        Local self = local.get();
        json.writeStartObject();
        json.writeStringField("name", self.name());
        json.writeStringField("member_id", Long.toUnsignedString(consensus.memberId()));
        write(json, self.raft());
        json.writeStringField("raft_leader", name(consensus.leaderId()));
        json.writeStringField("pd_leader", leadership.leader().map(Member::name).orElse(""));
        json.writeStringField("release", self.release());
        json.writeStringField("storage", self.storage());
        json.writeBooleanField("has_regions", self.hasRegions());
        json.writeNumberField("region_count", self.regions());
        json.writeArrayFieldStart("unreachable_voters");
        for (PeerStatus peer : self.peers()) {
            Member member = peer.member();
            if (!member.learner() && member.id() != consensus.memberId() && !peer.isLinked()) {
                json.writeString(name(member.id()));
            }
        }
        json.writeEndArray();
        ElectionEndpoints.writeRounds(
                json, Voting.of(consensus.latestElection(), 0, System.nanoTime(), this::name));
        if (next != null) {
            writeSuccession(json, next);
        }
        json.writeEndObject();
    }

    private void write(JsonGenerator json, RaftState raft) throws IOException {
        json.writeStringField("role", raft.role());
        json.writeNumberField("term", raft.term());
        json.writeStringField("vote", name(raft.vote()));
        json.writeNumberField("last_index", raft.lastIndex());
        json.writeNumberField("last_term", raft.lastTerm());
        json.writeNumberField("commit_index", raft.commitIndex());
        json.writeNumberField("applied_index", raft.appliedIndex());
        json.writeNumberField("snapshot_index", raft.snapshotIndex());
        if (raft.contactMillis().isPresent()) {
            json.writeNumberField("last_contact_ms", raft.contactMillis().getAsLong());
        }
    }

    private static void writeSuccession(JsonGenerator json, Succession next) throws IOException {
        json.writeObjectFieldStart("succession");
        json.writeNumberField("priority", next.ownPriority());
        json.writeNumberField("next_check_ms", next.nextCheckMillis());
        json.writeArrayFieldStart("candidates");
        for (Succession.Candidate candidate : next.candidates()) {
            json.writeStartObject();
            json.writeStringField("name", candidate.name());
            json.writeNumberField("priority", candidate.priority());
            json.writeStringField("obstacle", candidate.obstacle());
            json.writeNumberField("failures", candidate.failures());
            json.writeNumberField("held_back_ms", candidate.heldBackMillis());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private String name(long id) {
        return consensus.members().stream()
                .filter(member -> member.id() == id && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElse(id == 0 ? "" : Long.toHexString(id));
    }
}
