package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.function.Function;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.store.Store;

/**
 * Limits how many target stores one scheduler run examines, to a multiple of the number of stores.
 *
 * <p>If the placement rules forbid every move, for example between zones of different sizes, a full
 * search compares every source store with every target store. A run stops when its budget is
 * exhausted, and the next run continues with the next source store.
 */
final class SearchBudget {
    private static final int TARGETS_PER_STORE = 4;

    /** The minimum budget, which allows a full search in a small cluster. */
    private static final int TARGETS_MIN = 2_048;

    private int nextSource;
    private long left;

    /**
     * Applies {@code move} to one source store after another until it creates an operator or the
     * budget runs out. Returns that operator, or an empty list.
     */
    List<Operator> search(List<Store> sources, int targets, Function<Store, Operator> move) {
        left = Math.max(TARGETS_MIN, (long) TARGETS_PER_STORE * targets);
        for (int i = nextSource < sources.size() ? nextSource : 0; i < sources.size(); i++) {
            if (exhausted()) {
                nextSource = i;
                return List.of();
            }
            Operator found = move.apply(sources.get(i));
            if (found != null) {
                return List.of(found);
            }
        }
        nextSource = 0;
        return List.of();
    }

    /** Charges the budget for one examined target store. */
    void spend() {
        left--;
    }

    boolean exhausted() {
        return left <= 0;
    }
}
