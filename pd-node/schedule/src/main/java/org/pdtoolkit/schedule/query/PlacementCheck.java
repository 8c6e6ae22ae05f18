package org.pdtoolkit.schedule.query;

import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Selects the regions that break a placement rule. A surplus peer does not count, because every
 * move has one.
 *
 * <p>Create an instance on the "regions" thread. It is then thread-safe.
 */
public final class PlacementCheck implements Predicate<Region> {
    public static final String NAME = "misplaced";

    private final StoreTable stores = new StoreTable();
    private final RuleSet rules;

    public PlacementCheck(Cluster cluster) {
        rules = cluster.effectiveRules();
        cluster.stores().all().forEach(store -> stores.put(new Store(store.info())));
    }

    @Override
    public boolean test(Region region) {
        return LayoutJudge.breaks(stores, rules.of(region), region);
    }
}
