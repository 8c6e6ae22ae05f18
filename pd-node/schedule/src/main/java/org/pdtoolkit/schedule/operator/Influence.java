package org.pdtoolkit.schedule.operator;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.store.StoreLimits;

/**
 * The effect of operators on each store.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Influence {
    private static final long EMPTY_MIB = 1;

    private final TreeMap<Long, StoreInfluence> stores = new TreeMap<>(Long::compareUnsigned);

    /** Returns the influence on a store, or {@link StoreInfluence#NONE} if it is not affected. */
    public StoreInfluence on(long storeId) {
        return stores.getOrDefault(storeId, StoreInfluence.NONE);
    }

    /** Returns the influence on all affected stores, by store id. */
    public Map<Long, StoreInfluence> stores() {
        return Collections.unmodifiableMap(stores);
    }

    public void add(Influence other) {
        other.stores.forEach((store, change) -> add(store, change, 1));
    }

    public void subtract(Influence other) {
        other.stores.forEach((store, change) -> add(store, change, -1));
    }

    void add(long storeId, StoreInfluence change) {
        add(storeId, change, 1);
    }

    private void add(long storeId, StoreInfluence change, int times) {
        StoreInfluence sum = on(storeId).plus(change, times);
        if (sum.equals(StoreInfluence.NONE)) {
            stores.remove(storeId);
        } else {
            stores.put(storeId, sum);
        }
    }

    /** Returns the store limit cost of adding or removing a peer of the given size. */
    static long peerCost(long mib) {
        if (mib > StoreLimits.SMALL_REGION_MIB) {
            return StoreLimits.REGION_COST;
        }
        return mib > EMPTY_MIB ? StoreLimits.SMALL_REGION_COST : 0;
    }
}
