package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks healthy members and pending membership changes, so that no request or fault causes a
 * permanent loss of quorum.
 */
final class QuorumGuard {
    enum Kind {
        ADD_VOTER,
        ADD_LEARNER,
        PROMOTE,
        REMOVE,
        MOVE
    }

    /**
     * A requested membership change.
     *
     * @param id the target member; 0 for an addition
     */
    record Step(Kind kind, long id) {}

    private final MemberHistory history;
    private final List<Node> nodes;

    /** The membership change whose outcome is unknown. It is retried until the outcome is known. */
    private Step pending;

    /**
     * The peer URLs of voters that may still be added, because the outcome of their add request is
     * unknown.
     */
    private final List<String> floating = new ArrayList<>();

    /**
     * Whether the learner being removed may still become a voter, because an earlier promotion
     * request is in flight.
     */
    private boolean lateVoter;

    QuorumGuard(MemberHistory history, List<Node> nodes) {
        this.history = history;
        this.nodes = nodes;
    }

    private boolean anyUnaware() {
        return history.unaware().stream().anyMatch(id -> isSound(nodeOf(id), null));
    }

    Step pending() {
        return pending;
    }

    void pending(Step step) {
        lateVoter &= step != null;
        pending = step;
    }

    /**
     * Gives up on the pending promotion and removes the learner instead. The promotion may still be
     * applied first.
     */
    void removeInstead() {
        lateVoter = true;
        pending = new Step(Kind.REMOVE, pending.id());
    }

    List<String> floating() {
        return floating;
    }

    Node nodeOf(long id) {
        for (Node node : nodes) {
            if (node.memberId() == id) {
                return node;
            }
        }
        return null;
    }

    boolean mayDo(Step step) {
        return survives(step, null);
    }

    boolean mayLose(Node node) {
        return survives(null, node);
    }

    private boolean survives(Step next, Node spoilt) {
        MemberHistory.Version latest = history.latest();
        if (latest == null) {
            return false;
        }
        Set<Long> now = latest.voters();
        boolean fewer = removes(next, now) || spoilt != null;
        if (fewer && anyUnaware()) {
            return false;
        }
        boolean survives = isViable(after(now, next), next, spoilt);
        return survives
                && (pending == null || isViable(after(after(now, pending), next), next, spoilt));
    }

    private boolean removes(Step step, Set<Long> voters) {
        return step != null && step.kind() == Kind.REMOVE && voters.contains(step.id());
    }

    private static Set<Long> after(Set<Long> voters, Step step) {
        Set<Long> result = new TreeSet<>(voters);
        if (step != null && step.kind() == Kind.PROMOTE) {
            result.add(step.id());
        } else if (step != null && step.kind() == Kind.REMOVE) {
            result.remove(step.id());
        }
        return result;
    }

    private boolean isViable(Set<Long> voters, Step next, Node spoilt) {
        long sound = voters.stream().filter(id -> isSound(nodeOf(id), spoilt)).count();
        boolean adds = next != null && next.kind() == Kind.ADD_VOTER;
        int most = voters.size() + floating.size() + (adds ? 1 : 0) + (lateVoter ? 1 : 0);
        return sound > most / 2;
    }

    private static boolean isSound(Node node, Node spoilt) {
        return node != null && node != spoilt && !node.isDamaged() && !node.hasEnded();
    }
}
