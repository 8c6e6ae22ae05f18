package org.pdtoolkit.schedule.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * Computes the fraction of a rule's replicas that belongs on each store. At each label level the
 * locations get equal shares, as do the stores within one location. Weights are cached per
 * location, so an instance is valid only while the stores stay the same.
 */
final class StoreWeights {
    private final List<Store> stores;
    private final int count;

    /** The location labels that separate replicas, highest level first. */
    private final List<String> labels;

    private final boolean onePlaceEach;
    private final Map<List<String>, Double> byPlace = new HashMap<>();

    /**
     * Creates the weights for one rule.
     *
     * @param stores all stores that match the rule
     * @param count the number of replicas per region
     */
    StoreWeights(List<Store> stores, List<String> locationLabels, int count) {
        this.stores = stores;
        this.count = count;
        int levels = 0;
        boolean exact = false;
        while (levels < locationLabels.size() && !exact) {
            int places = places(stores, locationLabels.subList(0, levels + 1));
            if (places == 0 || places > count) {
                break;
            }
            exact = places == count;
            levels++;
        }
        labels = locationLabels.subList(0, levels);
        onePlaceEach = exact;
    }

    /** Provides the {@link StoreWeights} of one set of stores for each placement rule. */
    static final class ByRule {
        private final Cluster cluster;
        private final List<Store> stores;
        private final Map<Rule, StoreWeights> known = new HashMap<>();

        ByRule(Cluster cluster, List<Store> stores) {
            this.cluster = cluster;
            this.stores = stores;
        }

        StoreWeights of(Rule rule) {
            return known.computeIfAbsent(
                    rule,
                    kind ->
                            new StoreWeights(
                                    stores.stream().filter(kind::allows).toList(),
                                    kind.locationLabels(),
                                    kind.count()));
        }
    }

    /** Returns the fraction of the rule's replicas that belongs on the store. */
    double of(Store store) {
        return byPlace.computeIfAbsent(place(store, labels), place -> compute(store));
    }

    /** Returns the expected number of replicas per region on the store, which may be fractional. */
    double replicas(Store store) {
        return count * of(store);
    }

    private double compute(Store store) {
        long sharing =
                stores.stream()
                        .filter(other -> Isolation.firstDifference(store, other, labels) < 0)
                        .count();
        if (onePlaceEach) {
            return 1.0 / count / sharing;
        }
        double weight = 1;
        for (int level = 0; level < labels.size(); level++) {
            List<String> names = labels.subList(0, level);
            List<String> above = place(store, names);
            List<Store> neighbours =
                    stores.stream().filter(other -> place(other, names).equals(above)).toList();
            weight /= Math.max(1, places(neighbours, labels.subList(0, level + 1)));
        }
        return weight / sharing;
    }

    private static int places(List<Store> stores, List<String> labels) {
        Set<List<String>> places = new HashSet<>();
        stores.forEach(store -> places.add(place(store, labels)));
        return places.size();
    }

    private static List<String> place(Store store, List<String> labels) {
        return labels.stream().map(store.info()::label).toList();
    }
}
