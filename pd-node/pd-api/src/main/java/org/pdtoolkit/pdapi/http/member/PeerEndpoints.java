package org.pdtoolkit.pdapi.http.member;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.PdApi;

/**
 * Shows the peer connections of the member that receives the request, and redirects them to members
 * that have moved. Neither needs a quorum. PD does not have this endpoint.
 */
public final class PeerEndpoints implements HttpEndpoints {
    private static final String PATH = PdApi.V1 + "/admin/peers";

    private final Consensus consensus;
    private final MemberChanges members;

    public PeerEndpoints(Consensus consensus, MemberChanges members) {
        this.consensus = consensus;
        this.members = members;
    }

    @Override
    public void addTo(Router router) {
        router.add("GET", PATH, (call, variables) -> CompletableFuture.completedFuture(show()))
                .add(
                        "POST",
                        PATH,
                        (call, variables) -> CompletableFuture.completedFuture(redirect(call)));
    }

    private HttpReply show() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("member_id", Long.toUnsignedString(consensus.memberId()));
        json.put("has_leader", consensus.leaderId() != 0);
        json.put("members", members.peers().stream().map(PeerEndpoints::tree).toList());
        return HttpResponses.tree(200, json);
    }

    private static Map<String, Object> tree(PeerStatus peer) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("member_id", Long.toUnsignedString(peer.member().id()));
        json.put("name", peer.member().name());
        json.put("is_learner", peer.member().learner());
        json.put("joining", peer.member().isJoining());
        json.put("peer_urls", peer.member().peerUrls());
        json.put("client_urls", peer.member().clientUrls());
        json.put("connected", peer.connected());
        json.put("stable", peer.stable());
        json.put("announced_peer_urls", peer.announcedUrls().orElse(List.of()));
        return json;
    }

    private HttpReply redirect(HttpCall call) {
        Map<Long, List<String>> urls = new HashMap<>();
        try {
            JsonBody.stringMap(call)
                    .forEach((id, list) ->
                            urls.put(Long.parseUnsignedLong(id), List.of(list.split(",", -1))));
            members.redirect(urls);
        } catch (NumberFormatException | KvException e) {
            return HttpResponses.message(
                    400,
                    "invalid peer URLs: expected decimal member ids with comma-separated URLs, such"
                            + " as {\"1234\": \"http://10.0.1.11:2380\"}");
        }
        return show();
    }
}
