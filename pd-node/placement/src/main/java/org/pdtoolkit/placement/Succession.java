package org.pdtoolkit.placement;

import java.util.List;

/**
 * What the Raft leader knows about the members that could follow it.
 *
 * @param candidates the other members, best first
 * @param nextCheckMillis time until the priorities are checked again
 */
public record Succession(int ownPriority, List<Candidate> candidates, long nextCheckMillis) {
    public Succession {
        candidates = List.copyOf(candidates);
    }

    /**
     * One of the other members.
     *
     * @param obstacle why it is not ready, as words that follow its name; empty if it is ready
     * @param failures how often in a row it has failed as leader
     * @param heldBackMillis for how long those failures keep its priority from taking effect
     */
    public record Candidate(
            String name, int priority, String obstacle, int failures, long heldBackMillis) {}
}
