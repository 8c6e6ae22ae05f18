package org.pdtoolkit.schedule.rule;

import java.util.List;
import java.util.function.LongToIntFunction;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Which peer of a region serves which rule.
 *
 * @param rules one entry for each rule, in their order; empty when none applies to the region
 * @param orphans peers that no rule asks for: healthy ones first, then by id
 * @param knownStores how many of the region's stores PD knows
 */
public record RegionFit(List<RuleFit> rules, List<Peer> orphans, int knownStores) {

    /**
     * The peers that serve one rule.
     *
     * @param otherRole those of {@code peers} that have to change their role first
     * @param isolation how far apart they are; see {@link Isolation}
     * @param witnesses on their stores, if the rule asks for witnesses
     * @param stores of the peers, in the same order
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

        public boolean servedOn(long storeId) {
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

    /** The best fit while the cluster has no witnesses. */
    public static RegionFit of(StoreTable stores, List<Rule> rules, Region region) {
        return new FitSearch(stores, rules, region, null).best();
    }

    /**
     * The best fit where rules may ask for witnesses.
     *
     * @param witnesses how many of them a store holds
     */
    public static RegionFit withWitnesses(
            StoreTable stores, List<Rule> rules, Region region, LongToIntFunction witnesses) {
        return new FitSearch(stores, rules, region, witnesses).best();
    }

    /** Whether every rule has what it asks for and nothing is left over. */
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

    /** How many more peers there are than all rules ask for; below 0 when some are missing. */
    public int surplus() {
        long wanted = 0;
        for (RuleFit fit : rules) {
            wanted += fit.rule().count();
        }
        return (int) Math.max(Integer.MIN_VALUE, knownStores - wanted);
    }

    /** What the peer on a store serves; null for an orphan and where there is no peer. */
    public RuleFit on(long storeId) {
        for (RuleFit fit : rules) {
            if (fit.servedOn(storeId)) {
                return fit;
            }
        }
        return null;
    }

    /**
     * Whether {@code to} may take over what the peer on {@code fromStore} does: as a new place for
     * it, or by changing parts with the peer that is there. Replicas never come closer together.
     */
    public boolean replace(long fromStore, Store to) {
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
