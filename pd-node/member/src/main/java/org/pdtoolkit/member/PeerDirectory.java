package org.pdtoolkit.member;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.PeerNetwork;

/**
 * Maintains the transport's peer list. A removed member stays on the list for one more election
 * timeout, because a removed leader must transfer leadership and return the proposals that were
 * forwarded to it. The grace period applies to every removed member, since the leader is not
 * reliably known when the removal is applied.
 *
 * <p>Thread: apply, unless noted otherwise.
 */
final class PeerDirectory {
    private final NodeContext context;
    private final PeerNetwork transport;
    private Map<Long, List<URI>> peers = Map.of();

    /** The end of each removed member's grace period, by member id. Writer: apply. */
    private final Map<Long, Long> leaving = new ConcurrentHashMap<>();

    PeerDirectory(NodeContext context, PeerNetwork transport) {
        this.context = context;
        this.transport = transport;
    }

    static List<URI> urls(Member member) {
        return member.peerUrls().stream().map(URI::create).toList();
    }

    /** Updates the transport after a membership change or the end of a grace period. */
    void update(List<Member> members) {
        Map<Long, List<URI>> now = new HashMap<>();
        members.forEach(member -> now.put(member.id(), urls(member)));
        long until = context.now() + context.options().electionTimeoutMillis() * 1_000_000L;
        peers.keySet().stream()
                .filter(id -> !now.containsKey(id))
                .forEach(id -> leaving.putIfAbsent(id, until));
        leaving.values().removeIf(this::isExpired);
        leaving.keySet().forEach(id -> now.put(id, peers.get(id)));
        peers = now;
        transport.setPeers(now);
    }

    private boolean isExpired(long until) {
        return context.now() - until > 0;
    }

    /** Returns whether the member was removed and is still in its grace period. Thread: any. */
    boolean isLeaving(long id) {
        return leaving.containsKey(id);
    }

    /** Returns whether a grace period has ended, so that {@link #update} must be called. */
    boolean hasExpiredPeer() {
        return !leaving.isEmpty() && leaving.values().stream().anyMatch(this::isExpired);
    }
}
