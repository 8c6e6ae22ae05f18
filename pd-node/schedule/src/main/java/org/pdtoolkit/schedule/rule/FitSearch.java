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
 * Looks for the best way to spread a region's peers over its rules.
 *
 * <p>An earlier rule gets the best peers it can have, whatever that leaves for later ones; among
 * equally good choices the one that helps a later rule wins, then the one found first. Peers are
 * tried in a fixed order, healthy ones first, so that the answer does not change from one heartbeat
 * to the next. The answers are those of PD's {@code placement.fitRegion}, which tries all subsets.
 * Here a rule with more than {@link #COMBINATIONS_MAX} ways to serve it gets its peers picked one
 * by one: a region with dozens of surplus peers costs little too.
 */
final class FitSearch {
    /** Enough for all ways to pick from 12 peers. */
    private static final int COMBINATIONS_MAX = 1_000;

    /** Over all rules; the best so far is taken then. */
    private static final int TRIES_MAX = 50_000;

    /** Also ends the search: one try can visit many rules, pairs of peers and location labels. */
    private static final long STEPS_MAX = 1_000_000;

    /** A set of peers is one {@code long}. What is beyond counts as an orphan. */
    private static final int PEERS_MAX = 62;

    private final StoreTable table;
    private final List<Rule> rules;
    private final List<Peer> peers;

    /** The stores of the peers that take part; null for an unknown one. */
    private final Store[] stores;

    private final LongToIntFunction witnesses;
    private final boolean located;

    /** For each rule, the peers whose stores it allows. */
    private final long[] allowed;

    /** For each rule, the peers that would have to change their role. */
    private final long[] otherRole;

    /** For each rule, the isolation of any two peers; null or NaN until it is needed. */
    private final double[][] apart;

    private final Choice[] best;
    private long free;
    private int tries;
    private long steps;
    private boolean done;

    /** Peers for one rule, and what speaks for them. */
    private record Choice(long picked, int otherRole, double isolation, int witnesses) {
        int compareTo(Choice other) {
            int order = Integer.compare(Long.bitCount(picked), Long.bitCount(other.picked));
            order = order != 0 ? order : Integer.compare(other.otherRole, otherRole);
            order = order != 0 ? order : Double.compare(isolation, other.isolation);
            return order != 0 ? order : Integer.compare(other.witnesses, witnesses);
        }
    }

    /**
     * @param witnesses number on a store; null while the cluster has none
     */
    FitSearch(StoreTable table, List<Rule> rules, Region region, LongToIntFunction witnesses) {
        this.table = table;
        this.rules = rules;
        this.witnesses = witnesses;
        peers = new ArrayList<>(region.peers());
        peers.sort(
                Comparator.comparingInt((Peer peer) -> illness(region, peer))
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
            look(rule, region);
        }
        located = anyLabels;
    }

    private static int illness(Region region, Peer peer) {
        if (region.down(peer.id()) != null) {
            return 2;
        }
        return region.isPending(peer.id()) ? 1 : 0;
    }

    private void look(int index, Region region) {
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

    /** Returns how much work {@link #best} has done. */
    long steps() {
        return steps;
    }

    RegionFit best() {
        free = (1L << stores.length) - 1;
        serve(0);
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

    /** Serves this rule and all after it; returns whether that made the best better. */
    private boolean serve(int index) {
        if (index == rules.size()) {
            // Nothing can beat a complete answer where places do not count.
            done = done || (!located && complete());
            return false;
        }
        long candidates = allowed[index] & free;
        int size = Long.bitCount(candidates);
        int count = Math.min(size, rules.get(index).count());
        if (tooMany(size, count)) {
            return consider(index, oneByOne(index, candidates, count));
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
        Choice choice = weigh(index, picked);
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
        boolean better = serve(index + 1);
        free |= picked;
        if (better) {
            best[index] = choice;
        }
        return better || order > 0;
    }

    private Choice weigh(int index, long picked) {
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

    /** Isolation of one peer towards a set of others. */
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
            // Only peers on known stores are allowed by a rule.
            List<String> labels = rules.get(index).locationLabels();
            apart[index][pair] = Isolation.between(stores[peer], stores[other], labels);
            steps += labels.size();
        }
        return apart[index][pair];
    }

    /** Peers with the right role first, each as far as can be from those picked before it. */
    private long oneByOne(int index, long candidates, int count) {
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

    /** The next higher number with as many ones; 0 after 0. */
    private static long nextOfSameSize(long subset) {
        if (subset == 0) {
            return 0;
        }
        long lowest = subset & -subset;
        long ripple = subset + lowest;
        return ripple | ((subset ^ ripple) / lowest >>> 2);
    }

    /** Puts the bits of {@code subset} where {@code places} has ones, lowest first. */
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
