package org.pdtoolkit.member.fence;

import org.pdtoolkit.member.peer.MachineProbe;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/**
 * Finds out whether a silent leader is paused or its machine is lost (ADR 0013). The probe starts
 * after three tenths of an election timeout and gets four tenths to connect, so its result is known
 * before the {@link VoterPromise} ends.
 *
 * <p>Not thread-safe; use only on the consensus thread.
 */
final class LeaderProbe {
    private final FenceContext context;
    private final RaftNode raft;
    private final PeerNetwork transport;
    private final VoterPromise promise;
    private final int startTicks;
    private final long patienceNanos;

    /** The probe for the current period of silence, or null. */
    private MachineProbe probe;

    private long startedNanos;

    LeaderProbe(FenceContext context, RaftNode raft, PeerNetwork transport, VoterPromise promise) {
        this.context = context;
        this.raft = raft;
        this.transport = transport;
        this.promise = promise;
        this.startTicks = Math.max(2, context.options().electionTicks() * 3 / 10);
        this.patienceNanos = context.options().electionTimeoutMillis() * 400_000L;
    }

    void tick() {
        if (isLeaderSilent() && probe == null) {
            probe = transport.probeMachine(raft.leader());
            startedNanos = context.now();
        } else if (!isLeaderSilent() && probe != null) {
            probe.close();
            probe = null;
        }
    }

    boolean isMachineLost() {
        return probe != null
                && isLeaderSilent()
                && context.now() - startedNanos >= patienceNanos
                && !probe.isAccepted();
    }

    private boolean isLeaderSilent() {
        return raft.role() == Role.FOLLOWER
                && raft.leader() != 0
                && promise.silentTicks() >= startTicks;
    }
}
