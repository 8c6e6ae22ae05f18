package org.pdtoolkit.schedule.store;

import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;

/**
 * All known stores, including tombstones, ordered by id.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class StoreTable {
    private final TreeMap<Long, Store> stores = new TreeMap<>(Long::compareUnsigned);

    /** Returns the store, or null if it is unknown. */
    public Store get(long id) {
        return stores.get(id);
    }

    public void put(Store store) {
        stores.put(store.id(), store);
    }

    public void remove(long id) {
        stores.remove(id);
    }

    public Collection<Store> all() {
        return Collections.unmodifiableCollection(stores.values());
    }
}
