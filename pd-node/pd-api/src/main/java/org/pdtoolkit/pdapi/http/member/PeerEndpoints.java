package org.pdtoolkit.pdapi.http.member;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.api.RaftApi;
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

/**
 * Shows the peer connections of the member that receives the request, and redirects them to members
 * that have moved. Neither needs a quorum. PD does not have this endpoint.
 */
public final class PeerEndpoints implements HttpEndpoints {

    private final Consensus consensus;
    private final MemberChanges members;

    public PeerEndpoints(Consensus consensus, MemberChanges members) {
        this.consensus = consensus;
        this.members = members;
    }

    @Override
    public void addTo(Router router) {
        router.add(RaftApi.PEERS, (call, variables) -> CompletableFuture.completedFuture(show()))
                .add(
                        RaftApi.REDIRECT_PEERS,
                        (call, variables) -> CompletableFuture.completedFuture(redirect(call)));
    }

    private HttpReply show() {
        return HttpResponses.ok(
                new RaftApi.Peers(
                        Long.toUnsignedString(consensus.memberId()),
                        consensus.leaderId() != 0,
                        members.peers().stream().map(PeerEndpoints::describe).toList()));
    }

    private static RaftApi.PeerLink describe(PeerStatus peer) {
        return new RaftApi.PeerLink(
                Long.toUnsignedString(peer.member().id()),
                peer.member().name(),
                peer.member().learner(),
                peer.member().isJoining(),
                peer.member().peerUrls(),
                peer.member().clientUrls(),
                peer.connected(),
                peer.stable(),
                peer.announcedUrls().orElse(List.of()));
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
