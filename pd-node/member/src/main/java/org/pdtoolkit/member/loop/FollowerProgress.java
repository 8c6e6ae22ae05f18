package org.pdtoolkit.member.loop;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;
import org.pdtoolkit.raft.Status;

/** The leader's view of its followers. Not thread-safe; use only on the consensus thread. */
final class FollowerProgress {
    /** Percentage of the leader's log that a learner must have to be promoted, as in etcd. */
    private static final int READY_PERCENT = 90;

    private final NodeContext context;
    private final RaftNode raft;
    private final GroupState state;
    private final CatchUps catchUps = new CatchUps();
    private final Map<Long, Long> lastActive = new HashMap<>();

    /** When each peer last reported that it must not get the leadership. */
    private final Map<Long, Long> lastUnfit = new HashMap<>();

    /**
     * The commit index of one to two election timeouts ago, which a follower needs to count as
     * caught up. Under load, a distant follower never has the very latest entry.
     */
    private long requiredIndex;

    private long markedIndex;
    private long markedNanos;
    private long markedTerm;

    FollowerProgress(NodeContext context, RaftNode raft, GroupState state) {
        this.context = context;
        this.raft = raft;
        this.state = state;
    }

    void checkCaughtUp(long learner, CompletableFuture<Void> answer) {
        long match = -1;
        long own = 0;
        for (Status.PeerProgress peer : raft.status().progress()) {
            match = peer.id() == learner ? peer.match() : match;
            own = peer.id() == raft.id() ? peer.match() : own;
        }
        if (raft.role() != Role.LEADER) {
            answer.completeExceptionally(new KvException(KvError.NOT_LEADER));
        } else if (match < 0) {
            answer.completeExceptionally(new KvException(KvError.MEMBER_NOT_FOUND));
        } else if (match * 100 < own * READY_PERCENT) {
            answer.completeExceptionally(new KvException(KvError.LEARNER_NOT_READY));
        } else {
            answer.complete(null);
        }
    }

    /**
     * Publishes the peers that were active within the last election timeout. Keeps its own
     * timestamps, because the Raft core resets its recentActive flags at every quorum check.
     *
     * @param compacted the index of the last compacted entry
     */
    void publishActivity(long compacted) {
        long now = context.now();
        long timeout = context.options().electionTimeoutMillis() * 1_000_000L;
        if (markedTerm != raft.term() || now - markedNanos > timeout) {
            requiredIndex = markedTerm == raft.term() ? markedIndex : raft.committed();
            markedIndex = raft.committed();
            markedNanos = now;
            markedTerm = raft.term();
        }
        Set<Long> caughtUp = new HashSet<>();
        List<Status.PeerProgress> peers = raft.status().progress();
        state.catchUpIndex(catchUps.update(peers, compacted, requiredIndex, now));
        for (Status.PeerProgress peer : peers) {
            if (peer.match() >= requiredIndex) {
                caughtUp.add(peer.id());
            }
            if (peer.recentActive()) {
                lastActive.put(peer.id(), now);
            }
            if (state.isPeerCutOff(peer.id())) {
                lastUnfit.put(peer.id(), now);
            }
        }
        lastUnfit.values().removeIf(seen -> now - seen > context.options().diskFenceNanos());
        lastActive.values().removeIf(seen -> now - seen > timeout);
        state.caughtUpPeers(Set.copyOf(caughtUp));
        state.activePeers(Set.copyOf(lastActive.keySet()));
    }

    /**
     * Returns the preferred successor among the other voters that can win an election, or without a
     * preference the one with the longest log. Returns null if there is none.
     */
    Status.PeerProgress heir() {
        return heirExcept(Set.of());
    }

    /**
     * Like {@link #heir}, but skips the voters that were slow until recently. After an entry that
     * takes long on every member, a follower may finish a moment before the leader.
     */
    Status.PeerProgress steadyHeir() {
        return heirExcept(lastUnfit.keySet());
    }

    private Status.PeerProgress heirExcept(Set<Long> skipped) {
        List<Status.PeerProgress> able =
                raft.status().progress().stream()
                        .filter(peer -> !peer.learner() && peer.id() != raft.id())
                        .filter(peer -> !skipped.contains(peer.id()))
                        .filter(peer -> !state.isPeerCutOff(peer.id()))
                        .toList();
        for (Member preferred : state.successors()) {
            for (Status.PeerProgress peer : able) {
                if (peer.id() == preferred.id()) {
                    return peer;
                }
            }
        }
        Status.PeerProgress heir = null;
        for (Status.PeerProgress peer : able) {
            if (peer.recentActive() && (heir == null || peer.match() > heir.match())) {
                heir = peer;
            }
        }
        return heir;
    }
}
