package org.pdtoolkit.member;

import java.util.ArrayList;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.NodeContext;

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
    private final MemberChanges members;
    private long nextNanos;

    NoLeaderWarning(
            NodeContext context,
            long self,
            Membership membership,
            GroupState state,
            MemberChanges members) {
        this.context = context;
        this.self = self;
        this.membership = membership;
        this.state = state;
        this.members = members;
        this.nextNanos = context.now() + FIRST_NANOS;
    }

    void poll() {
        long now = context.now();
        if (state.softState().leader() != 0 || membership.isRemoved(self)) {
            nextNanos = now + FIRST_NANOS;
        } else if (now - nextNanos >= 0) {
            nextNanos = now + PAUSE_NANOS;
            LOG.warn("{}", message(members.peers(), self));
        }
    }

    /** Returns the warning, which says how many voters are connected and which are not. */
    static String message(List<PeerStatus> peers, long self) {
        if (peers.stream().noneMatch(peer -> peer.member().id() == self)) {
            return "not joined yet: the leader has not sent this member its data. Check that the"
                    + " other members can reach this member's advertise-peer-urls";
        }
        int voters = 0;
        List<String> unreachable = new ArrayList<>();
        List<String> oneWay = new ArrayList<>();
        boolean moved = false;
        for (PeerStatus peer : peers) {
            Member member = peer.member();
            if (member.learner()) {
                continue;
            }
            voters++;
            String name = member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
            if (!peer.connected()) {
                unreachable.add(name + " at " + member.peerUrls());
            } else if (!peer.isLinked()) {
                oneWay.add(name);
            }
            moved |= peer.connected() != peer.announcedUrls().isPresent();
        }
        int present = voters - unreachable.size() - oneWay.size();
        String count = present + " of " + voters + " members are connected";
        String text =
                present > voters / 2
                        ? "no leader yet: " + count + ", which is a quorum; waiting for an election"
                        : "no quorum: " + count + ", writes and timestamp requests are blocked";
        if (!unreachable.isEmpty()) {
            text += "; unreachable: " + String.join(", ", unreachable);
        }
        if (!oneWay.isEmpty()) {
            text += "; reachable, but not connecting to this member: " + String.join(", ", oneWay);
        }
        return moved ? text + ". If members have moved, run 'pdctl member update --all'" : text;
    }
}
