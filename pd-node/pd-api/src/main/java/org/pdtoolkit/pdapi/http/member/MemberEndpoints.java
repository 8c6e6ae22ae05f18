package org.pdtoolkit.pdapi.http.member;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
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
    private static final MemberApi.Member NOBODY =
            new MemberApi.Member("", 0, List.of(), List.of(), 0, "", "", "", "");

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
        router.add(MemberApi.MEMBERS, this::members)
                .add(MemberApi.SET_PRIORITY, this::setProperties)
                .add(MemberApi.DELETE_BY_NAME, this::removeByName)
                .add(MemberApi.DELETE_BY_ID, this::removeById)
                .add(MemberApi.LEADER, this::leader)
                .add(MemberApi.RESIGN, this::resign)
                .add(MemberApi.TRANSFER, this::transfer)
                .add(MemberApi.HEALTH, this::health)
                .add(MemberApi.OLD_HEALTH, this::health);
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
        Function<Member, MemberApi.Member> describe =
                member ->
                        describe(
                                member,
                                details.containsKey(member.id())
                                        ? details.get(member.id()).join()
                                        : NO_DETAILS);
        return CompletableFuture.allOf(details.values().toArray(CompletableFuture<?>[]::new))
                .handle((all, failure) ->
                        failure != null
                                ? FailureReplies.failed(failure)
                                : HttpResponses.ok(
                                        new MemberApi.Members(
                                                new MemberApi.Header(clusterId),
                                                members.stream().map(describe).toList(),
                                                leader.filter(known -> !members.isEmpty())
                                                        .map(describe)
                                                        .orElse(null),
                                                raftLeader.map(describe).orElse(null),
                                                loading.isPresent(),
                                                allocators())));
    }

    private CompletionStage<HttpReply> leader(HttpCall call, List<String> variables) {
        return CompletableFuture.completedFuture(
                leadership
                        .loadingLeader()
                        .or(leadership::leader)
                        .map(leader -> HttpResponses.ok(describe(leader, NO_DETAILS)))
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
        return client.warmUp(leadership.members()).thenCompose(warm -> pingAll());
    }

    private CompletionStage<HttpReply> pingAll() {
        List<CompletableFuture<MemberHealth>> pings =
                leadership.members().stream().map(this::ping).toList();
        return CompletableFuture.allOf(pings.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        HttpResponses.ok(pings.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<MemberHealth> ping(Member member) {
        List<String> urls = member.clientUrls().isEmpty() ? null : member.clientUrls();
        return client.ping(member)
                .thenApply(healthy -> new MemberHealth(member.name(), member.id(), urls, healthy));
    }

    /** Returns the leader of each local TSO allocator, by datacentre. */
    private Map<String, MemberApi.Member> allocators() {
        Map<String, MemberApi.Member> leaders = new LinkedHashMap<>();
        datacentres
                .allocators()
                .forEach((datacentre, leader) ->
                        leaders.put(
                                datacentre,
                                leader.map(one -> describe(one, NO_DETAILS)).orElse(NOBODY)));
        return leaders;
    }

    private MemberApi.Member describe(Member member, MemberDetails details) {
        return new MemberApi.Member(
                member.name(),
                member.id(),
                member.peerUrls(),
                member.clientUrls(),
                details.leaderPriority(),
                details.deployPath(),
                details.binaryVersion(),
                details.gitHash(),
                datacentres.locations().getOrDefault(member.id(), ""));
    }
}
