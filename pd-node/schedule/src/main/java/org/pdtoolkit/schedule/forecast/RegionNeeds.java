package org.pdtoolkit.schedule.forecast;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.RegionFit.RuleFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * A summary of how a region differs from its rules. It selects the regions on which the checkers
 * are run, and does not predict what they do.
 *
 * @param defects the sum of {@link RuleFit#defects} over the rules
 * @param leaving the peers on stores that are not Up
 * @param sharesLocation whether two peers of a rule share their top-level location, so that a
 *     better location may exist
 */
record RegionNeeds(int defects, int orphans, int leaving, boolean sharesLocation) {

    static RegionNeeds of(Cluster cluster, Region region, RegionFit fit) {

        boolean shares = false;
        for (RuleFit served : fit.rules()) {

            shares |= sharesLocation(served);
        }
        int leaving = 0;
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            leaving += store == null || !store.up() ? 1 : 0;
        }
        return new RegionNeeds(fit.defects(), fit.orphans().size(), leaving, shares);
    }

    /** Returns whether the region violates a rule or has a peer to replace. */
    boolean repair() {
        return defects + orphans + leaving > 0;
    }

    private static boolean sharesLocation(RuleFit served) {
        List<String> labels = served.rule().locationLabels();
        List<Store> stores = served.stores();
        for (int i = 1; i < stores.size() && !labels.isEmpty(); i++) {
            for (int j = 0; j < i; j++) {
                if (Isolation.firstDifference(stores.get(i), stores.get(j), labels) != 0) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether two rules ask for the same peers, whatever their ids and key ranges. */
    static boolean samePlacement(Rule one, Rule other) {
        return one.count() == other.count()
                && one.role() == other.role()
                && one.witness() == other.witness()
                && one.constraints().equals(other.constraints())
                && one.locationLabels().equals(other.locationLabels())
                && one.isolationLevel().equals(other.isolationLevel());
    }
}
