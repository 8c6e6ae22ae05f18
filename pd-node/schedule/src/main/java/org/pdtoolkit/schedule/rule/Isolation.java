package org.pdtoolkit.schedule.rule;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * Computes how well stores are isolated from each other, based on their location labels.
 *
 * <p>Two stores score 1 if only the last label differs, and 100 times more for each higher level,
 * so that no number of distinct hosts outweighs a shared zone. A store without a label counts as
 * being in the same location as every other store at that level.
 */
public final class Isolation {
    private static final double STEP = 100;

    /**
     * The cap on an isolation score. It keeps sums of scores finite, however many location labels a
     * stored rule has.
     */
    private static final double SCORE_MAX = 1e280;

    private Isolation() {}

    /** Returns the index of the first label in which two stores differ, or -1 if none differs. */
    public static int firstDifference(Store one, Store other, List<String> locationLabels) {
        for (int i = 0; i < locationLabels.size(); i++) {
            String here = one.info().label(locationLabels.get(i));
            String there = other.info().label(locationLabels.get(i));
            if (!here.isEmpty() && !there.isEmpty() && !here.equalsIgnoreCase(there)) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns the index of the highest-level label that separates all of a region's stores, or the
     * number of labels if none does.
     *
     * @param stores returns null for a store that does not count
     */
    public static int level(Region region, LongFunction<Store> stores, List<String> labels) {
        int last = 0;
        for (int i = 0; i < region.peerCount() && !labels.isEmpty(); i++) {
            Store one = stores.apply(region.storeId(i));
            for (int j = i + 1; j < region.peerCount() && one != null; j++) {
                Store other = stores.apply(region.storeId(j));
                if (other != null) {
                    int difference = firstDifference(one, other, labels);
                    last = difference < 0 ? labels.size() : Math.max(last, difference);
                }
            }
        }
        return last;
    }

    /** Returns the isolation score of two stores. */
    public static double between(Store one, Store other, List<String> locationLabels) {
        int difference = firstDifference(one, other, locationLabels);
        double score = difference < 0 ? 0 : 1;
        for (int i = difference + 1; difference >= 0 && i < locationLabels.size(); i++) {
            score = Math.min(score * STEP, SCORE_MAX);
        }
        return score;
    }

    /** Returns the sum of the scores between a store and each other store in the list. */
    public static double towards(Store store, List<Store> others, List<String> locationLabels) {
        double score = 0;
        for (Store other : others) {
            if (other.id() != store.id()) {
                score += between(store, other, locationLabels);
            }
        }
        return score;
    }

    /** Returns the change of {@link #among} when one of the stores is replaced. */
    public static double gain(
            List<Store> stores, long without, Store instead, List<String> labels) {
        double gain = 0;
        for (Store store : stores) {
            gain +=
                    store.id() == without
                            ? -towards(store, stores, labels)
                            : between(store, instead, labels);
        }
        return gain;
    }

    /** Returns the sum of the scores of all pairs of stores. */
    public static double among(List<Store> stores, List<String> locationLabels) {
        double score = 0;
        for (int i = 0; i < stores.size(); i++) {
            for (int j = i + 1; j < stores.size(); j++) {
                score += between(stores.get(i), stores.get(j), locationLabels);
            }
        }
        return score;
    }

    /** Returns whether the rule's isolation level forbids {@code store} beside {@code others}. */
    public static boolean shared(Rule rule, Store store, List<Store> others) {
        if (!rule.isolates()) {
            return false;
        }
        List<String> location = location(rule, store);
        for (Store other : others) {
            if (location.equals(location(rule, other))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the store's location labels down to the rule's isolation level, or the first if that
     * is none of them. Unlike in the isolation score, a missing label matches only a missing one.
     */
    static List<String> location(Rule rule, Store store) {
        List<String> labels = rule.locationLabels();
        String[] values = new String[Math.max(0, labels.indexOf(rule.isolationLevel())) + 1];
        for (int i = 0; i < values.length; i++) {
            values[i] = store.info().label(labels.get(i));
        }
        return Arrays.asList(values);
    }
}
