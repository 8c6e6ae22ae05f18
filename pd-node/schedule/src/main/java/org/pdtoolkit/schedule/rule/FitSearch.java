package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongToIntFunction;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Searches for the best assignment of a region's peers to its placement rules.
 *
 * <p>Rules are served in order: each rule gets the best peers that earlier rules have left. Among
 * equally good choices, the one that is better for a later rule wins, and then the first one found.
 * Peers are tried in a fixed order, healthy ones first, so that the result is stable across
 * heartbeats.
 *
 * <p>The results match PD's {@code placement.fitRegion}, which tries all subsets. Unlike PD, this
 * class picks peers greedily for a rule with more than {@link #COMBINATIONS_MAX} combinations, so a
 * region with dozens of extra peers is still cheap.
 */
final class FitSearch {
    /**
     * The maximum number of peer combinations that are tried for one rule before falling back to a
     * greedy choice. Large enough to search a region with 12 peers exhaustively.
     */
    private static final int COMBINATIONS_MAX = 1_000;

    /**
     * The maximum number of peer combinations that are tried across all rules. When it is reached,
     * the best fit so far is used.
     */
    private static final int TRIES_MAX = 50_000;

    /**
     * The maximum number of elementary steps in one search. {@link #TRIES_MAX} alone does not bound
     * the time, because trying one combination can visit many rules, peer pairs and location
     * labels.
     */
    private static final long STEPS_MAX = 1_000_000;

    /**
     * The maximum number of peers in the search, because a set of peers is a bit mask in one {@code
     * long}. Further peers count as orphans.
     */
    private static final int PEERS_MAX = 62;

    private final StoreTable table;
    private final List<Rule> rules;
    private final List<Peer> peers;

    /** The store of each peer in the search; null if the store is unknown. */
    private final Store[] stores;

    private final LongToIntFunction witnesses;
    private final boolean located;

    /**
     * For each placement rule, a bit mask of the peers whose stores match the rule's constraints.
     */
    private final long[] allowed;

    /**
     * For each placement rule, a bit mask of the peers whose current role differs from the rule's
     * role.
     */
    private final long[] otherRole;

    /**
     * For each rule, the cached isolation score of each pair of peers; null or NaN until computed.
     */
    private final double[][] apart;

    private final Choice[] best;
    private long free;
    private int tries;
    private long steps;
    private boolean done;

    /** A candidate set of peers for one rule, with its scores. */
    private record Choice(long picked, int otherRole, double isolation, int witnesses) {
        int compareTo(Choice other) {
            int order = Integer.compare(Long.bitCount(picked), Long.bitCount(other.picked));
            order = order != 0 ? order : Integer.compare(other.otherRole, otherRole);
            order = order != 0 ? order : Double.compare(isolation, other.isolation);
            return order != 0 ? order : Integer.compare(other.witnesses, witnesses);
        }
    }

    /**
     * Prepares a search.
     *
     * @param witnesses returns the number of witnesses on a store; null if witnesses are disabled
     */
    FitSearch(StoreTable table, List<Rule> rules, Region region, LongToIntFunction witnesses) {
        this.table = table;
        this.rules = rules;
        this.witnesses = witnesses;
        peers = new ArrayList<>(region.peers());
        peers.sort(
                Comparator.comparingInt((Peer peer) -> healthRank(region, peer))
                        .thenComparing(Peer::id, Long::compareUnsigned));
        stores = new Store[Math.min(peers.size(), PEERS_MAX)];
        for (int i = 0; i < stores.length; i++) {
            stores[i] = table.get(peers.get(i).storeId());
        }
        allowed = new long[rules.size()];
        otherRole = new long[rules.size()];
        apart = new double[rules.size()][];
        best = new Choice[rules.size()];
        boolean anyLabels = false;
        for (int rule = 0; rule < rules.size(); rule++) {
            anyLabels |= !rules.get(rule).locationLabels().isEmpty();
            matchPeers(rule, region);
        }
        located = anyLabels;
    }

    private static int healthRank(Region region, Peer peer) {
        if (region.down(peer.id()) != null) {
            return 2;
        }
        return region.isPending(peer.id()) ? 1 : 0;
    }

    private void matchPeers(int index, Region region) {
        Rule rule = rules.get(index);
        for (int i = 0; i < stores.length; i++) {
            Peer peer = peers.get(i);
            boolean leads = region.leader() != null && region.leader().id() == peer.id();
            if (rule.allows(stores[i]) && !(leads && rule.witness() && witnesses != null)) {
                allowed[index] |= 1L << i;
            }
            boolean sameKind = peer.witness() == (rule.witness() && witnesses != null);
            if (!sameKind || !fits(rule.role(), peer, leads)) {
                otherRole[index] |= 1L << i;
            }
        }
    }

    private static boolean fits(Rule.Role role, Peer peer, boolean leads) {
        return switch (role) {
            case VOTER -> !peer.isLearner();
            case LEADER -> leads;
            case FOLLOWER -> !peer.isLearner() && !leads;
            case LEARNER -> peer.isLearner();
        };
    }

    /**
     * Returns the number of elementary steps that {@link #best} has taken, as a measure of its
     * cost.
     */
    long steps() {
        return steps;
    }

    /** Restricts the search to a matching, whose unused peers only fill the remaining gaps. */
    FitSearch within(LayoutJudge.Verdict verdict) {
        for (int rule = 0; rule < rules.size(); rule++) {
            List<Peer> served = verdict.served().get(rule);
            boolean gaps = served.size() < rules.get(rule).count();
            for (int i = 0; i < stores.length; i++) {
                Peer peer = peers.get(i);
                if (served.contains(peer)) {
                    allowed[rule] |= 1L << i;
                } else if (!gaps || !verdict.unused().contains(peer)) {
                    allowed[rule] &= ~(1L << i);
                }
            }
        }
        return this;
    }

    RegionFit best() {
        free = (1L << stores.length) - 1;
        assign(0);
        List<RegionFit.RuleFit> fits = new ArrayList<>(rules.size());
        long taken = 0;
        for (int rule = 0; rule < rules.size(); rule++) {
            fits.add(fit(rule));
            taken |= best[rule].picked;
        }
        List<Peer> orphans = new ArrayList<>(0);
        int known = 0;
        for (int i = 0; i < peers.size(); i++) {
            known += table.get(peers.get(i).storeId()) != null ? 1 : 0;
            if (i >= PEERS_MAX || (taken >>> i & 1) == 0) {
                orphans.add(peers.get(i));
            }
        }
        return new RegionFit(fits, orphans, known);
    }

    private RegionFit.RuleFit fit(int index) {
        Choice choice = best[index];
        List<Peer> served = new ArrayList<>();
        List<Peer> others = new ArrayList<>(0);
        List<Store> places = new ArrayList<>();
        for (long rest = choice.picked; rest != 0; rest &= rest - 1) {
            int peer = Long.numberOfTrailingZeros(rest);
            served.add(peers.get(peer));
            places.add(stores[peer]);
            if ((otherRole[index] >>> peer & 1) != 0) {
                others.add(peers.get(peer));
            }
        }
        return new RegionFit.RuleFit(
                rules.get(index), served, others, choice.isolation, choice.witnesses, places);
    }

    /** Assigns peers to this rule and all later rules. Returns whether the best fit improved. */
    private boolean assign(int index) {
        if (index == rules.size()) {
            // Stop searching once all rules are satisfied, unless location labels could make
            // another assignment better isolated.
            done = done || (!located && complete());
            return false;
        }
        long candidates = allowed[index] & free;
        int size = Long.bitCount(candidates);
        int count = Math.min(size, rules.get(index).count());
        if (tooMany(size, count)) {
            return consider(index, pickGreedily(index, candidates, count));
        }
        boolean better = false;
        long subset = (1L << count) - 1;
        long until = 1L << size;
        do {
            better |= consider(index, spread(subset, candidates));
            subset = nextOfSameSize(subset);
        } while (subset != 0 && subset < until && !done);
        return better;
    }

    private boolean complete() {
        for (int i = 0; i < best.length; i++) {
            steps++;
            if (Long.bitCount(best[i].picked) < rules.get(i).count() || best[i].otherRole > 0) {
                return false;
            }
        }
        return true;
    }

    private boolean consider(int index, long picked) {
        done = done || ++tries > TRIES_MAX || steps > STEPS_MAX;
        Choice choice = score(index, picked);
        int order = best[index] == null ? 1 : choice.compareTo(best[index]);
        if (order < 0) {
            return false;
        }
        if (order > 0) {
            best[index] = choice;
            for (int later = index + 1; later < best.length && best[later] != null; later++) {
                best[later] = null;
            }
        }
        free &= ~picked;
        boolean better = assign(index + 1);
        free |= picked;
        if (better) {
            best[index] = choice;
        }
        return better || order > 0;
    }

    private Choice score(int index, long picked) {
        double isolation = 0;
        int onStores = 0;
        boolean places = !rules.get(index).locationLabels().isEmpty();
        for (long rest = picked; rest != 0; rest &= rest - 1) {
            int peer = Long.numberOfTrailingZeros(rest);
            isolation += places ? isolation(index, peer, rest & (rest - 1)) : 0;
            if (witnesses != null && rules.get(index).witness()) {
                onStores += witnesses.applyAsInt(peers.get(peer).storeId());
            }
        }
        return new Choice(picked, Long.bitCount(picked & otherRole[index]), isolation, onStores);
    }

    /** Returns the isolation score of one peer relative to a set of other peers. */
    private double isolation(int index, int peer, long others) {
        double score = 0;
        for (long rest = others; rest != 0; rest &= rest - 1) {
            score += distance(index, peer, Long.numberOfTrailingZeros(rest));
        }
        return score;
    }

    private double distance(int index, int peer, int other) {
        if (apart[index] == null) {
            apart[index] = new double[stores.length * stores.length];
            Arrays.fill(apart[index], Double.NaN);
            steps += apart[index].length;
        }
        steps++;
        int pair = Math.min(peer, other) * stores.length + Math.max(peer, other);
        if (Double.isNaN(apart[index][pair])) {
            // No null check is needed: a placement rule only matches peers on known stores.
            List<String> labels = rules.get(index).locationLabels();
            apart[index][pair] = Isolation.between(stores[peer], stores[other], labels);
            steps += labels.size();
        }
        return apart[index][pair];
    }

    /**
     * Picks peers greedily: those with the right role first, each as isolated as possible from the
     * earlier picks.
     */
    private long pickGreedily(int index, long candidates, int count) {
        long picked = 0;
        while (Long.bitCount(picked) < count) {
            int next = -1;
            double furthest = -1;
            long rest = candidates & ~picked & ~otherRole[index];
            rest = rest != 0 ? rest : candidates & ~picked;
            for (; rest != 0; rest &= rest - 1) {
                int peer = Long.numberOfTrailingZeros(rest);
                double distance = isolation(index, peer, picked);
                if (distance > furthest) {
                    next = peer;
                    furthest = distance;
                }
            }
            picked |= 1L << next;
        }
        return picked;
    }

    private static boolean tooMany(int size, int count) {
        long ways = 1;
        int smaller = Math.min(count, size - count);
        for (int i = 1; i <= smaller && ways <= COMBINATIONS_MAX; i++) {
            ways = ways * (size - smaller + i) / i;
        }
        return ways > COMBINATIONS_MAX;
    }

    /**
     * Returns the next higher number with the same number of set bits, which is the next subset of
     * the same size. Returns 0 if {@code subset} is 0.
     */
    private static long nextOfSameSize(long subset) {
        if (subset == 0) {
            return 0;
        }
        long lowest = subset & -subset;
        long ripple = subset + lowest;
        return ripple | ((subset ^ ripple) / lowest >>> 2);
    }

    /**
     * Maps a subset of candidate indexes to a peer bit mask: bit i of {@code subset} selects the
     * i-th lowest set bit of {@code places}, like the x86 PDEP instruction.
     */
    private static long spread(long subset, long places) {
        long spread = 0;
        long rest = places;
        for (long bits = subset; bits != 0; bits >>>= 1) {
            spread |= (bits & 1) != 0 ? rest & -rest : 0;
            rest &= rest - 1;
        }
        return spread;
    }
}
