package org.pdtoolkit.placement.election;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;

/**
 * The rule that chooses the next leader in every planned change: the highest priority among the
 * members that are ready (ADR 0030).
 *
 * <p>Thread-safe. Meaningful only on the Raft leader.
 */
public final class Successors {
    /** Why a member is not ready to lead, from the most serious reason to the least. */
    public enum Obstacle {
        LEARNER("is a learner"),
        SILENT("is not responding"),
        UNFIT("cannot reach a quorum of voters, or has a stuck thread"),
        BEHIND("is still catching up with the leader's log"),
        NO_REGIONS("has not received the leader's regions yet"),
        NONE("");

        private final String text;

        Obstacle(String text) {
            this.text = text;
        }

        /** Returns the words that follow the member's name. */
        public String text() {
            return text;
        }

        /** Returns whether a member with this obstacle could still win an election. */
        public boolean isElectable() {
            return this == BEHIND || this == NO_REGIONS || this == NONE;
        }
    }

    private final Consensus consensus;
    private volatile Map<Long, Integer> priorities = Map.of();
    private volatile boolean bootstrapped;

    public Successors(Consensus consensus) {
        this.consensus = consensus;
    }

    void setPriorities(Map<Long, Integer> byMember) {
        priorities = Map.copyOf(byMember);
    }

    /** Makes the regions count. Before the bootstrap, there are none. */
    public void onBootstrapped() {
        bootstrapped = true;
    }

    public int priorityOf(long memberId) {
        return priorities.getOrDefault(memberId, 0);
    }

    public Obstacle obstacleOf(Member member) {
        long id = member.id();
        if (member.learner()) {
            return Obstacle.LEARNER;
        }
        if (!consensus.reachesQuorum(id)) {
            return Obstacle.UNFIT;
        }
        if (member.name().isEmpty() || !consensus.recentlyActive(id)) {
            return Obstacle.SILENT;
        }
        if (!consensus.isCaughtUp(id)) {
            return Obstacle.BEHIND;
        }
        return bootstrapped && !consensus.holdsRegions(id) ? Obstacle.NO_REGIONS : Obstacle.NONE;
    }

    /**
     * Returns the other members that could win an election, best first. Those that are not ready
     * come last, for a leader that cannot wait. Equal priorities take turns in id order.
     */
    public List<Member> ranking() {
        record Rated(Member member, Obstacle obstacle, int priority) {}
        long self = consensus.memberId();
        return consensus.members().stream()
                .filter(member -> member.id() != self)
                .map(member -> new Rated(member, obstacleOf(member), priorityOf(member.id())))
                .filter(rated -> rated.obstacle().isElectable())
                .sorted(
                        Comparator.comparing(Rated::obstacle)
                                .thenComparingInt(Rated::priority)
                                .reversed()
                                .thenComparing(
                                        rated -> rated.member().id() - self, Long::compareUnsigned))
                .map(Rated::member)
                .toList();
    }
}
