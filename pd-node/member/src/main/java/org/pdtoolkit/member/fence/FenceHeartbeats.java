package org.pdtoolkit.member.fence;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/**
 * Keeps the leader's quorum deadline in the future (ADR 0002), with heartbeats that carry their
 * send time. The timer thread sends them and the network threads process them, so neither side
 * waits for an fsync on its consensus thread.
 *
 * <p>To the Raft core these are ordinary heartbeats without a commit index. A voter that passes one
 * to its core echoes the send time and gives the same promise.
 *
 * <p>Thread-safe.
 */
public final class FenceHeartbeats {
    /** A marker byte and the send time. The core ignores a context that is not 8 bytes long. */
    private static final int CONTEXT_BYTES = 1 + Long.BYTES;

    private static final byte MARKER = 'F';

    /**
     * The rejectHint of a response from a voter that must not get the leadership, because it
     * reaches no quorum or is slow ({@code StallDetector}).
     */
    private static final long CUT_OFF = 1;

    /** The rejectHint of a voter that could win an election, but lacks the leader's regions. */
    private static final long NO_REGIONS = 2;

    private final FenceContext context;
    private final long self;
    private final GroupState state;
    private final PeerNetwork transport;
    private final VoterPromise promise;
    private final Runnable onReopened;

    /** The no-vote period that each peer has announced, in milliseconds. */
    private final Map<Long, Integer> promises = new HashMap<>();

    /** The send time of the latest heartbeat that each voter acknowledged in {@link #term}. */
    private final Map<Long, Long> acknowledged = new HashMap<>();

    /** When {@link #fenceNanos} last grew, and its smallest value until then. */
    private long grownNanos = Long.MIN_VALUE;

    private long earlierFenceNanos = Long.MAX_VALUE;

    /** A question of {@link #hasQuorumWithout} that waits for responses. */
    private record Poll(List<Long> voters, long sentNanos, CompletableFuture<Boolean> result) {}

    private final List<Poll> polls = new ArrayList<>();

    private long term;
    private ConfState members = ConfState.EMPTY;
    private List<Long> otherVoters = List.of();

    /**
     * @param onReopened runs when a quorum responds after the deadline had passed; must not block
     */
    public FenceHeartbeats(
            FenceContext context,
            long self,
            GroupState state,
            PeerNetwork transport,
            VoterPromise promise,
            Runnable onReopened) {
        this.context = context;
        this.self = self;
        this.state = state;
        this.transport = transport;
        this.promise = promise;
        this.onReopened = onReopened;
    }

    /** Returns whether {@code message} is a fence heartbeat or the response to one. */
    public static boolean matches(Message message) {
        return (message.type() == MessageType.HEARTBEAT
                        || message.type() == MessageType.HEARTBEAT_RESP)
                && message.context().length == CONTEXT_BYTES
                && message.context()[0] == MARKER;
    }

    public synchronized void setPromise(long peer, int millis) {
        long before = fenceNanos();
        promises.put(peer, millis);
        noteGrowth(before);
    }

    public synchronized void forgetPromise(long peer) {
        long before = fenceNanos();
        promises.remove(peer);
        noteGrowth(before);
    }

    private void noteGrowth(long before) {
        if (fenceNanos() > before) {
            grownNanos = context.now();
            earlierFenceNanos = Math.min(earlierFenceNanos, before);
        }
    }

    /**
     * Returns the deadline for a heartbeat that a quorum acknowledged. A longer promise counts only
     * for later heartbeats, because the voter's previous process may have acknowledged the earlier
     * ones.
     */
    private long deadlineAfter(long sentNanos) {
        return sentNanos
                + (sentNanos > grownNanos
                        ? fenceNanos()
                        : Math.min(fenceNanos(), earlierFenceNanos));
    }

    /**
     * Publishes the first quorum deadline of a term. Call on the consensus thread.
     *
     * @param confirmedNanos the send time of a message that a quorum has acknowledged
     */
    public synchronized void open(long leaderTerm, ConfState current, long confirmedNanos) {
        term = leaderTerm;
        acknowledged.clear();
        setMembers(current);
        state.fence(isOnlyVoter() ? Fence.ONLY_VOTER : new Fence(deadlineAfter(confirmedNanos)));
    }

    /** Applies a membership change. Call on the consensus thread, before it proposes the next. */
    public synchronized void onMembersChanged(ConfState current) {
        setMembers(current);
        if (isOnlyVoter()) {
            state.extendFence(term, Fence.ONLY_VOTER);
        } else if (state.fence().isOnlyVoter()) {
            // This member was the only voter until now, so it was the quorum.
            state.fence(new Fence(context.now() + fenceNanos()));
        }
    }

    private void setMembers(ConfState current) {
        members = current;
        otherVoters =
                Stream.concat(current.voters().stream(), current.votersOutgoing().stream())
                        .filter(id -> id != self)
                        .distinct()
                        .toList();
    }

    private boolean isOnlyVoter() {
        return otherVoters.isEmpty() && members.voters().contains(self);
    }

    /**
     * Sends a heartbeat to the other voters if this member may serve as leader. A leader whose disk
     * hangs falls silent, so that the followers replace it.
     */
    public synchronized void send() {
        long now = context.now();
        if (state.fence().isClosed() || now > state.diskDeadlineNanos()) {
            return;
        }
        byte[] sent = ByteBuffer.allocate(CONTEXT_BYTES).put(MARKER).putLong(now).array();
        for (long voter : otherVoters) {
            transport.sendNow(message(MessageType.HEARTBEAT, voter, term, sent).build());
        }
    }

    /**
     * Sends a heartbeat, and returns whether a majority of the voters except {@code excluded}
     * responds to it, or to a later one, within an election timeout. Call on the leader.
     */
    public synchronized CompletableFuture<Boolean> hasQuorumWithout(long excluded) {
        List<Long> rest = members.voters().stream().filter(id -> id != excluded).toList();
        if (rest.isEmpty() || rest.equals(List.of(self))) {
            return CompletableFuture.completedFuture(true);
        }
        Poll poll = new Poll(rest, context.now(), new CompletableFuture<>());
        polls.removeIf(earlier -> earlier.result().isDone());
        polls.add(poll);
        context.after(
                (int) context.options().electionTimeoutMillis(),
                () -> poll.result().complete(false));
        send();
        return poll.result();
    }

    /**
     * Processes a message for which {@link #matches} is true.
     *
     * @param working whether this member's consensus thread has made progress recently. If not, the
     *     leader must not count on this voter.
     * @return whether the message needs no further processing by the Raft core
     */
    public boolean receive(Message message, boolean working) {
        if (message.type() == MessageType.HEARTBEAT_RESP) {
            long now = context.now();
            boolean lapsed = !state.fence().holdsAt(now);
            onResponse(message);
            if (lapsed && state.fence().holdsAt(now)) {
                onReopened.run();
            }
            return false;
        }
        if (!working || !promise.extend(message.from(), message.term(), context.now())) {
            return false;
        }
        transport.sendNow(
                message(
                                MessageType.HEARTBEAT_RESP,
                                message.from(),
                                message.term(),
                                message.context())
                        .rejectHint(fitness())
                        .build());
        return true;
    }

    private long fitness() {
        if (state.isCutOff() || state.isSlow()) {
            return CUT_OFF;
        }
        return state.holdsRegions() ? 0 : NO_REGIONS;
    }

    private Message.Builder message(MessageType type, long to, long inTerm, byte[] sent) {
        return Message.builder(type).from(self).to(to).term(inTerm).context(sent);
    }

    private synchronized void onResponse(Message response) {
        long sentNanos = ByteBuffer.wrap(response.context()).getLong(1);
        if (response.term() != term
                || !otherVoters.contains(response.from())
                || sentNanos > context.now()) {
            return;
        }
        state.peerCutOff(response.from(), response.rejectHint() == CUT_OFF);
        state.peerHoldsRegions(response.from(), response.rejectHint() == 0);
        acknowledged.merge(response.from(), sentNanos, Math::max);
        for (int i = polls.size() - 1; i >= 0; i--) {
            if (confirmedBy(polls.get(i).voters()) >= polls.get(i).sentNanos()) {
                polls.remove(i).result().complete(true);
            }
        }
        long confirmed = Math.min(confirmedBy(members.voters()), sentNanos);
        if (!members.votersOutgoing().isEmpty()) {
            confirmed = Math.min(confirmed, confirmedBy(members.votersOutgoing()));
        }
        if (confirmed != Long.MIN_VALUE) {
            state.extendFence(term, new Fence(deadlineAfter(confirmed)));
        }
    }

    /** Returns the latest send time that a majority of {@code voters} has acknowledged. */
    private long confirmedBy(List<Long> voters) {
        long[] times = new long[voters.size()];
        for (int i = 0; i < times.length; i++) {
            long id = voters.get(i);
            times[i] = id == self ? Long.MAX_VALUE : acknowledged.getOrDefault(id, Long.MIN_VALUE);
        }
        Arrays.sort(times);
        return times[(times.length - 1) / 2];
    }

    /**
     * Returns how long this leader may keep serving after it sent a heartbeat that a quorum
     * acknowledged: the shortest no-vote period ({@link VoterPromise}) of any member.
     */
    private long fenceNanos() {
        int millis = context.options().promiseMillis();
        for (int promised : promises.values()) {
            millis = Math.min(millis, promised);
        }
        return millis * 1_000_000L;
    }
}
