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
 * Maintains the transport's peer list. A removed member stays on the list for a grace period of one
 * election timeout, because a removed leader must transfer leadership and send back the proposals
 * that were forwarded to it. The grace period applies to every removed member, since the leader is
 * not reliably known when the removal is applied.
 *
 * <p>Use only on the apply thread, unless a method's comment says otherwise.
 */
final class PeerDirectory {
    private final NodeContext context;
    private final PeerNetwork transport;
    private Map<Long, List<URI>> peers = Map.of();

    /**
     * The time until which each removed member stays on the peer list, by member id. Written only
     * by the apply thread.
     */
    private final Map<Long, Long> leaving = new ConcurrentHashMap<>();

    PeerDirectory(NodeContext context, PeerNetwork transport) {
        this.context = context;
        this.transport = transport;
    }

    static List<URI> urls(Member member) {
        return member.peerUrls().stream().map(URI::create).toList();
    }

    /**
     * Updates the transport's peer list after a membership change, or when a removed member's grace
     * period has ended.
     */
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

    /**
     * Returns whether the member was removed but is still kept on the peer list for a grace period.
     * Thread-safe.
     */
    boolean isLeaving(long id) {
        return leaving.containsKey(id);
    }

    /**
     * Returns whether a removed member's grace period has ended, in which case {@link #update} must
     * be called to drop it from the peer list.
     */
    boolean hasExpiredPeer() {
        return !leaving.isEmpty() && leaving.values().stream().anyMatch(this::isExpired);
    }
}
