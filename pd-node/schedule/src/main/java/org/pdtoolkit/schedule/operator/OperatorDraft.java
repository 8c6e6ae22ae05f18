package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.option.Feature;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * The state of an operator under construction: the remaining changes and the steps built so far.
 * {@link JointPlan} or {@link SinglePlan} decides the order of the steps.
 */
final class OperatorDraft {
    /** Lower bound for leader weights. */
    private static final double LEAST_WEIGHT = 1e-6;

    final Cluster cluster;
    private final Region region;

    /** The region's placement rules. If empty, any store may hold the leader. */
    private final List<Rule> rules;

    private final LayoutJudge judge;

    final TreeMap<Long, Peer> origin = new TreeMap<>(Long::compareUnsigned);
    final long originLeader;

    /** The region's peers after the steps built so far, by store id. */
    final TreeMap<Long, Peer> current = new TreeMap<>(Long::compareUnsigned);

    long currentLeader;

    final TreeMap<Long, Peer> target = new TreeMap<>(Long::compareUnsigned);
    final TreeMap<Long, Peer> toAdd = new TreeMap<>(Long::compareUnsigned);
    final TreeMap<Long, Peer> toRemove = new TreeMap<>(Long::compareUnsigned);
    final TreeMap<Long, Peer> toPromote = new TreeMap<>(Long::compareUnsigned);
    final TreeMap<Long, Peer> toDemote = new TreeMap<>(Long::compareUnsigned);
    final TreeMap<Long, Peer> toWitness = new TreeMap<>(Long::compareUnsigned);
    final TreeMap<Long, Peer> toFull = new TreeMap<>(Long::compareUnsigned);

    /** Former witnesses that are promoted back to voters once they have the data. */
    final TreeMap<Long, Peer> toPromoteFull = new TreeMap<>(Long::compareUnsigned);

    final List<Step> steps = new ArrayList<>();
    final Set<OperatorKind> kinds = EnumSet.noneOf(OperatorKind.class);

    /**
     * For each store that gets a new peer, the number of operator steps up to and including the one
     * that adds the peer.
     */
    private final Map<Long, Integer> addedAfter = new HashMap<>();

    Map<Long, Rule.Role> roles = Map.of();
    List<Long> leaders = List.of();
    long wantedLeader;
    boolean forcedLeader;
    boolean lightAdds;
    boolean lightRemovals;
    boolean joint;

    OperatorDraft(Cluster cluster, Region region, List<Rule> rules) {
        this.cluster = cluster;
        this.region = region;
        this.rules = rules;
        judge = Replicas.judge(cluster, region, rules);
        for (Peer peer : region.peers()) {
            origin.put(peer.storeId(), peer);
        }
        originLeader = region.leader().storeId();
        current.putAll(origin);
        currentLeader = originLeader;
        joint =
                cluster.settings().enabled(Setting.ENABLE_JOINT_CONSENSUS)
                        && Feature.JOINT_CONSENSUS.supported(cluster.settings());
    }

    /**
     * Computes the changes needed to reach the wanted peers, and returns a short summary of them
     * ({@link Operator#brief}).
     */
    String compare(Map<Long, Peer> wanted) {
        if (wanted.values().stream().allMatch(Peer::isLearner)) {
            throw new OperatorRefused("cannot create operator: target peers have no voter");
        }
        target.putAll(wanted);
        for (Peer old : origin.values()) {
            Peer wish = wanted.get(old.storeId());
            if (wish == null) {
                toRemove.put(old.storeId(), old);
            } else {
                compare(old, new Peer(old.id(), old.storeId(), wish.role(), wish.witness()));
            }
        }
        for (Peer wish : wanted.values()) {
            if (!origin.containsKey(wish.storeId())) {
                toAdd.put(wish.storeId(), wish.id() == 0 ? withFreshId(wish) : wish);
            }
        }
        Peer leader = target.get(wantedLeader);
        if (leader == null || leader.isLearner()) {
            wantedLeader = 0;
        } else if (!mayLead(leader, forcedLeader)) {
            throw new OperatorRefused("cannot create operator: target leader is not allowed");
        }
        joint = joint && !simple();
        return OperatorBrief.of(this);
    }

    private void compare(Peer old, Peer wish) {
        long storeId = old.storeId();
        Peer next = wish;
        if (old.witness() && !wish.witness()) {
            if (!wish.isLearner()) {
                // A witness has no data, so it must be a learner until it has caught up as a full
                // peer. It is promoted back to voter afterwards.
                next = new Peer(wish.id(), storeId, PeerRole.LEARNER, true);
                toPromoteFull.put(storeId, wish);
            }
            toFull.put(storeId, wish);
        } else if (!old.witness() && wish.witness()) {
            toWitness.put(storeId, wish);
        }
        target.put(storeId, next);
        if (old.isLearner() && !next.isLearner()) {
            toPromote.put(storeId, next);
        } else if (!old.isLearner() && next.isLearner()) {
            if (joint) {
                toDemote.put(storeId, next);
            } else {
                // Without joint consensus, demote the voter by removing it and adding a learner.
                // The learner needs a new id, because stores reject the id of a removed peer.
                toRemove.put(storeId, old);
                replaceId(storeId, withFreshId(next));
            }
        }
    }

    private void replaceId(long storeId, Peer peer) {
        target.put(storeId, peer);
        toAdd.put(storeId, peer);
        toFull.computeIfPresent(storeId, (id, p) -> new Peer(peer.id(), id, p.role(), false));
        toPromoteFull.computeIfPresent(
                storeId, (id, p) -> new Peer(peer.id(), id, p.role(), false));
    }

    private Peer withFreshId(Peer peer) {
        long id = cluster.nextPeerId();
        if (id == PeerIds.NONE) {
            throw new OperatorRefused("no peer id is available at the moment; retry", true);
        }
        return new Peer(id, peer.storeId(), peer.role(), peer.witness());
    }

    /**
     * Returns whether the operator is a single change that needs no joint consensus. Going from two
     * voters to one does need it: otherwise the remaining voter could wait forever for the vote of
     * the removed one (pd#4411).
     */
    private boolean simple() {
        int changes =
                toAdd.size()
                        + toRemove.size()
                        + toPromote.size()
                        + toWitness.size()
                        + toFull.size()
                        + toPromoteFull.size();
        return changes <= 1 && toDemote.isEmpty() && (toRemove.size() != 1 || target.size() != 1);
    }

    /**
     * Returns whether the peer may become the leader.
     *
     * @param forced skips the store filters and placement rules; the store only has to exist
     */
    boolean mayLead(Peer peer, boolean forced) {
        if (!peer.canLead()) {
            return false;
        }
        if (peer.storeId() == currentLeader) {
            return true;
        }
        Store store = cluster.stores().get(peer.storeId());
        return store != null && (forced || takesLeaders(store));
    }

    private boolean takesLeaders(Store store) {
        Reason against =
                StoreFilter.check(cluster, store, StoreFilter.Role.LEADER_TARGET, Priority.MEDIUM);
        return against == null
                && (rules.isEmpty()
                        || rules.stream().anyMatch(r -> r.role().mayLead() && r.allows(store)));
    }

    /** Chooses the final leader if none was requested or the requested peer is not eligible. */
    void chooseLeader() {
        if (wantedLeader != 0) {
            return;
        }
        for (Peer peer : target.values()) {
            if (mayLead(peer, forcedLeader)
                    && roles.get(peer.storeId()) != Rule.Role.FOLLOWER
                    && (wantedLeader == 0 || better(peer.storeId(), wantedLeader))) {
                wantedLeader = peer.storeId();
            }
        }
    }

    private boolean better(long next, long best) {
        double[] one = leaderScores(next);
        double[] other = leaderScores(best);
        for (int i = 0; i < one.length; i++) {
            if (one[i] != other[i]) {
                return one[i] > other[i];
            }
        }
        return false;
    }

    /** Returns the store's scores as a leader candidate, which are compared lexicographically. */
    private double[] leaderScores(long storeId) {
        Store store = cluster.stores().get(storeId);
        double weight = store == null ? 1 : Math.max(store.leaderWeight(), LEAST_WEIGHT);
        StoreRegions regions = cluster.regions().onStore(storeId);
        boolean placed = judge.placesLeader();
        int misplaced = placed ? judge.judge(target.values(), storeId).violations().leader() : 0;
        int misplacedBefore = placed ? judge.judge(region).violations().leader() : 0;
        return new double[] {
            roles.get(storeId) == Rule.Role.LEADER ? 1 : 0,
            forcedLeader && !runs(storeId) ? 0 : 1,
            -Math.max(misplaced, misplacedBefore),
            up(storeId) ? 1 : 0,
            storeId == currentLeader ? 1 : 0,
            -misplaced,
            toPromote.containsKey(storeId) ? 0 : 1,
            -addedAfter(storeId),
            -regions.count(StoreRegions.Part.LEADER) / weight,
            -regions.sizeMib(StoreRegions.Part.LEADER) / weight
        };
    }

    /** Returns whether the store is connected, and is not about to be stopped. */
    private boolean runs(long storeId) {
        return cluster.assess(storeId).connected()
                && !cluster.assess(storeId).is(State.MAINTENANCE);
    }

    boolean up(long storeId) {
        Store store = cluster.stores().get(storeId);
        return store != null && store.up();
    }

    /**
     * Returns the number of operator steps up to and including the one that adds the store's peer,
     * or 0 if the region already had that peer.
     */
    int addedAfter(long storeId) {
        return addedAfter.getOrDefault(storeId, 0);
    }

    /** Judges the final peers, with each store on which the steps can leave the leader. */
    LayoutChange layoutChange(Collection<Peer> peers) {
        List<Long> last = new ArrayList<>(leaders);
        if (!last.contains(currentLeader)) {
            last.add(currentLeader);
        }
        return rules.isEmpty()
                ? LayoutChange.NONE
                : LayoutChange.of(cluster, region, judge, peers, last);
    }

    void transferLeader(long storeId) {
        steps.add(new TransferLeader(currentLeader, storeId, leaders));
        kinds.add(OperatorKind.LEADER);
        currentLeader = storeId;
    }

    /** Adds the peer as a learner, followed by a promotion if it is to be a voter. */
    void add(Peer peer) {
        steps.add(new AddLearner(peer, originLeader, lightAdds));
        if (!peer.isLearner()) {
            steps.add(new PromoteLearner(peer));
        }
        kinds.add(OperatorKind.REGION);
        current.put(peer.storeId(), peer);
        addedAfter.put(peer.storeId(), steps.size());
        toAdd.remove(peer.storeId());
    }

    void remove(Peer peer) {
        steps.add(RemovePeer.of(cluster, region, peer, lightRemovals));
        kinds.add(OperatorKind.REGION);
        current.remove(peer.storeId());
        toRemove.remove(peer.storeId());
    }
}
