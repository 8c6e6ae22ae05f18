package org.pdtoolkit.pdapi.http.member;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.MemberClient;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdLeadership.MemberDetails;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ErrorCatalogue;

/** Serves the member, leader and health endpoints. */
public final class MemberEndpoints implements HttpEndpoints {
    private static final MemberDetails NO_DETAILS = new MemberDetails(0, "", "", "");

    private final PdLeadership leadership;
    private final PdDatacentres datacentres;
    private final PdCluster cluster;
    private final MemberChanges changes;
    private final MemberClient client;
    private final Function<Member, CompletionStage<Void>> onPrioritySet;

    /**
     * Creates the endpoints.
     *
     * @param changes removes members
     * @param client pings members for the health endpoint
     * @param onPrioritySet completes before the response to a change of priority
     */
    public MemberEndpoints(
            PdLeadership leadership,
            PdDatacentres datacentres,
            PdCluster cluster,
            MemberChanges changes,
            MemberClient client,
            Function<Member, CompletionStage<Void>> onPrioritySet) {
        this.onPrioritySet = onPrioritySet;
        this.leadership = leadership;
        this.datacentres = datacentres;
        this.cluster = cluster;
        this.changes = changes;
        this.client = client;
    }

    @Override
    public void addTo(Router router) {
        router.add("GET", PdApi.V1 + "/members", this::members)
                .add("POST", PdApi.V1 + "/members/name/{name}", this::setProperties)
                .add("DELETE", PdApi.V1 + "/members/name/{name}", this::removeByName)
                .add("DELETE", PdApi.V1 + "/members/id/{id}", this::removeById)
                .add("GET", PdApi.V1 + "/leader", this::leader)
                .add("POST", PdApi.V1 + "/leader/resign", this::resign)
                .add("POST", PdApi.V1 + "/leader/transfer/{name}", this::transfer)
                .add("GET", PdApi.V1 + "/health", this::health)
                .add("GET", "/pd/health", this::health);
    }

    private CompletionStage<HttpReply> members(HttpCall call, List<String> variables) {
        long clusterId = cluster.clusterId();
        List<Member> members = leadership.members();
        Optional<Member> loading = leadership.loadingLeader();
        Optional<Member> leader = loading.or(leadership::leader);
        Optional<Member> raftLeader = leadership.raftLeader();
        Map<Long, CompletableFuture<MemberDetails>> details = new LinkedHashMap<>();
        for (Member member : members) {
            details.put(member.id(), leadership.memberDetails(member.id()));
        }
        return CompletableFuture.allOf(details.values().toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) ->
                        failure != null
                                ? FailureReplies.failed(failure)
                                : HttpResponses.json(json -> {
                                    json.writeStartObject();
                                    json.writeObjectFieldStart("header");
                                    GoJson.unsignedField(json, "cluster_id", clusterId);
                                    json.writeEndObject();
                                    json.writeArrayFieldStart("members");
                                    for (Member member : members) {
                                        write(json, member, details);
                                    }
                                    json.writeEndArray();
                                    optional(json, "leader", leader, details);
                                    optional(json, "etcd_leader", raftLeader, details);
                                    if (loading.isPresent()) {
                                        json.writeBooleanField("leader_loading", true);
                                    }
                                    allocators(json);
                                    json.writeEndObject();
                                }));
    }

    private CompletionStage<HttpReply> leader(HttpCall call, List<String> variables) {
        return CompletableFuture.completedFuture(
                leadership
                        .loadingLeader()
                        .or(leadership::leader)
                        .map(leader -> HttpResponses.json(json -> write(json, leader, NO_DETAILS)))
                        .orElseGet(() -> HttpResponses.error(ErrorCatalogue.LEADER_NIL)));
    }

    private CompletionStage<HttpReply> resign(HttpCall call, List<String> variables) {
        return leadership
                .resignLeader()
                .handle((done, failure) ->
                        failure == null
                                ? HttpResponses.message(200, "The resign command is submitted.")
                                : FailureReplies.failed(failure));
    }

    private CompletionStage<HttpReply> transfer(HttpCall call, List<String> variables) {
        return leadership
                .transferLeader(variables.get(0))
                .handle((done, failure) -> {
                    if (failure == null) {
                        return HttpResponses.message(200, "The transfer command is submitted.");
                    }
                    return isMemberNotFound(failure)
                            ? HttpResponses.error(ErrorCatalogue.NO_TRANSFEREE)
                            : FailureReplies.failed(failure);
                });
    }

    private CompletionStage<HttpReply> setProperties(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        Optional<Member> named =
                leadership.members().stream().filter(one -> one.name().equals(name)).findFirst();
        if (named.isEmpty()) {
            return CompletableFuture.completedFuture(
                    HttpResponses.error(ErrorCatalogue.MEMBER_NOT_FOUND, name));
        }
        PriorityBody.Result body = PriorityBody.read(call.body());
        if (body.refusal().isPresent()) {
            return CompletableFuture.completedFuture(body.refusal().get());
        }
        if (body.priority().isEmpty()) {
            return CompletableFuture.completedFuture(HttpResponses.message(200, "success"));
        }
        return leadership
                .setLeaderPriority(name, body.priority().getAsInt())
                .thenCompose(done -> onPrioritySet.apply(named.get()))
                .handle((done, failure) -> {
                    if (failure == null) {
                        return HttpResponses.message(200, "success");
                    }
                    return isMemberNotFound(failure)
                            ? HttpResponses.error(ErrorCatalogue.MEMBER_NOT_FOUND, name)
                            : FailureReplies.failed(failure);
                });
    }

    private CompletionStage<HttpReply> removeByName(HttpCall call, List<String> variables) {
        String name = variables.get(0);
        return leadership.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .map(member -> remove(member.id(), name))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(
                                HttpResponses.error(ErrorCatalogue.MEMBER_NOT_FOUND, name)));
    }

    private CompletionStage<HttpReply> removeById(HttpCall call, List<String> variables) {
        String text = variables.get(0);
        if (!text.matches("[0-9]+")) {
            return badId(text, "invalid syntax");
        }
        try {
            long id = Long.parseUnsignedLong(text);
            return remove(id, Long.toUnsignedString(id));
        } catch (NumberFormatException e) {
            return badId(text, "value out of range");
        }
    }

    private static CompletionStage<HttpReply> badId(String text, String why) {
        return CompletableFuture.completedFuture(
                HttpResponses.error(ErrorCatalogue.BAD_MEMBER_ID, text, why));
    }

    /** A leader hands over and leaves its own removal to its successor, if it has one. */
    private CompletionStage<HttpReply> remove(long id, String shown) {
        return changes.handOverBeforeRemoval(id)
                .thenCompose(handedOver ->
                        handedOver
                                ? CompletableFuture.completedFuture(PdApi.HANDED_OVER)
                                : removeHere(id, shown));
    }

    /**
     * Removes a member, and then its leader priority, which a refused removal must keep. A leader
     * that has removed itself can no longer write; its priority stays, for an id that never
     * returns.
     */
    private CompletionStage<HttpReply> removeHere(long id, String shown) {
        return changes.remove(id)
                .thenCompose(changed -> deletePriority(id))
                .handle((changed, failure) ->
                        failure == null
                                ? HttpResponses.message(200, "removed, pd: " + shown)
                                : notRemoved(KvException.unwrapped(failure)));
    }

    private CompletableFuture<Void> deletePriority(long id) {
        boolean self = leadership.raftLeader().map(leader -> leader.id() == id).orElse(true);
        return self
                ? CompletableFuture.completedFuture(null)
                : leadership.deleteLeaderPriority(id).exceptionally(failure -> null);
    }

    private static HttpReply notRemoved(Throwable cause) {
        if (!(cause instanceof KvException refused)) {
            return FailureReplies.failed(cause);
        }
        // The message is PD's wrapper, but the code and hint are those of the reason.
        ErrorCatalogue wrapper = ErrorCatalogue.MEMBER_NOT_REMOVED;
        ErrorCatalogue reason = KvErrorMapping.of(refused.error());
        return HttpResponses.message(wrapper.httpStatus(), wrapper.namedText(reason.text()))
                .withError(reason);
    }

    private static boolean isMemberNotFound(Throwable failure) {
        return KvException.unwrapped(failure) instanceof PlacementException refused
                && refused.error() == PlacementError.MEMBER_NOT_FOUND;
    }

    private CompletionStage<HttpReply> health(HttpCall call, List<String> variables) {
        List<Member> members = leadership.members();
        List<CompletableFuture<Boolean>> healthy = new ArrayList<>(members.size());
        for (Member member : members) {
            healthy.add(client.ping(member));
        }
        return CompletableFuture.allOf(healthy.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        HttpResponses.json(json -> {
                            json.writeStartArray();
                            for (int i = 0; i < members.size(); i++) {
                                write(json, members.get(i), healthy.get(i).join());
                            }
                            json.writeEndArray();
                        }));
    }

    private static void write(JsonGenerator json, Member member, boolean healthy)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("name", member.name());
        GoJson.unsignedField(json, "member_id", member.id());
        if (member.clientUrls().isEmpty()) {
            json.writeNullField("client_urls");
        } else {
            GoJson.arrayField(json, "client_urls", member.clientUrls());
        }
        json.writeBooleanField("health", healthy);
        json.writeEndObject();
    }

    /**
     * Writes the local TSO allocator of each datacentre. The field is omitted if there are no
     * datacentres.
     */
    private void allocators(JsonGenerator json) throws IOException {
        Map<String, Optional<Member>> leaders = datacentres.allocators();
        if (!leaders.isEmpty()) {
            json.writeObjectFieldStart("tso_allocator_leaders");
            for (Map.Entry<String, Optional<Member>> each : leaders.entrySet()) {
                json.writeFieldName(each.getKey());
                if (each.getValue().isPresent()) {
                    write(json, each.getValue().get(), NO_DETAILS);
                } else {
                    json.writeStartObject();
                    json.writeEndObject();
                }
            }
            json.writeEndObject();
        }
    }

    private void optional(
            JsonGenerator json,
            String field,
            Optional<Member> member,
            Map<Long, CompletableFuture<MemberDetails>> details)
            throws IOException {
        if (member.isPresent()) {
            json.writeFieldName(field);
            write(json, member.get(), details);
        }
    }

    private void write(
            JsonGenerator json, Member member, Map<Long, CompletableFuture<MemberDetails>> details)
            throws IOException {
        CompletableFuture<MemberDetails> found = details.get(member.id());
        write(json, member, found == null ? NO_DETAILS : found.join());
    }

    private void write(JsonGenerator json, Member member, MemberDetails details)
            throws IOException {
        json.writeStartObject();
        GoJson.optionalField(json, "name", member.name());
        GoJson.unsignedField(json, "member_id", member.id());
        if (!member.peerUrls().isEmpty()) {
            GoJson.arrayField(json, "peer_urls", member.peerUrls());
        }
        if (!member.clientUrls().isEmpty()) {
            GoJson.arrayField(json, "client_urls", member.clientUrls());
        }
        if (details.leaderPriority() != 0) {
            json.writeNumberField("leader_priority", details.leaderPriority());
        }
        GoJson.optionalField(json, "deploy_path", details.deployPath());
        GoJson.optionalField(json, "binary_version", details.binaryVersion());
        GoJson.optionalField(json, "git_hash", details.gitHash());
        GoJson.optionalField(
                json, "dc_location", datacentres.locations().getOrDefault(member.id(), ""));
        json.writeEndObject();
    }
}
