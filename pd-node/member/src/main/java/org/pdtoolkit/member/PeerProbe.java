package org.pdtoolkit.member;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerNetwork;

/**
 * Performs one handshake with each peer before a start that cannot be undone. The responses arrive
 * in {@link PeerCallbacks}. A peer that does not respond is skipped.
 */
final class PeerProbe {
    private static final Logger LOG = LogManager.getLogger(PeerProbe.class);
    private static final int TIMEOUT_MILLIS = 1_000;

    private PeerProbe() {}

    /** Returns whether a peer knows that this member has published its client URLs. Blocks. */
    static boolean probeAll(PeerNetwork network, List<Member> members, long self) {
        boolean published = false;
        for (Member peer : members) {
            for (URI url : peer.id() == self ? List.<URI>of() : PeerDirectory.urls(peer)) {
                try {
                    published |= network.probePublished(url, peer.id(), TIMEOUT_MILLIS);
                } catch (IOException e) {
                    LOG.debug("startup probe failed: url={} cause={}", url, e.toString());
                }
            }
        }
        return published;
    }
}
