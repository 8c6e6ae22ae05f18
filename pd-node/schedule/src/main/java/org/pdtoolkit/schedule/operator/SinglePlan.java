package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.store.Store;

/**
 * Builds steps that change one peer at a time. Used for stores without joint consensus and for
 * operators with a single change. Peer replacements are planned before all other changes, in order
 * of score, because they preserve the number of voters.
 */
final class SinglePlan {
    /**
     * A group of operator steps that adds at most one peer, promotes at most one and removes at
     * most one. Every part is optional.
     *
     * @param leaderFirst the leader's store while the peer is added; 0 keeps the current leader
     * @param leaderThen the leader's store while the peer is removed; 0 keeps the current leader
     */
    private record Round(long leaderFirst, Peer add, Peer promote, long leaderThen, Peer remove) {}

    private final OperatorDraft draft;

    SinglePlan(OperatorDraft draft) {
        this.draft = draft;
    }

    void build() {
        while (!draft.toAdd.isEmpty() || !draft.toRemove.isEmpty() || !draft.toPromote.isEmpty()) {
            Round round = best(rounds());
            if (round == null) {
                throw new OperatorRefused(
                        "fail to build operator: plan is empty, maybe no valid leader");
            }
            run(round);
        }
        switchWitnesses();
        draft.chooseLeader();
        lead(draft.wantedLeader);
        if (draft.steps.isEmpty()) {
            throw new OperatorRefused("no operator step is built");
        }
    }

    private void run(Round round) {
        lead(round.leaderFirst);
        if (round.add != null) {
            draft.add(round.add);
        }
        if (round.promote != null) {
            draft.steps.add(new PromoteLearner(round.promote));
            draft.current.put(round.promote.storeId(), round.promote);
            draft.toPromote.remove(round.promote.storeId());
        }
        lead(round.leaderThen);
        if (round.remove != null) {
            draft.remove(round.remove);
        }
    }

    private void lead(long storeId) {
        if (storeId != 0 && storeId != draft.currentLeader) {
            draft.transferLeader(storeId);
        }
    }

    private void switchWitnesses() {
        for (Peer peer : draft.toFull.values()) {
            draft.steps.add(new SwitchWitnesses(List.of(peer), draft.originLeader, false));
            draft.kinds.add(OperatorKind.REGION);
        }
        for (Peer peer : draft.toPromoteFull.values()) {
            draft.steps.add(new PromoteLearner(peer));
            draft.current.put(peer.storeId(), peer);
        }
        for (Peer peer : draft.toWitness.values()) {
            draft.steps.add(new SwitchWitnesses(List.of(peer), draft.originLeader, false));
            draft.kinds.add(OperatorKind.REGION);
        }
    }

    /**
     * Returns the candidates for the next group of operator steps. Tries peer replacements,
     * promotions, removals and additions in that order, and returns the candidates of the first
     * kind that has any.
     */
    private List<Round> rounds() {
        List<Round> rounds = replacements();
        if (!rounds.isEmpty()) {
            return rounds;
        }
        if (!draft.toPromote.isEmpty()) {
            return List.of(new Round(0, null, draft.toPromote.firstEntry().getValue(), 0, null));
        }
        for (Peer remove : draft.toRemove.values()) {
            for (Peer leader : draft.current.values()) {
                if (leader.storeId() != remove.storeId() && mayLead(leader)) {
                    rounds.add(new Round(0, null, null, leader.storeId(), remove));
                }
            }
        }
        if (!rounds.isEmpty()) {
            return rounds;
        }
        for (Peer add : draft.toAdd.values()) {
            for (Peer leader : draft.current.values()) {
                if (mayLead(leader)) {
                    rounds.add(new Round(leader.storeId(), add, null, 0, null));
                }
            }
        }
        return rounds;
    }

    /**
     * Returns the candidate groups of steps that replace a peer. Either the new peer has the same
     * role as the old one, or a learner replaces a voter while another learner is promoted.
     */
    private List<Round> replacements() {
        List<Round> rounds = new ArrayList<>();
        // Skip stores that still hold a peer: a voter that becomes a learner must be removed before
        // it is added again.
        List<Peer> adds =
                draft.toAdd.values().stream()
                        .filter(add -> !draft.current.containsKey(add.storeId()))
                        .toList();
        for (Peer add : adds) {
            for (Peer remove : draft.toRemove.values()) {
                if (add.isLearner() == remove.isLearner()) {
                    withLeaders(add, null, remove, rounds);
                }
            }
        }
        for (Peer promote : draft.toPromote.values()) {
            for (Peer add : adds) {
                for (Peer remove : draft.toRemove.values()) {
                    if (add.isLearner() && !remove.isLearner()) {
                        withLeaders(add, promote, remove, rounds);
                    }
                }
            }
        }
        return rounds;
    }

    private void withLeaders(Peer add, Peer promote, Peer remove, List<Round> rounds) {
        List<Peer> then = new ArrayList<>(draft.current.values());
        if (promote != null) {
            then.add(promote);
        }
        then.add(add);
        for (Peer first : draft.current.values()) {
            if (!mayLead(first)) {
                continue;
            }
            for (Peer leader : then) {
                if (leader.storeId() != remove.storeId() && mayLead(leader)) {
                    rounds.add(new Round(first.storeId(), add, promote, leader.storeId(), remove));
                }
            }
        }
    }

    private boolean mayLead(Peer peer) {
        return draft.mayLead(peer, false);
    }

    /**
     * Returns the candidate with the highest {@link #scores}, the first one on a tie, or null if
     * the list is empty.
     */
    private Round best(List<Round> rounds) {
        Round best = null;
        int[] most = null;
        for (Round round : rounds) {
            int[] merits = scores(round);
            if (most == null || Arrays.compare(merits, most) > 0) {
                best = round;
                most = merits;
            }
        }
        return best;
    }

    /**
     * Returns the scores of a candidate group of steps, most important first. Scores are compared
     * lexicographically, and higher is better.
     */
    private int[] scores(Round round) {
        return new int[] {
            // Prefer steps that keep the replicas isolated from each other while the operator runs.
            labelMatch(round),
            // Avoid sending snapshots from a store that is being removed.
            round.add == null || draft.up(round.leaderFirst) ? 1 : 0,
            // Avoid transferring the leader to a newly added peer, which may reject the transfer
            // (tikv#3819).
            -draft.addedAfter(round.leaderFirst) - addedBefore(round),
            bringsLeader(round) ? 1 : 0,
            endsOnLeader(round) ? 1 : 0,
            -transfers(round)
        };
    }

    private int labelMatch(Round round) {
        if (round.add == null || round.remove == null) {
            return 0;
        }
        int near = commonLabels(round.add, round.remove);
        return round.promote == null
                ? near
                : Math.min(near, commonLabels(round.promote, round.add));
    }

    private int commonLabels(Peer one, Peer other) {
        Store first = draft.cluster.stores().get(one.storeId());
        Store second = draft.cluster.stores().get(other.storeId());
        if (first == null || second == null) {
            return 0;
        }
        int common = 0;
        for (String label : draft.cluster.settings().strings(Setting.LOCATION_LABELS)) {
            if (!first.info().label(label).equals(second.info().label(label))) {
                break;
            }
            common++;
        }
        return common;
    }

    private int addedBefore(Round round) {
        return round.add != null && round.add.storeId() == round.leaderThen
                ? draft.steps.size() + 1
                : draft.addedAfter(round.leaderThen);
    }

    private boolean bringsLeader(Round round) {
        return isWanted(round.add) || isWanted(round.promote);
    }

    private boolean isWanted(Peer peer) {
        return draft.wantedLeader != 0
                && peer != null
                && peer.role() == PeerRole.VOTER
                && peer.storeId() == draft.wantedLeader;
    }

    private boolean endsOnLeader(Round round) {
        long last = round.leaderThen == 0 ? round.leaderFirst : round.leaderThen;
        return draft.wantedLeader == 0 || last == draft.wantedLeader;
    }

    private int transfers(Round round) {
        long first = round.leaderFirst == 0 ? draft.currentLeader : round.leaderFirst;
        boolean second = round.leaderThen != 0 && round.leaderThen != first;
        return (first == draft.currentLeader ? 0 : 2) + (second ? 1 : 0);
    }
}
