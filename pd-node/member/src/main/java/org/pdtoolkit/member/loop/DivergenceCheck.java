package org.pdtoolkit.member.loop;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.LostDataException;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/**
 * Keeps members whose logs have diverged from exchanging Raft messages (ADR 0040). A member that
 * runs on an older copy of its data has forgotten votes and entries, so a term can get two leaders,
 * and a leader can lack committed entries. Raft assumes that neither happens.
 *
 * <p>Each condition here is impossible while all members keep their data. Call on the consensus
 * thread.
 */
final class DivergenceCheck {
    private static final Logger LOG = LogManager.getLogger(DivergenceCheck.class);

    /** Evidence counts for this many election timeouts, within which a running peer repeats it. */
    private static final int EVIDENCE_ELECTIONS = 3;

    /** The term of a bootstrap, which every leader has passed. Raft ignores a message of it. */
    private static final long PAST_TERM = 1;

    private record Conflict(long sinceNanos, long lastNanos) {}

    private record Received(EntryProof proof, long nanos) {}

    private final NodeContext context;
    private final RaftNode raft;
    private final GroupState state;
    private final PeerNetwork transport;
    private final ApplyLoop apply;
    private final EntryChecksums checksums;
    private final long evidenceNanos;
    private final long lastIndexAtStart;
    private final Map<Long, Conflict> conflicts = new TreeMap<>();

    /** The committed entries that peers have named and this member's log lacked, by peer. */
    private final Map<Long, Received> missing = new TreeMap<>();

    private long warnedNanos;

    DivergenceCheck(
            NodeContext context,
            RaftNode raft,
            GroupState state,
            PeerNetwork transport,
            ApplyLoop apply) {
        this.context = context;
        this.raft = raft;
        this.state = state;
        this.transport = transport;
        this.apply = apply;
        checksums = new EntryChecksums(raft);
        evidenceNanos = EVIDENCE_ELECTIONS * context.options().electionTimeoutMillis() * 1_000_000L;
        lastIndexAtStart = raft.lastIndex();
        warnedNanos = context.now() - evidenceNanos;
        onReady(List.of());
    }

    /** Publishes the last committed entry. Call with the new entries of each Ready. */
    void onReady(List<Entry> entries) {
        checksums.onAppend(entries);
        if (raft.committed() != state.lastCommitted().index()) {
            state.lastCommitted(proofOf(raft.committed(), false));
        }
    }

    /** Adds the checksum of the preceding entry to an append. */
    Message onSending(Message message) {
        if (message.type() != MessageType.APP) {
            return message;
        }
        int checksum = checksums.at(message.index(), message.logTerm());
        byte[] encoded = ByteBuffer.allocate(Integer.BYTES).putInt(checksum).array();
        return message.toBuilder().context(encoded).build();
    }

    /** Forgets the evidence that no peer has repeated, as after it was stopped. */
    void tick() {
        long now = context.now();
        missing.values().removeIf(received -> now - received.nanos() > evidenceNanos);
        for (long peer : List.copyOf(conflicts.keySet())) {
            if (now - conflicts.get(peer).lastNanos() > evidenceNanos) {
                conflicts.remove(peer);
                state.endConflict(peer);
            }
        }
    }

    /**
     * Returns whether the Raft core may get a message.
     *
     * @param proof the proof of the member that sent it
     * @throws LostDataException if this member has lost entries, or a quorum continues another log
     */
    boolean admits(Message message, EntryProof proof) {
        long peer = message.from();
        long index = conflictsWith(proof) ? proof.index() : conflictIn(message);
        // If this member has compacted the entry, the leader's finding must do.
        if (proof.overrules() && (index != 0 || isCompacted(proof.index()))) {
            throw LostDataException.diverged(apply.nameOf(peer), proof.index());
        }
        if (index != 0) {
            onConflict(peer, index, proof);
        }
        if (conflicts.containsKey(peer) || isFromSecondLeader(message) || showsLostData(message)) {
            if (message.type() != MessageType.HEARTBEAT_RESP) {
                // Send an empty response, whose proof shows the conflict to the peer.
                Message.Builder response = Message.builder(MessageType.HEARTBEAT_RESP);
                transport.sendNow(response.from(raft.id()).to(peer).term(PAST_TERM).build());
            }
            return false;
        }
        if (proof.isCommitted()) {
            state.onMatchingLog(peer, proof.index());
            onCommitted(peer, proof);
        }
        return !isGrant(message) || mayWin();
    }

    /** Notes an entry that a peer knows to be committed. */
    void onCommitted(long peer, EntryProof entry) {
        if (lacks(entry) && !conflicts.containsKey(peer)) {
            missing.put(peer, new Received(entry, context.now()));
        }
    }

    private boolean conflictsWith(EntryProof proof) {
        if (!lacks(proof)) {
            return differs(proof.index(), proof.term(), proof.checksum());
        }
        // A leader has every entry that was committed in its own or an earlier term. While its
        // fence holds, there is no later term with a leader.
        boolean complete =
                raft.role() == Role.LEADER
                        && (raft.term() >= proof.committedInTerm()
                                || state.fence().holdsAt(context.now()));
        return proof.isCommitted() && (proof.index() <= raft.committed() || complete);
    }

    /** Returns the index at which an append contradicts an entry of the same term, or 0. */
    private long conflictIn(Message message) {
        if (message.type() != MessageType.APP) {
            return 0;
        }
        byte[] previous = message.context();
        if (previous.length == Integer.BYTES
                && differs(
                        message.index(), message.logTerm(), ByteBuffer.wrap(previous).getInt())) {
            return message.index();
        }
        for (Entry entry : message.entries()) {
            if (entry.index() > raft.lastIndex()) {
                break;
            }
            if (differs(entry.index(), entry.term(), EntryChecksums.of(entry))) {
                return entry.index();
            }
        }
        return 0;
    }

    /** Returns whether the log ends before the entry, or is known to have one of another term. */
    private boolean lacks(EntryProof proof) {
        long term = raft.termAt(proof.index());
        if (term != 0) {
            return term != proof.term();
        }
        // Terms never decrease along the log, which bounds those of the compacted entries.
        return proof.index() > raft.lastIndex() || proof.term() > raft.termAt(raft.committed());
    }

    private boolean isCompacted(long index) {
        return index <= raft.lastIndex() && raft.entry(index).isEmpty();
    }

    /** Returns whether the log has an entry with this index and term, but with other content. */
    private boolean differs(long index, long term, int checksum) {
        int own = checksum == 0 || raft.termAt(index) != term ? 0 : checksums.at(index, term);
        return own != 0 && own != checksum;
    }

    /**
     * Detects lost data that the handshake cannot. A heartbeat's commit index is at most the index
     * that its receiver has acknowledged. A member that has committed entries since its start
     * continues, because its quorum has served, and the sender has yet to learn that.
     */
    private boolean showsLostData(Message message) {
        boolean lost =
                message.type() == MessageType.HEARTBEAT
                        && message.term() >= raft.term()
                        && message.commit() > raft.lastIndex();
        if (lost && !hasCommittedSinceStart()) {
            throw LostDataException.behind(message.commit(), raft.lastIndex());
        }
        return lost;
    }

    private boolean hasCommittedSinceStart() {
        return raft.committed() > lastIndexAtStart && raft.termAt(raft.committed()) > PAST_TERM;
    }

    private boolean isFromSecondLeader(Message message) {
        return (message.type() == MessageType.APP || message.type() == MessageType.HEARTBEAT)
                && message.term() == raft.term()
                && raft.leader() != 0
                && raft.leader() != message.from();
    }

    /** Makes the messages to the peer name an entry that it can compare. */
    private void onConflict(long peer, long index, EntryProof proof) {
        long now = context.now();
        Conflict before = conflicts.get(peer);
        long since = before == null ? now : before.sinceNanos();
        conflicts.put(peer, new Conflict(since, now));
        missing.remove(peer);
        if (before == null) {
            LOG.error(
                    "ignoring a peer whose log differs from this member's, because some member"
                            + " runs on an older copy of its data; keep all data dirs and run"
                            + " 'pdctl recover': peer={} index={}",
                    apply.nameOf(peer),
                    index);
        }
        // The peer's responses have not counted for longer than they could hold the fence open.
        boolean overrules =
                now - since > context.options().promiseMillis() * 1_000_000L
                        && state.fence().holdsAt(now);
        boolean sameTerm = !lacks(proof) || index != proof.index();
        state.conflict(
                peer, proofOf(sameTerm ? index : Math.min(index, raft.committed()), overrules));
    }

    private EntryProof proofOf(long index, boolean overrules) {
        long term = raft.termAt(index);
        long committedInTerm = index <= raft.committed() ? raft.term() : 0;
        return new EntryProof(index, term, checksums.at(index, term), committedInTerm, overrules);
    }

    private static boolean isGrant(Message message) {
        MessageType type = message.type();
        return (type == MessageType.VOTE_RESP || type == MessageType.PRE_VOTE_RESP)
                && !message.reject();
    }

    /**
     * Leaves the election to a peer with committed entries that the other voters may have lost,
     * provided that this member would vote for it.
     */
    private boolean mayWin() {
        for (Map.Entry<Long, Received> peer : missing.entrySet()) {
            EntryProof entry = peer.getValue().proof();
            if (lacks(entry) && entry.term() >= raft.termAt(raft.lastIndex())) {
                if (context.now() - warnedNanos >= evidenceNanos) {
                    warnedNanos = context.now();
                    LOG.info(
                            "not counting votes while a peer with more committed entries runs:"
                                    + " peer={} index={}",
                            apply.nameOf(peer.getKey()),
                            entry.index());
                }
                return false;
            }
        }
        return true;
    }
}
