package org.pdtoolkit.tests.sim;

import java.util.HashMap;
import java.util.Map;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreState;

/** Checks that a store whose removal is cancelled gets its limit back, under any PD leader. */
final class CancelledRemovals {
    private final World world;

    /** The limit of each Offline store just before its removal began. */
    private final Map<Long, StoreLimit> limits = new HashMap<>();

    CancelledRemovals(World world) {
        this.world = world;
    }

    /** Forgets the removals, because the cluster continues from older data. */
    void forget() {
        limits.clear();
    }

    void check(StoredState before, StoredState after) {
        for (Store store : after.stores()) {
            long id = store.getId();
            if (store.getState() == StoreState.Offline && !limits.containsKey(id)) {
                before.stores().stream()
                        .filter(old -> old.getId() == id && old.getState() == StoreState.Up)
                        .forEach(old -> limits.put(id, limit(before, old)));
            } else if (store.getState() != StoreState.Offline && limits.containsKey(id)) {
                StoreLimit earlier = limits.remove(id);
                if (store.getState() == StoreState.Up) {
                    world.count("store.removal cancelled");
                    world.check(
                            earlier.equals(limit(after, store)),
                            () -> "the cancelled removal of store " + id + " changed its limit");
                }
            }
        }
    }

    private static StoreLimit limit(StoredState state, Store store) {
        String path = KeyPath.storePath(store.getId());
        return new StoreLimitConfig(ConfigDocument.of(state.get(KeyPath.CONFIG)))
                .of(StoreRecords.infos(Map.of(path, state.get(path))).get(0));
    }
}
