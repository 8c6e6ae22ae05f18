package org.pdtoolkit.schedule.rule;

import java.util.List;
import java.util.function.LongToIntFunction;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * The assignment of a region's peers to its placement rules.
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

        public boolean satisfied() {
            return peers.size() == rule.count() && otherRole.isEmpty();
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
        return new FitSearch(stores, rules, region, null).best();
    }

    /**
     * Returns the best fit when witnesses are enabled.
     *
     * @param witnesses returns the number of witnesses on a store
     */
    public static RegionFit withWitnesses(
            StoreTable stores, List<Rule> rules, Region region, LongToIntFunction witnesses) {
        return new FitSearch(stores, rules, region, witnesses).best();
    }

    /** Returns whether every rule is satisfied and there are no orphan peers. */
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
     * Returns whether store {@code to} can replace the region's peer on {@code fromStore} without
     * reducing isolation. The peer either moves to {@code to}, or swaps roles with the peer that is
     * already there.
     */
    public boolean canReplace(long fromStore, Store to) {
        RuleFit source = on(fromStore);
        if (to == null || source == null) {
            return false;
        }
        RuleFit target = on(to.id());
        if (target != null && (target == source || target.rule().role() == source.rule().role())) {
            return true;
        }
        return source.rule().allows(to) && isolationWith(source, fromStore, to) >= source.isolation;
    }

    private static double isolationWith(RuleFit fit, long without, Store instead) {
        List<Store> stores =
                fit.stores().stream().map(s -> s.id() == without ? instead : s).toList();
        return Isolation.among(stores, fit.rule().locationLabels());
    }
}
