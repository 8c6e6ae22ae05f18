package org.pdtoolkit.schedule.store;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * All known stores, including tombstones, ordered by id.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class StoreTable {
    private final TreeMap<Long, Store> stores = new TreeMap<>(Long::compareUnsigned);

    /** The same stores. Each heartbeat and each check of a peer looks one up. */
    private final Map<Long, Store> byId = new HashMap<>();

    /** Returns the store, or null if it is unknown. */
    public Store get(long id) {
        return byId.get(id);
    }

    public void put(Store store) {
        stores.put(store.id(), store);
        byId.put(store.id(), store);
    }

    public void remove(long id) {
        stores.remove(id);
        byId.remove(id);
    }

    /** Returns the ids of the stores that are in maintenance, in order. */
    public Set<Long> inMaintenance() {
        Set<Long> ids = new TreeSet<>(Long::compareUnsigned);
        for (Store store : stores.values()) {
            if (store.inMaintenance()) {
                ids.add(store.id());
            }
        }
        return ids;
    }

    public Collection<Store> all() {
        return Collections.unmodifiableCollection(stores.values());
    }
}
