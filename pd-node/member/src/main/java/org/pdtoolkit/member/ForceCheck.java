package org.pdtoolkit.member;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.peer.Handshake;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.storage.LogStore;

/**
 * Refuses force-new-cluster beside members that can serve, or that have writes which this member
 * lacks. The forced member would stop them. Only their responses count, never their silence.
 */
final class ForceCheck {
    /** Longer than the probe of a first start, because a missed response costs writes. */
    private static final int PROBE_MILLIS = 3_000;

    private ForceCheck() {}

    /**
     * Asks each peer once. Blocks.
     *
     * @param voters the voters at the end of this member's log
     * @throws NodeStartException if this member must not be forced
     */
    static void require(
            PeerNetwork network, List<Member> peers, Set<Long> voters, long self, LogStore log) {
        Map<Long, Handshake.Reply> replies = PeerProbe.probeAll(network, peers, self, PROBE_MILLIS);
        replies.values().removeIf(reply -> !reply.stamp().lineage().hasBegun());
        for (Member peer : peers) {
            Handshake.Reply reply = replies.get(peer.id());
            String name = "member " + peer.name() + " at " + String.join(",", peer.peerUrls());
            if (reply != null && reply.led()) {
                throw refusal(name + " has a leader, so the cluster has its quorum");
            }
            if (reply != null && lacks(log, reply.committed())) {
                throw refusal(name + " has committed entries that this member lacks");
            }
        }
        long responding = voters.stream().filter(replies::containsKey).count();
        if (responding > voters.size() / 2) {
            throw refusal(responding + " of the " + voters.size() + " voters are running");
        }
    }

    private static boolean lacks(LogStore log, EntryProof entry) {
        return entry.index() > log.lastIndex()
                || (entry.index() >= log.firstIndex() && log.term(entry.index()) != entry.term());
    }

    private static NodeStartException refusal(String cause) {
        return new NodeStartException(
                "--force-new-cluster was not applied: "
                        + cause
                        + ". Start this member without the setting, and run 'pdctl recover' with"
                        + " the client URLs of all members. To give up the other members and their"
                        + " newer writes, stop them first");
    }
}
