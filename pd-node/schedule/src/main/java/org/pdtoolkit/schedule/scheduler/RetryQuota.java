package org.pdtoolkit.schedule.scheduler;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many regions of a store a balancing scheduler tries in one run. The store's quota
 * halves after each run that creates no operator for the store, and resets on success.
 */
final class RetryQuota {
    private static final int MOST = 10;

    private final Map<Long, Integer> tries = new HashMap<>();

    int of(long storeId) {
        return tries.getOrDefault(storeId, MOST);
    }

    void succeeded(long storeId) {
        tries.remove(storeId);
    }

    void failed(long storeId) {
        tries.put(storeId, Math.max(1, of(storeId) / 2));
    }

    void keepOnly(Set<Long> storeIds) {
        tries.keySet().retainAll(storeIds);
    }
}
