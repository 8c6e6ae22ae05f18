package org.pdtoolkit.schedule.rule;

import java.util.List;
import org.pdtoolkit.schedule.store.Store;

/**
 * How far apart stores are, by the labels that say where they stand.
 *
 * <p>Two stores score 1 when only the last label differs, and a hundred times more for each label
 * before it, so that no number of differing hosts makes up for a shared zone. A store without the
 * label counts as being in the same place as any other.
 */
public final class Isolation {
    private static final double STEP = 100;

    /** Keeps sums of scores finite, however many location labels a stored rule has. */
    private static final double SCORE_MAX = 1e280;

    private Isolation() {}

    /** Position of the first label in which two stores differ; -1 when they share the place. */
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

    /** Score of two stores. */
    public static double between(Store one, Store other, List<String> locationLabels) {
        int difference = firstDifference(one, other, locationLabels);
        double score = difference < 0 ? 0 : 1;
        for (int i = difference + 1; difference >= 0 && i < locationLabels.size(); i++) {
            score = Math.min(score * STEP, SCORE_MAX);
        }
        return score;
    }

    /** Score of a store towards others; itself among them does not count. */
    public static double towards(Store store, List<Store> others, List<String> locationLabels) {
        double score = 0;
        for (Store other : others) {
            if (other.id() != store.id()) {
                score += between(store, other, locationLabels);
            }
        }
        return score;
    }

    /** Score of all pairs. */
    public static double among(List<Store> stores, List<String> locationLabels) {
        double score = 0;
        for (int i = 0; i < stores.size(); i++) {
            for (int j = i + 1; j < stores.size(); j++) {
                score += between(stores.get(i), stores.get(j), locationLabels);
            }
        }
        return score;
    }

    /**
     * Whether {@code store} stands where one of {@code others} does already, seen at {@code level}.
     * Unlike in the score, places are equal here only when all labels down to the level are.
     *
     * @param level one of the labels; any other text counts as the first of them
     */
    public static boolean shared(
            Store store, List<Store> others, List<String> locationLabels, String level) {
        int last = Math.max(0, locationLabels.indexOf(level));
        for (Store other : others) {
            boolean same = true;
            for (int i = 0; i <= last && same; i++) {
                String label = locationLabels.get(i);
                same = store.info().label(label).equals(other.info().label(label));
            }
            if (same) {
                return true;
            }
        }
        return false;
    }
}
