package org.pdtoolkit.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.raft.tracker.Progress;

/**
 * Linearizable reads without log entries (thesis 6.4). The leader records its commit index,
 * confirms its leadership with a quorum, and responds with that index.
 *
 * <p>Each request has a position, which is its sequence number within this leader's term.
 * Heartbeats carry the latest position and responses echo it. One round of heartbeats therefore
 * confirms all earlier requests, and a retried request cannot be confused with the original.
 */
final class ReadIndexes {
    /** Maximum number of pending requests. Further ones are dropped, and callers retry. */
    private static final int REQUESTS_MAX = 1 << 16;

    private static final byte[] NO_CONTEXT = {};

    private record Waiting(long index, Message request) {}

    private final Raft raft;

    /** The number of reads confirmed in this leader's term. */
    private long confirmed;

    /**
     * Read requests that a quorum has not confirmed yet. The first has sequence number {@code
     * confirmed + 1}.
     */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /** Requests that arrived before this leader committed an entry in its term. */
    private List<Message> parked = new ArrayList<>();

    private List<ReadState> readStates = new ArrayList<>();

    ReadIndexes(Raft raft) {
        this.raft = raft;
    }

    /**
     * Drops the unconfirmed requests when the term or role changes. Requests that still wait for
     * the first commit of a term are kept: if this node leads again, it can safely serve them with
     * its commit index at that time.
     */
    void reset() {
        confirmed = 0;
        waiting.clear();
    }

    /** Handles a read-index request on the leader. */
    void request(Message request) {
        if (waiting.size() + parked.size() >= REQUESTS_MAX) {
            raft.note(
                    RaftEvent.Level.WARN,
                    "%x dropped a read-index request: the limit of %d pending"
                            + " requests is reached",
                    raft.id(),
                    REQUESTS_MAX);
            return;
        }
        if (!hasCommittedInTerm()) {
            // Defer the read until this leader commits an entry in its own term. Until then its
            // commit index may be lower than one that an earlier leader acknowledged.
            parked.add(request);
        } else {
            serve(request);
        }
    }

    private boolean hasCommittedInTerm() {
        return raft.log().matchesTerm(raft.term(), raft.log().committed());
    }

    private void serve(Message request) {
        long index = raft.log().committed();
        if (raft.tracker().isOnlyVoter(raft.id())
                || raft.config().readOnlyOption() == ReadOnlyOption.LEASE_BASED) {
            respond(request, index);
            return;
        }
        waiting.add(new Waiting(index, request));
        Progress own = raft.tracker().get(raft.id());
        if (own != null) {
            own.confirmReads(position());
        }
        raft.leaderRole().broadcastHeartbeat();
    }

    /**
     * Serves the read requests that were deferred until this leader committed the first entry of
     * its term.
     */
    void releaseParked() {
        if (parked.isEmpty() || !hasCommittedInTerm()) {
            return;
        }
        List<Message> released = parked;
        parked = new ArrayList<>();
        for (int i = 0; i < released.size(); i++) {
            serve(released.get(i));
        }
    }

    private long position() {
        return confirmed + waiting.size();
    }

    /**
     * Returns the context for the next heartbeat. The context encodes the sequence number of the
     * latest read request.
     */
    byte[] heartbeatContext() {
        if (waiting.isEmpty()) {
            return NO_CONTEXT;
        }
        byte[] context = new byte[Long.BYTES];
        long position = position();
        for (int i = 0; i < Long.BYTES; i++) {
            context[i] = (byte) (position >>> (8 * i));
        }
        return context;
    }

    /** Records the read request sequence number that a peer echoed in its heartbeat response. */
    void acknowledged(Message answer, Progress from) {
        byte[] context = answer.context();
        if (context.length != Long.BYTES || waiting.isEmpty()) {
            return;
        }
        long position = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            position |= (context[i] & 0xffL) << (8 * i);
        }
        if (position > 0 && position <= position()) {
            from.confirmReads(position);
            advance();
        }
    }

    /** Responds to all reads that a quorum has confirmed. */
    void advance() {
        if (waiting.isEmpty()) {
            return;
        }
        long reached = raft.tracker().confirmedReads();
        while (confirmed < reached && !waiting.isEmpty()) {
            Waiting next = waiting.remove();
            confirmed++;
            respond(next.request(), next.index());
        }
    }

    private void respond(Message request, long index) {
        if (request.from() == Raft.NONE || request.from() == raft.id()) {
            readStates.add(new ReadState(index, request.entries().get(0).data()));
        } else {
            raft.send(
                    Message.builder(MessageType.READ_INDEX_RESP)
                            .to(request.from())
                            .index(index)
                            .entries(request.entries()));
        }
    }

    /** Handles the leader's response to this follower's request. */
    void handleResponse(Message answer) {
        if (answer.entries().size() != 1) {
            raft.note(
                    RaftEvent.Level.ERROR,
                    "%x invalid format of MsgReadIndexResp from %x, entries count: %d",
                    raft.id(),
                    answer.from(),
                    answer.entries().size());
            return;
        }
        readStates.add(new ReadState(answer.index(), answer.entries().get(0).data()));
    }

    boolean hasReadStates() {
        return !readStates.isEmpty();
    }

    List<ReadState> readStates() {
        return readStates;
    }

    void clearReadStates() {
        readStates = new ArrayList<>();
    }

    /** Returns the number of pending requests, for invariant checks. */
    int openRequests() {
        return waiting.size() + parked.size();
    }
}
