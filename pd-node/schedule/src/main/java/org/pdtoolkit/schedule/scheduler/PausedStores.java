package org.pdtoolkit.schedule.scheduler;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused.Problem;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.schedule.store.Store;

/**
 * The stores that evict-leader or grant-leader works on. While one is listed here, leaders may not
 * move to it, or not away from it. Several schedulers may hold the same store.
 */
final class PausedStores {
    /** In the configuration. */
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
     * The list as a client wants it, who names one store and may name its ranges.
     *
     * @throws SchedulerRefused if the store is unknown
     */
    Map<String, Object> changed(Map<String, Object> input) {
        TreeMap<Long, List<KeySpan>> changed = new TreeMap<>(stores);
        Object ranges = input.get("ranges");
        if (input.get("store_id") == null && ranges == null) {
            return Values.plain(changed);
        }
        Long id = Ids.of(input.get("store_id"));
        if (id == null) {
            throw SchedulerRefused.invalid("please input a right store id");
        }
        if (cluster.stores().get(id) == null) {
            throw SchedulerRefused.unknownStore(id);
        }
        if (ranges == null) {
            changed.putIfAbsent(id, Ranges.ALL);
        } else if (ranges instanceof List<?> keys
                && keys.size() % 2 == 0
                && keys.stream().allMatch(String.class::isInstance)) {
            changed.put(id, Ranges.ofArguments(keys.stream().map(String::valueOf).toList()));
        } else {
            throw SchedulerRefused.invalid(
                    "invalid argument for 'ranges': expected pairs of start and end keys");
        }
        return Values.plain(changed);
    }

    /** See {@link Scheduler#without}. */
    Map<String, Object> without(long storeId, Map<String, Object> config) {
        TreeMap<Long, List<KeySpan>> rest = new TreeMap<>(stores);
        if (rest.remove(storeId) == null) {
            throw new SchedulerRefused(Problem.NOT_LISTED);
        }
        config.put(NAME, Values.plain(rest));
        return rest.isEmpty() ? Map.of() : config;
    }

    void become(TreeMap<Long, List<KeySpan>> changed) {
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

    /** A store that was deleted in the meantime has nothing to change. */
    private void change(long storeId, Consumer<Store> how) {
        Store store = cluster.stores().get(storeId);
        if (started && store != null) {
            how.accept(store);
        }
    }
}
