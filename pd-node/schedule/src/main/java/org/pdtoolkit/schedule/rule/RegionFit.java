package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongToIntFunction;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * The assignment of a region's peers to its placement rules. It is PD's choice, unless all peers
 * are healthy and stay, and {@link LayoutJudge} finds a better one. A rule that lacks peers also
 * gets those that break its isolation level.
 *
 * @param rules one entry per rule, in rule order; empty if no rule applies to the region
 * @param orphans the peers that no rule needs, healthy ones first, then by id
 * @param knownStores the number of the region's stores that PD knows
 */
public record RegionFit(List<RuleFit> rules, List<Peer> orphans, int knownStores) {

    /**
     * The peers assigned to one rule.
     *
     * @param otherRole the subset of {@code peers} whose role differs from the rule's role
     * @param isolation the isolation score of the peers; see {@link Isolation}
     * @param witnesses the number of witnesses on the peers' stores, if this is a witness rule
     * @param stores the stores of the peers, in the same order
     */
    public record RuleFit(
            Rule rule,
            List<Peer> peers,
            List<Peer> otherRole,
            double isolation,
            int witnesses,
            List<Store> stores) {

        /** Returns whether the counts and roles are right, whatever the isolation level. */
        public boolean satisfied() {
            return peers.size() == rule.count() && otherRole.isEmpty();
        }

        /** Returns the stores without those that the isolation level forbids beside an earlier. */
        public List<Store> isolated() {
            if (!rule.isolates()) {
                return stores;
            }
            List<Store> apart = new ArrayList<>(stores.size());
            for (Store store : stores) {
                if (!Isolation.shared(rule, store, apart)) {
                    apart.add(store);
                }
            }
            return apart;
        }

        /** Counts the peers that are missing, have a wrong role or break the isolation level. */
        public int defects() {
            return rule.count() - isolated().size() + otherRole.size();
        }

        private boolean usesEngineOf(Store store) {
            return stores.stream().anyMatch(own -> own.info().tiflash() == store.info().tiflash());
        }

        public boolean hasPeerOn(long storeId) {
            for (Peer peer : peers) {
                if (peer.storeId() == storeId) {
                    return true;
                }
            }
            return false;
        }
    }

    public RegionFit {
        rules = List.copyOf(rules);
        orphans = List.copyOf(orphans);
    }

    /** Returns the best fit when witnesses are disabled. */
    public static RegionFit of(StoreTable stores, List<Rule> rules, Region region) {
        return withWitnesses(stores, rules, region, null);
    }

    /**
     * Returns the best fit when witnesses are enabled.
     *
     * @param witnesses returns the number of witnesses on a store; null if they are disabled
     */
    public static RegionFit withWitnesses(
            StoreTable stores, List<Rule> rules, Region region, LongToIntFunction witnesses) {
        RegionFit fit = new FitSearch(stores, rules, region, witnesses).best();
        // A single rule has no choice unless there are orphans.
        if (fit.defects() == 0
                || (rules.size() < 2 && fit.orphans.isEmpty())
                || !steady(stores, region)) {
            return fit;
        }
        LayoutJudge judge = LayoutJudge.of(stores, rules);
        LayoutJudge.Verdict best = judge.judge(region);
        return fit.violations(judge, region, best.violations()).worseThan(best.violations())
                ? new FitSearch(stores, rules, region, witnesses).within(best).best()
                : fit;
    }

    /** Returns whether a matching may rely on every peer. */
    private static boolean steady(StoreTable stores, Region region) {
        return region.healthy()
                && region.peers().stream()
                        .map(peer -> stores.get(peer.storeId()))
                        .allMatch(store -> store != null && store.up());
    }

    /** Rates this matching. A leader that is an orphan does not count, because it will move. */
    private Violations violations(LayoutJudge judge, Region region, Violations best) {
        int[] missing = new int[2];
        int roles = 0;
        for (RuleFit fit : rules) {
            boolean learners = fit.rule.role() == Rule.Role.LEARNER;
            missing[learners ? 1 : 0] += fit.rule.count() - fit.isolated().size();
            roles += (int) fit.otherRole.stream().filter(p -> p.isLearner() != learners).count();
        }
        RuleFit led = region.hasLeader() ? on(region.leaderStoreId()) : null;
        int leader = led == null ? 0 : judge.leaderViolations(led.rule);
        return new Violations(missing[0], missing[1], 0, roles, leader, best.extra());
    }

    /** Returns the sum of {@link RuleFit#defects}. */
    public int defects() {
        int defects = 0;
        for (RuleFit fit : rules) {
            defects += fit.defects();
        }
        return defects;
    }

    /** Returns whether the layout meets its rules in every respect. */
    public boolean valid() {
        return satisfied() && defects() == 0;
    }

    /** Returns whether the counts and roles are right, and there are no orphan peers. */
    public boolean satisfied() {
        if (rules.isEmpty() || !orphans.isEmpty()) {
            return false;
        }
        for (RuleFit fit : rules) {
            if (!fit.satisfied()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the number of peers beyond what the rules require; negative if peers are missing. */
    public int surplus() {
        long wanted = 0;
        for (RuleFit fit : rules) {
            wanted += fit.rule().count();
        }
        return (int) Math.max(Integer.MIN_VALUE, knownStores - wanted);
    }

    /**
     * Returns the {@link RuleFit} that contains the region's peer on the store. Returns null if
     * that peer is an orphan or the store has no peer.
     */
    public RuleFit on(long storeId) {
        for (RuleFit fit : rules) {
            if (fit.hasPeerOn(storeId)) {
                return fit;
            }
        }
        return null;
    }

    /**
     * Returns the stores that should be far from a rule's stores, including those: all voters, or
     * all learners of one engine, whose rules have the same location labels. The relation is
     * symmetric, so that a move that is better for one rule is not undone for another.
     */
    public List<Store> neighbours(RuleFit served) {
        List<Store> all = new ArrayList<>();
        for (RuleFit other : rules) {
            if (other == served) {
                all.addAll(served.stores);
            } else if (other.rule.role().peerRole() == served.rule.role().peerRole()
                    && other.rule.locationLabels().equals(served.rule.locationLabels())) {
                other.stores.stream().filter(served::usesEngineOf).forEach(all::add);
            }
        }
        return all;
    }
}
