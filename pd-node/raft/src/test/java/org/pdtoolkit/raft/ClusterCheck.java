package org.pdtoolkit.raft;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the safety invariants across all nodes of a group and across crashes. Observes everything
 * that the nodes persist, send and apply, and throws at the first violation.
 */
final class ClusterCheck {
    private record Position(long term, long index) {}

    private record Written(Entry entry, long previousTerm) {}

    private final Map<Long, Long> leaderOfTerm = new HashMap<>();
    private final Map<Long, Long> lastIndexOfLeader = new HashMap<>();
    private final Map<Position, Written> written = new HashMap<>();
    private final Map<Position, Long> votes = new HashMap<>();
    private final TreeMap<Long, Entry> applied = new TreeMap<>();
    private final TreeMap<Long, Long> hashes = new TreeMap<>(Map.of(0L, 0L));
    private final TreeMap<Long, ConfState> configurations = new TreeMap<>();
    private final Set<ByteBuffer> dropped = new HashSet<>();

    private static void require(boolean condition, String what, Object... details) {
        if (!condition) {
            throw new AssertionError(what + " " + List.of(details));
        }
    }

    /**
     * Checks a leader after every call to a node: one leader per term (invariant I1), it never
     * removes its own entries (I2), it has all committed entries (I4), and at most one membership
     * change is pending (I9).
     */
    void onState(RaftNode node) {
        if (node.role() != Role.LEADER) {
            return;
        }
        Long known = leaderOfTerm.putIfAbsent(node.term(), node.id());
        if (known == null) {
            onElected(node);
        } else {
            require(known == node.id(), "I1 two leaders in one term", node.term());
        }
        Long last = lastIndexOfLeader.put(node.term(), node.lastIndex());
        require(
                last == null || last <= node.lastIndex(),
                "I2 a leader removed its own entries",
                node.id());
        if (last == null || last < node.lastIndex()) {
            onGrown(node);
        }
    }

    /** Checks that at most one membership change is pending (invariant I9). */
    private static void onGrown(RaftNode node) {
        RaftLog log = node.raft().log();
        long from = Math.max(log.applied() + 1, log.firstIndex());
        int changes = 0;
        for (Entry entry : log.slice(from, log.lastIndex() + 1, RaftConfig.NO_LIMIT)) {
            boolean own = entry.term() == node.term() && entry.type() != EntryType.NORMAL;
            changes += own ? 1 : 0;
        }
        require(changes <= 1, "I9 several unapplied changes in one term", node.id(), changes);
    }

    private void onElected(RaftNode node) {
        RaftLog log = node.raft().log();
        for (Entry entry : applied.tailMap(log.firstIndex()).values()) {
            require(
                    log.matchesTerm(entry.term(), entry.index()),
                    "I4 a committed entry is missing at a new leader",
                    node.id(),
                    entry);
        }
        require(
                applied.isEmpty() || applied.lastKey() <= log.lastIndex(),
                "I4 a new leader's log is too short",
                node.id());
    }

    /**
     * Records that the proposal with this unique data was reported as dropped. It must never appear
     * in a log (invariant I11).
     */
    void onDropped(byte[] data) {
        dropped.add(ByteBuffer.wrap(data));
    }

    /**
     * Checks written entries: equal index and term imply equal logs (invariant I3), and no dropped
     * proposal is appended (I11).
     *
     * @param termBefore the term of the entry that precedes them
     */
    void onWrite(long termBefore, List<Entry> entries) {
        long previous = termBefore;
        for (Entry entry : entries) {
            require(
                    !dropped.contains(ByteBuffer.wrap(entry.data())),
                    "I11 a dropped proposal was appended",
                    entry);
            Position position = new Position(entry.term(), entry.index());
            Written now = new Written(entry, previous);
            Written before = written.putIfAbsent(position, now);
            require(
                    before == null || before.equals(now),
                    "I3 same index and term, different log",
                    position);
            previous = entry.term();
        }
    }

    /** Checks a persisted hard state: a node votes at most once per term (invariant I6). */
    void onHardState(long node, HardState state) {
        if (state.vote() != 0) {
            onVote(node, state.term(), state.vote());
        }
    }

    /**
     * Checks a sent message: a node votes at most once per term (invariant I6), and acknowledges
     * only durable entries (I7). Acknowledgements of an earlier term are exempt, because a later
     * leader may have replaced their entries in the same Ready. The earlier leader cannot commit
     * those entries, or the later leader would have had them.
     */
    void onSend(Message message, MemoryStorage storage) {
        if (message.type() == MessageType.VOTE_RESP && !message.reject()) {
            onVote(message.from(), message.term(), message.to());
        }
        if (message.type() == MessageType.APP_RESP
                && !message.reject()
                && message.term() == storage.hardState().term()) {
            require(
                    message.index() <= storage.lastIndex(),
                    "I7 acknowledged entries are not durable",
                    message.from(),
                    message.index());
        }
    }

    private void onVote(long node, long term, long vote) {
        Long before = votes.putIfAbsent(new Position(term, node), vote);
        require(before == null || before == vote, "I6 two votes in one term", node, term, vote);
    }

    /**
     * Checks that all nodes apply the same entry at each index (invariant I5). Returns the hash of
     * the log up to this entry.
     */
    long onApply(Entry entry, long hashBefore) {
        Entry before = applied.putIfAbsent(entry.index(), entry);
        require(
                before == null || before.equals(entry),
                "I5 different entries applied at one index",
                entry);
        long hash = 31 * hashBefore + entry.hashCode();
        Long known = hashes.putIfAbsent(entry.index(), hash);
        require(known == null || known == hash, "I5 applied prefixes differ", entry.index());
        return hash;
    }

    /** Checks that a snapshot matches an applied prefix of the log (invariant I5). */
    void onSnapshot(Snapshot snapshot, long hash) {
        Long known = hashes.get(snapshot.index());
        require(known != null && known == hash, "I5 a snapshot is no applied prefix", snapshot);
        Map.Entry<Long, ConfState> configuration = configurations.floorEntry(snapshot.index());
        require(
                configuration == null || configuration.getValue().equals(snapshot.confState()),
                "I5 a snapshot holds another membership",
                snapshot);
    }

    /**
     * Checks the configuration after the change at {@code index}: it is the same on all nodes
     * (invariant I5), and its quorums intersect those of the previous configuration (I9). The
     * changes up to the first recorded configuration are skipped, because nodes that join later
     * replay them from a different starting configuration.
     */
    void onConfiguration(long index, ConfState confState) {
        if (!configurations.isEmpty() && index <= configurations.firstKey()) {
            return;
        }
        ConfState known = configurations.putIfAbsent(index, confState);
        require(
                known == null || known.equals(confState),
                "I5 different memberships after one change",
                index,
                confState);
        Map.Entry<Long, ConfState> before = configurations.lowerEntry(index);
        if (known == null && before != null) {
            require(
                    everyQuorumMeets(before.getValue(), confState),
                    "I9 two memberships in a row can decide without each other",
                    before,
                    confState);
        }
    }

    /**
     * Checks by brute force that every quorum of {@code one} intersects every quorum of {@code
     * other}.
     */
    private static boolean everyQuorumMeets(ConfState one, ConfState other) {
        Set<Long> all = new TreeSet<>(one.voters());
        all.addAll(one.votersOutgoing());
        all.addAll(other.voters());
        all.addAll(other.votersOutgoing());
        List<Long> ids = List.copyOf(all);
        for (int chosen = 0; chosen < 1 << ids.size(); chosen++) {
            if (isQuorum(one, ids, chosen) && isQuorum(other, ids, ~chosen)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isQuorum(ConfState confState, List<Long> ids, int chosen) {
        return isMajority(confState.voters(), ids, chosen)
                && (confState.votersOutgoing().isEmpty()
                        || isMajority(confState.votersOutgoing(), ids, chosen));
    }

    private static boolean isMajority(List<Long> voters, List<Long> ids, int chosen) {
        int count = 0;
        for (long voter : voters) {
            count += chosen >>> ids.indexOf(voter) & 1;
        }
        return 2 * count > voters.size();
    }

    /**
     * Checks that a read includes every entry that any node had applied when the read was requested
     * (invariant I8).
     */
    void onRead(long index, long appliedAtRequest) {
        require(index >= appliedAtRequest, "I8 stale read", index, appliedAtRequest);
    }

    /** Returns the highest index that any node has ever applied. */
    long lastApplied() {
        return applied.isEmpty() ? 0 : applied.lastKey();
    }

    int leaderships() {
        return leaderOfTerm.size();
    }
}
