package org.pdtoolkit.member;

import java.util.ArrayList;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.PeerNetwork;

/**
 * Logs a periodic warning with the unreachable members while there is no leader. Without the
 * warning, the log would look like that of a healthy member.
 *
 * <p>Not thread-safe; use only on the timer thread.
 */
final class NoLeaderWarning {
    private static final Logger LOG = LogManager.getLogger(NoLeaderWarning.class);
    private static final long FIRST_NANOS = 5_000_000_000L;
    private static final long PAUSE_NANOS = 30_000_000_000L;

    private final NodeContext context;
    private final long self;
    private final Membership membership;
    private final GroupState state;
    private final PeerNetwork network;
    private long nextNanos;

    NoLeaderWarning(
            NodeContext context,
            long self,
            Membership membership,
            GroupState state,
            PeerNetwork network) {
        this.context = context;
        this.self = self;
        this.membership = membership;
        this.state = state;
        this.network = network;
        this.nextNanos = context.now() + FIRST_NANOS;
    }

    void poll() {
        long now = context.now();
        if (state.softState().leader() != 0 || membership.isRemoved(self)) {
            nextNanos = now + FIRST_NANOS;
        } else if (now - nextNanos >= 0) {
            nextNanos = now + PAUSE_NANOS;
            LOG.warn("{}", message());
        }
    }

    /** Returns the warning, which says how many voters are connected and which are not. */
    String message() {
        int voters = 0;
        List<String> missing = new ArrayList<>();
        for (Member member : membership.members()) {
            if (!member.learner()) {
                voters++;
                if (member.id() != self && network.connectedMillis(member.id()) < 0) {
                    missing.add(membership.nameOf(member.id()) + " at " + member.peerUrls());
                }
            }
        }
        int present = voters - missing.size();
        if (present > voters / 2) {
            return "no leader yet: "
                    + present
                    + " of "
                    + voters
                    + " members are connected, which is a quorum; waiting for an election";
        }
        return "no quorum: "
                + present
                + " of "
                + voters
                + " members are connected, writes and timestamp requests are blocked; unreachable: "
                + String.join(", ", missing);
    }
}
