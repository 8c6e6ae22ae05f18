package org.pdtoolkit.member;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.loop.NodeContext;

/**
 * Compares the peer URLs that each member is configured with to those in the member list, and logs
 * a warning with the command that corrects a difference.
 *
 * <p>Only a cluster's sole voter corrects its own entry, and only after a start. In a larger
 * cluster, a process at another address may be a stale copy of a member, so an administrator
 * decides.
 *
 * <p>Call {@link #poll} only on the timer thread.
 */
final class PeerUrlCheck {
    private static final Logger LOG = LogManager.getLogger(PeerUrlCheck.class);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeContext context;
    private final long self;
    private final MemberChanges changes;
    private long nextWarningNanos;
    private volatile boolean updating;

    /**
     * Cleared once this member's entry was seen to be right, because a later difference is an
     * administrator's update, and when another member's entry has the URLs.
     */
    private volatile boolean mayCorrect = true;

    PeerUrlCheck(NodeContext context, long self, MemberChanges changes) {
        this.context = context;
        this.self = self;
        this.changes = changes;
        nextWarningNanos = context.now();
    }

    void poll() {
        List<PeerStatus> peers = changes.peers();
        boolean due = context.now() - nextWarningNanos >= 0;
        for (PeerStatus peer : peers) {
            Member member = peer.member();
            List<String> configured = peer.announcedUrls().orElse(List.of());
            if (configured.isEmpty() || same(configured, member.peerUrls())) {
                if (member.id() == self) {
                    mayCorrect = false;
                }
            } else if (member.id() == self && mayCorrect && isSoleVoter(peers)) {
                update(member, configured);
            } else if (due) {
                nextWarningNanos = context.now() + PAUSE_NANOS;
                LOG.warn("{}", warning(member, configured));
            }
        }
    }

    private static boolean same(List<String> urls, List<String> others) {
        return Set.copyOf(urls).equals(Set.copyOf(others));
    }

    private boolean isSoleVoter(List<PeerStatus> peers) {
        return peers.stream()
                .map(PeerStatus::member)
                .allMatch(member -> member.learner() == (member.id() != self));
    }

    private void update(Member member, List<String> configured) {
        if (updating) {
            return;
        }
        updating = true;
        // While the log is replayed, the local list can be that of an earlier, smaller cluster.
        changes.list(true)
                .thenCompose(current ->
                        isSoleVoter(changes.peers())
                                ? changes.update(self, configured)
                                : CompletableFuture.completedFuture(null))
                .whenComplete((changed, failure) -> {
                    if (changed != null) {
                        LOG.info(
                                "updated the peer URLs of the only voter: from={} to={}",
                                member.peerUrls(),
                                configured);
                    } else if (failure != null
                            && KvException.unwrapped(failure) instanceof KvException refused
                            && refused.error() == KvError.PEER_URL_EXISTS) {
                        mayCorrect = false;
                        LOG.warn(
                                "cannot store the peer URLs {}: a learner has them; remove"
                                        + " it with 'pdctl member delete'",
                                configured);
                    }
                    updating = false;
                });
    }

    static String warning(Member member, List<String> configured) {
        String name = member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
        String urls = String.join(",", configured);
        return ("peer URL mismatch: %s is configured with %s, but the members dial it at %s."
                        + " If it has moved, run 'pdctl member update %s --peer-urls %s', or"
                        + " 'pdctl member update --all' if several members have. Otherwise correct"
                        + " its advertise-peer-urls")
                .formatted(name, urls, String.join(",", member.peerUrls()), name, urls);
    }
}
