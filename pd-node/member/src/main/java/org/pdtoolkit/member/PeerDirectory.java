package org.pdtoolkit.member;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.PeerNetwork;

/**
 * Maintains the transport's peer list. A removed member stays on the list for a grace period of one
 * election timeout, because a removed leader must transfer leadership and send back the proposals
 * that were forwarded to it. The grace period applies to every removed member, since the leader is
 * not reliably known when the removal is applied.
 *
 * <p>A member is dialled at its stored URLs, unless an administrator has redirected it. The URLs
 * that a caller announces are never used for a known member, because the caller may be a stale
 * copy.
 *
 * <p>Thread-safe.
 */
final class PeerDirectory {
    /** A peer counts as healthy after it has been connected this long, as in etcd. */
    private static final long STABLE_MILLIS = 5_000;

    private static final Logger LOG = LogManager.getLogger(PeerDirectory.class);

    private final NodeContext context;
    private final PeerNetwork transport;
    private final List<String> ownUrls;
    private Map<Long, List<URI>> peers = Map.of();
    private List<Member> members = List.of();
    private final Map<Long, Redirect> redirects = new HashMap<>();

    /** The URLs to dial for as long as the member list has {@code stored}. */
    private record Redirect(List<String> stored, List<URI> urls) {}

    /** The time until which each removed member stays on the peer list, by member id. */
    private final Map<Long, Long> leaving = new ConcurrentHashMap<>();

    PeerDirectory(NodeContext context, PeerNetwork transport, List<String> ownUrls) {
        this.context = context;
        this.transport = transport;
        this.ownUrls = ownUrls;
    }

    static List<URI> urls(Member member) {
        return member.peerUrls().stream().map(URI::create).toList();
    }

    /**
     * Updates the transport's peer list after a membership change, or when a removed member's grace
     * period has ended.
     */
    synchronized void update(List<Member> current) {
        members = current;
        Map<Long, List<URI>> now = new HashMap<>();
        for (Member member : members) {
            Redirect redirect =
                    redirects.computeIfPresent(
                            member.id(),
                            (id, known) -> known.stored().equals(member.peerUrls()) ? known : null);
            now.put(member.id(), redirect == null ? urls(member) : redirect.urls());
        }
        long until = context.now() + context.options().electionTimeoutMillis() * 1_000_000L;
        peers.keySet().stream()
                .filter(id -> !now.containsKey(id))
                .forEach(id -> leaving.putIfAbsent(id, until));
        leaving.values().removeIf(this::isExpired);
        leaving.keySet().forEach(id -> now.put(id, peers.get(id)));
        peers = now;
        transport.setPeers(now);
    }

    /** Implements {@link org.pdtoolkit.kv.group.MemberChanges#redirect}. */
    synchronized void redirect(Map<Long, List<String>> peerUrls) {
        for (Member member : members) {
            List<String> wanted = peerUrls.get(member.id());
            if (wanted == null || transport.connectedMillis(member.id()) >= 0) {
                continue;
            }
            List<URI> urls = wanted.stream().map(URI::create).toList();
            if (!urls.equals(peers.get(member.id()))) {
                LOG.info("dialling a moved member: peer={} urls={}", member.name(), wanted);
                redirects.put(member.id(), new Redirect(member.peerUrls(), urls));
            }
        }
        update(members);
    }

    /** Returns the state of the connections with a member. The local member is always linked. */
    PeerStatus status(Member member, long self) {
        return member.id() == self
                ? new PeerStatus(member, true, true, Optional.of(ownUrls))
                : new PeerStatus(
                        member,
                        transport.connectedMillis(member.id()) >= 0,
                        transport.connectedMillis(member.id()) >= STABLE_MILLIS,
                        transport.announcedUrls(member.id()));
    }

    /** Returns how long the connection to the member has been up, or a negative value. */
    long connectedMillis(long id) {
        return transport.connectedMillis(id);
    }

    /** Asks the leader to promote a learner. */
    CompletableFuture<Void> promote(long leader, long learner) {
        return transport.promote(leader, learner);
    }

    private boolean isExpired(long until) {
        return context.now() - until > 0;
    }

    /**
     * Returns whether the member was removed but is still kept on the peer list for a grace period.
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
