package org.pdtoolkit.member;

import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.Handshake;
import org.pdtoolkit.member.peer.PeerNetwork;

/**
 * Performs one handshake with each peer before a start that cannot be undone. Refusals arrive in
 * {@link PeerCallbacks}. A peer that does not respond is skipped.
 */
final class PeerProbe {
    private static final Logger LOG = LogManager.getLogger(PeerProbe.class);

    private PeerProbe() {}

    /** Returns the responses of the peers that accept this member, by member id. Blocks. */
    static Map<Long, Handshake.Reply> probeAll(
            PeerNetwork network, List<Member> members, long self, int timeoutMillis) {
        Map<Long, Handshake.Reply> replies = new LinkedHashMap<>();
        for (Member peer : members) {
            for (URI url : peer.id() == self ? List.<URI>of() : PeerDirectory.urls(peer)) {
                try {
                    replies.put(peer.id(), network.probe(url, peer.id(), timeoutMillis));
                    break;
                } catch (IOException e) {
                    LOG.debug("startup probe failed: url={} cause={}", url, e.toString());
                }
            }
        }
        return replies;
    }
}
