package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.Request;

/**
 * One member's own member list, and its connections with each peer. Needs no quorum. pd-server does
 * not serve it.
 *
 * @param id the id of the member that responded, as an unsigned decimal
 */
public record PeerView(String id, boolean hasLeader, List<Peer> peers) {
    private static final String PATH = "/pd/api/v1/admin/peers";

    /**
     * An entry of the member list.
     *
     * @param joining whether it is a learner that will promote itself
     * @param storedUrls the peer URLs in the list
     * @param connected whether the responding member's connection to this peer is up
     * @param stable whether a membership change can rely on that connection; true if not reported
     * @param configuredUrls the peer URLs that the peer runs with; empty if it has no connection to
     *     the responding member
     */
    public record Peer(
            String id,
            String name,
            boolean learner,
            boolean joining,
            List<String> storedUrls,
            List<String> clientUrls,
            boolean connected,
            boolean stable,
            List<String> configuredUrls) {
        /** Returns the name, or the id of a member that has never started. */
        public String label() {
            return name.isEmpty() ? id : name;
        }

        /** Returns the state of a joining learner, with the next step if it may be left over. */
        public String describeJoin() {
            String urls = String.join(",", storedUrls);
            return connected
                    ? label() + " is still joining"
                    : (name.isEmpty() ? "the learner" : name)
                            + " is still joining, but does not respond at "
                            + urls
                            + "; if its join has failed, start it again or remove it: pdctl member"
                            + " delete id "
                            + id;
        }

        public boolean isStoredAs(List<String> urls) {
            return Set.copyOf(storedUrls).equals(Set.copyOf(urls));
        }
    }

    /** Reads the view of the client's member, or returns empty if it lacks the endpoint. */
    public static Optional<PeerView> read(PdClient client) {
        Object json;
        try {
            json = Json.parse(client.getLocal("get the peer connections", PATH).body());
        } catch (CtlException e) {
            if (e.is(Reason.MISSING_ROUTE) || e.exit() == ExitCode.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
        return Optional.of(
                new PeerView(
                        Json.text(json, "member_id"),
                        Fields.flagOrFalse(json, "has_leader"),
                        Fields.list(json, "members").stream().map(PeerView::parse).toList()));
    }

    private static Peer parse(Object json) {
        return new Peer(
                Json.text(json, "member_id"),
                Json.text(json, "name"),
                Fields.flagOrFalse(json, "is_learner"),
                Fields.flagOrFalse(json, "joining"),
                texts(json, "peer_urls"),
                texts(json, "client_urls"),
                Fields.flagOrFalse(json, "connected"),
                !Boolean.FALSE.equals(Json.field(json, "stable")),
                texts(json, "announced_peer_urls"));
    }

    private static List<String> texts(Object json, String field) {
        return Fields.listOrEmpty(json, field).stream().map(String::valueOf).sorted().toList();
    }

    /**
     * Makes this view's member dial its peers at other URLs, until their stored URLs change.
     *
     * @param urls comma-separated peer URLs by member id
     */
    public void redirect(PdClient client, Map<String, String> urls) {
        client.call(
                new Request("announce the new peer URLs", "POST", PATH, Json.compact(urls))
                        .local()
                        .withHeader("PD-Member-ID", id));
    }

    public Optional<Peer> peer(String memberId) {
        return peers.stream().filter(peer -> peer.id().equals(memberId)).findFirst();
    }

    /** Returns the responding member's entry, which it lacks while it joins. */
    public Optional<Peer> self() {
        return peer(id);
    }
}
