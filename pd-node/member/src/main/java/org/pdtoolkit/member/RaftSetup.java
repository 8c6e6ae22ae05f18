package org.pdtoolkit.member;

import java.util.List;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.fence.FastFailover;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.member.peer.PeerTransport;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.raft.Peer;
import org.pdtoolkit.raft.RaftConfig;
import org.pdtoolkit.raft.RaftNode;

/** Configures a member's Raft core, and gives it the initial members of a new cluster. */
final class RaftSetup {
    private static final long UNCOMMITTED_BYTES_MAX = 64 << 20;

    private RaftSetup() {}

    static RaftNode create(NodeContext context, long self, RaftLog log, long applied) {
        RuntimeOptions numbers = context.options();
        return new RaftNode(
                RaftConfig.builder(self, log)
                        .electionTicks(numbers.electionTicks())
                        .heartbeatTicks(numbers.heartbeatTicks())
                        .preVote(numbers.preVote())
                        .checkQuorum(true)
                        .commitByVote(true)
                        .emptyRepeatedProbes(true)
                        .maxInflightBytes(PeerTransport.SEND_BUFFER_BYTES / 2)
                        .turnTicks(Math.min(FastFailover.TURN_TICKS, numbers.electionTicks()))
                        .maxUncommittedBytes(UNCOMMITTED_BYTES_MAX)
                        .applied(applied)
                        .random(context.random()::nextInt)
                        .verify(Boolean.getBoolean("pd.verify"))
                        .build());
    }

    static void bootstrap(
            RaftNode raft, List<Member> initial, Membership membership, RuntimeOptions numbers) {
        raft.bootstrap(
                initial.stream()
                        .map(m -> new Peer(m.id(), MemberCodec.encode(m).toArray()))
                        .toList());
        membership.seed(initial);
        // Shorten the first election timeout, because a new cluster has no leader to wait for.
        int skipped = numbers.electionTicks() - (initial.size() == 1 ? 1 : 3);
        for (int i = 0; i < skipped; i++) {
            raft.tick();
        }
        if (initial.size() == 1) {
            raft.campaign();
        }
    }
}
