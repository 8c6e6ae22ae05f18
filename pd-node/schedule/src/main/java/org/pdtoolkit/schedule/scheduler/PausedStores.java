package org.pdtoolkit.schedule.scheduler;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.schedule.store.Store;

/**
 * The stores configured for evict-leader or grant-leader. Leader transfers into (evict-leader) or
 * out of (grant-leader) these stores are paused. Several schedulers may pause the same store.
 */
final class PausedStores {
    /** The configuration key of the store list. */
    static final String NAME = "store-id-ranges";

    static final String APPLIED = "The scheduler has been applied to the store.";

    private final Cluster cluster;
    private final Consumer<Store> pause;
    private final Consumer<Store> resume;
    private TreeMap<Long, List<KeySpan>> stores = new TreeMap<>(Long::compareUnsigned);
    private boolean started;

    PausedStores(Cluster cluster, Consumer<Store> pause, Consumer<Store> resume) {
        this.cluster = cluster;
        this.pause = pause;
        this.resume = resume;
    }

    Map<Long, List<KeySpan>> all() {
        return Collections.unmodifiableMap(stores);
    }

    /**
     * Returns the store list after applying a request, which names one store and optionally its key
     * ranges.
     *
     * @throws SchedulerRequestException if the store is unknown
     */
    Map<String, Object> changed(Map<String, Object> input) {
        TreeMap<Long, List<KeySpan>> changed = new TreeMap<>(stores);
        Object ranges = input.get("ranges");
        if (input.get("store_id") == null && ranges == null) {
            return ConfigValues.plain(changed);
        }
        Long id = Ids.of(input.get("store_id"));
        if (id == null) {
            throw SchedulerRequestException.invalid("please input a right store id");
        }
        if (cluster.stores().get(id) == null) {
            throw SchedulerRequestException.unknownStore(id);
        }
        if (ranges == null) {
            changed.putIfAbsent(id, Ranges.ALL);
        } else if (ranges instanceof List<?> keys
                && keys.size() % 2 == 0
                && keys.stream().allMatch(String.class::isInstance)) {
            changed.put(id, Ranges.ofArguments(keys.stream().map(String::valueOf).toList()));
        } else {
            throw SchedulerRequestException.invalid(
                    "invalid argument for 'ranges': expected pairs of start and end keys");
        }
        return ConfigValues.plain(changed);
    }

    /**
     * Returns the configuration without the given store; see {@link Scheduler#configWithoutStore}.
     */
    Map<String, Object> without(long storeId, Map<String, Object> config) {
        TreeMap<Long, List<KeySpan>> rest = new TreeMap<>(stores);
        if (rest.remove(storeId) == null) {
            throw new SchedulerRequestException(Problem.NOT_LISTED);
        }
        config.put(NAME, ConfigValues.plain(rest));
        return rest.isEmpty() ? Map.of() : config;
    }

    void update(TreeMap<Long, List<KeySpan>> changed) {
        changed.keySet().stream().filter(id -> !stores.containsKey(id)).forEach(this::pause);
        stores.keySet().stream().filter(id -> !changed.containsKey(id)).forEach(this::resume);
        stores = changed;
    }

    void start() {
        started = true;
        stores.keySet().forEach(this::pause);
    }

    void stop() {
        stores.keySet().forEach(this::resume);
        started = false;
    }

    private void pause(long storeId) {
        change(storeId, pause);
    }

    private void resume(long storeId) {
        change(storeId, resume);
    }

    /**
     * Pauses or resumes leader transfers for the store, unless the store has been deleted in the
     * meantime.
     */
    private void change(long storeId, Consumer<Store> how) {
        Store store = cluster.stores().get(storeId);
        if (started && store != null) {
            how.accept(store);
        }
    }
}
