package org.pdtoolkit.schedule.query;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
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
        boolean ruled = cluster.settings().enabled(Setting.ENABLE_PLACEMENT_RULES);
        rules = ruled ? cluster.rules() : RuleSet.defaults(cluster.settings());
        for (Store store : cluster.stores().all()) {
            Map<String, String> labels = new HashMap<>(store.info().labels());
            // Without placement rules, no label excludes a store.
            labels.keySet().removeIf(key -> !ruled && LabelConstraint.exclusive(key));
            stores.put(new Store(StoreInfo.of(store.id(), "", labels)));
        }
    }

    @Override
    public boolean test(Region region) {
        return LayoutJudge.breaks(stores, rules.of(region), region);
    }
}
