package org.pdtoolkit.member.peer;

import java.util.List;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;

/**
 * Decides whether two members may use a connection. It does no I/O, so that a simulated network can
 * take the same steps: the acceptor calls {@link #reply}, the dialler {@link #onReply}, and the
 * acceptor {@link #admit} with the dialler's stamp.
 */
public final class Handshake {
    /**
     * The response to a HELLO frame.
     *
     * @param refusal {@code null} if the dialler may continue
     * @param published whether the acceptor knows that the dialler has published its client URLs
     * @param stamp the acceptor's history
     * @param led whether the acceptor has a live leader
     * @param committed the acceptor's last committed entry
     */
    public record Reply(
            Refusal refusal,
            boolean published,
            HistoryStamp stamp,
            boolean led,
            EntryProof committed) {}

    private Handshake() {}

    /**
     * Returns the acceptor's response.
     *
     * @param caller the dialler's identity
     * @param to the member that the dialler expects
     */
    public static Reply reply(
            PeerIdentity self, PeerHandler handler, PeerIdentity caller, long to) {
        HistoryStamp mine = handler.stamp();
        Refusal refusal = null;
        if (caller.clusterId() != self.clusterId()) {
            refusal = Refusal.WRONG_CLUSTER;
        } else if (to != self.memberId()) {
            refusal = Refusal.WRONG_MEMBER;
        } else if (handler.shouldRejectAsRemoved(caller.memberId())) {
            refusal = Refusal.REMOVED;
        }
        if (refusal != null) {
            return new Reply(refusal, false, mine, false, EntryProof.NONE);
        }
        boolean published = handler.hasPublished(caller.memberId());
        return new Reply(null, published, mine, handler.hasLiveLeader(), handler.lastCommitted());
    }

    /**
     * Reports the response to the dialler's handler, and returns whether the dialler may send.
     *
     * @param peerPublished the result of {@link PeerHandler#hasPublished} for the peer, taken
     *     before HELLO was sent, so that it is older than the peer's stamp
     */
    public static boolean onReply(
            PeerHandler handler, long peer, String url, boolean peerPublished, Reply reply) {
        HistoryStamp mine = handler.stamp();
        HistoryStamp theirs = reply.stamp();
        if (reply.published()) {
            handler.onAlreadyPublished(peer);
        }
        Refusal refusal = reply.refusal();
        // Two restores of one backup have the same member ids, so a removal in the earlier one says
        // nothing about a restored member whose history has not begun.
        boolean restoring = mine.isPending() && !mine.isEmpty();
        if (refusal == Refusal.REMOVED && mine.accepts(theirs) && !restoring) {
            handler.onRemoved(peer);
            return false;
        }
        if (refusal == null && !mine.accepts(theirs)) {
            refusal = Refusal.WRONG_DATA;
        }
        // A member publishes only after it has stored its history. One that has published and has
        // none was wiped or restored again, and has forgotten its votes and its entries.
        if (refusal == null
                && ((mine.isPending() && reply.published())
                        || (theirs.isPending() && peerPublished))) {
            refusal = Refusal.DATA_LOST;
        }
        if (refusal != null) {
            handler.onForeignPeer(new ForeignPeer(peer, List.of(url), theirs, refusal, true));
        } else {
            handler.onCommitted(peer, reply.committed());
        }
        return refusal == null;
    }

    /**
     * Returns whether the acceptor may take messages from the dialler. Call before the first
     * message, and again whenever the stamp of either member has changed.
     */
    public static boolean admit(
            PeerHandler handler, long from, List<String> urls, HistoryStamp theirs) {
        if (handler.stamp().accepts(theirs)) {
            handler.onAdmitted(from, theirs);
            return true;
        }
        handler.onForeignPeer(new ForeignPeer(from, urls, theirs, Refusal.WRONG_DATA, false));
        return false;
    }
}
