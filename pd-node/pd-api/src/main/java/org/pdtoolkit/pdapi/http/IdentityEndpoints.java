package org.pdtoolkit.pdapi.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.net.member.FailingCalls;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;

/**
 * Shows which cluster and history this member's data belongs to. Each member serves it from its own
 * disk, without a quorum. PD does not have this endpoint.
 */
public final class IdentityEndpoints implements HttpEndpoints {
    /** A peer of another cluster or history. */
    public record RefusedPeer(long id, List<String> urls, History history, String reason) {}

    /**
     * The facts that {@link Consensus} does not have.
     *
     * @param clusterId PD's cluster id, or 0
     * @param peerUrls the configured peer URLs
     * @param load empty once the stored regions are loaded
     * @param newVoters the milliseconds until TiDB knows each new voter, by member id
     */
    public record Identity(
            String name,
            long raftClusterId,
            long clusterId,
            List<String> peerUrls,
            List<String> clientUrls,
            List<RefusedPeer> refusedPeers,
            List<FailingCalls.Entry> failingCalls,
            Optional<RegionLoad> load,
            Map<Long, Long> newVoters) {}

    /** The progress of loading the stored regions, and whether this member leads meanwhile. */
    public record RegionLoad(int regions, boolean servesTimestamps) {}

    private final Consensus consensus;
    private final Supplier<Identity> identity;

    public IdentityEndpoints(Consensus consensus, Supplier<Identity> identity) {
        this.consensus = consensus;
        this.identity = identity;
    }

    @Override
    public void addTo(Router router) {
        router.add(
                "GET",
                PdApi.V1 + "/admin/identity",
                (call, variables) ->
                        CompletableFuture.completedFuture(HttpResponses.json(this::write)));
    }

    private void write(JsonGenerator json) throws IOException {
        Identity self = identity.get();
        List<String> stored =
                consensus.members().stream()
                        .filter(member -> member.id() == consensus.memberId())
                        .flatMap(member -> member.peerUrls().stream())
                        .toList();
        json.writeStartObject();
        json.writeStringField("name", self.name());
        json.writeStringField("state", consensus.memberState().label());
        json.writeStringField("member_id", Long.toUnsignedString(consensus.memberId()));
        json.writeStringField("raft_cluster_id", Long.toUnsignedString(self.raftClusterId()));
        json.writeStringField("cluster_id", Long.toUnsignedString(self.clusterId()));
        write(json, consensus.history());
        write(json, "peer_urls", self.peerUrls());
        write(json, "stored_peer_urls", stored);
        write(json, "client_urls", self.clientUrls());
        if (consensus.storageDamage().isPresent()) {
            json.writeStringField("storage_damage", consensus.storageDamage().get());
        }
        if (consensus.rival().isPresent()) {
            json.writeStringField("contested", consensus.rival().get());
        }
        if (self.load().isPresent()) {
            json.writeObjectFieldStart("loading");
            json.writeNumberField("regions", self.load().get().regions());
            json.writeBooleanField("serves_timestamps", self.load().get().servesTimestamps());
            json.writeEndObject();
        }
        json.writeArrayFieldStart("new_voters");
        for (Map.Entry<Long, Long> voter : self.newVoters().entrySet()) {
            json.writeStartObject();
            json.writeStringField("member_id", Long.toUnsignedString(voter.getKey()));
            json.writeNumberField("known_in_ms", voter.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("refused_peers");
        for (RefusedPeer peer : self.refusedPeers()) {
            json.writeStartObject();
            json.writeStringField("member_id", Long.toUnsignedString(peer.id()));
            write(json, "peer_urls", peer.urls());
            write(json, peer.history());
            json.writeStringField("reason", peer.reason());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("failing_calls");
        for (FailingCalls.Entry calls : self.failingCalls()) {
            json.writeStartObject();
            json.writeStringField("member_id", Long.toUnsignedString(calls.memberId()));
            json.writeStringField("name", calls.name());
            write(json, "calls", calls.purposes());
            json.writeNumberField("seconds", calls.seconds());
            json.writeStringField("error", calls.error());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, History history) throws IOException {
        json.writeObjectFieldStart("history");
        json.writeStringField("id", Long.toUnsignedString(history.id()));
        json.writeStringField("predecessor", Long.toUnsignedString(history.predecessor()));
        json.writeStringField("origin", history.origin().label());
        json.writeStringField("started", Instant.ofEpochMilli(history.startedMillis()).toString());
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String field, List<String> urls)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (String url : urls) {
            json.writeString(url);
        }
        json.writeEndArray();
    }
}
