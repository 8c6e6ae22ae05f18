package org.pdtoolkit.schedule.cluster;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;

/**
 * How much data a store would hold if all of it were spread as the rules want.
 *
 * <p>Thread: the owner of the cluster.
 */
final class StoreShare {
    /** Sizes of key ranges are added up anew after this time, since all regions are asked. */
    private static final long SIZES_MILLIS = 60_000;

    private final Cluster cluster;
    private Map<Rule, Double> demandMib = Map.of();
    private RuleSet demandRules;
    private long demandFrom;

    StoreShare(Cluster cluster) {
        this.cluster = cluster;
    }

    /** In MiB. */
    double of(Store store) {
        List<Store> stores = cluster.stores().all().stream().filter(Store::up).toList();
        if (!cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)) {
            int replicas = (int) cluster.settings().count(Setting.MAX_REPLICAS);
            List<String> labels = cluster.settings().words(Setting.LOCATION_LABELS);
            return weight(store, stores, labels, replicas) * replicas * cluster.regions().sizeMib();
        }
        double share = 0;
        for (Map.Entry<Rule, Double> kind : demandMib().entrySet()) {
            Rule rule = kind.getKey();
            if (rule.allows(store)) {
                List<Store> allowed = stores.stream().filter(rule::allows).toList();
                double weight = weight(store, allowed, rule.locationLabels(), rule.count());
                share += kind.getValue() * rule.count() * weight;
            }
        }
        return share;
    }

    private Map<Rule, Double> demandMib() {
        RuleSet rules = cluster.rules();
        if (!rules.splits(KeySpan.ALL)) {
            return RuleDemand.of(rules, KeySpan.ALL, all -> cluster.regions().sizeMib());
        }
        if (rules != demandRules || cluster.now() - demandFrom > SIZES_MILLIS) {
            demandMib = RuleDemand.of(rules, KeySpan.ALL, this::sizeMib);
            demandRules = rules;
            demandFrom = cluster.now();
        }
        return demandMib;
    }

    private double sizeMib(KeySpan span) {
        long sum = 0;
        for (Region region : cluster.regions().scan(span, 0)) {
            sum += region.flow().sizeMib();
        }
        return sum;
    }

    /**
     * Which part of all replicas of a rule belongs on a store: places share equally, level by
     * level, and so do stores that stand in the same place.
     *
     * @param stores all that the rule allows
     * @param labels names of labels that say where a store is, the widest place first
     * @param count replicas of a region
     */
    static double weight(Store store, List<Store> stores, List<String> labels, int count) {
        int levels = 0;
        boolean onePlaceEach = false;
        while (levels < labels.size() && !onePlaceEach) {
            int places = places(stores, labels.subList(0, levels + 1));
            if (places == 0 || places > count) {
                break;
            }
            onePlaceEach = places == count;
            levels++;
        }
        List<String> used = labels.subList(0, levels);
        double sharing = 1;
        for (Store other : stores) {
            boolean samePlace = Isolation.firstDifference(store, other, used) < 0;
            sharing += other.id() != store.id() && samePlace ? 1 : 0;
        }
        if (onePlaceEach) {
            return 1.0 / count / sharing;
        }
        double weight = 1;
        for (int level = 0; level < levels; level++) {
            List<String> above = place(store, labels.subList(0, level));
            List<String> names = labels.subList(0, level);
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
