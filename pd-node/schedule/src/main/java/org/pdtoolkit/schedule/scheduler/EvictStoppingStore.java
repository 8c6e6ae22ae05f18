package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.store.Store;

/**
 * Evicts leaders from a store that is shutting down, so that clients do not wait for elections.
 * Evicts one store at a time: if several stores are stopping, the whole cluster is shutting down.
 */
final class EvictStoppingStore extends AutomaticEviction {
    private static final int BATCH_MAX = 10;
    private static final String EVICTED = "evicted-stores";
    private static final String BATCH = "batch";

    private int batch;

    EvictStoppingStore(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(cluster, operators);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        restore(() -> evicted = ConfigValues.firstId(config.get(EVICTED)));
        batch = ConfigValues.stored(config, BATCH, EvictLeader.BATCH, BATCH_MAX);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.EVICT_STOPPING_STORE;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        beginRound();
        List<Store> stopping =
                servingTikv(cluster).stream().filter(store -> store.stats().stopping()).toList();
        if (stopping.size() == 1 && !isServing(cluster, evicted)) {
            evicted = stopping.get(0).id();
        } else {
            Store store = cluster.stores().get(evicted);
            boolean back =
                    store == null
                            || store.removed()
                            || (reported(store) && !store.stats().stopping());
            evicted = back ? 0 : evicted;
        }
        mark();
        return evicted == 0 ? List.of() : eviction.round(Map.of(evicted, Ranges.ALL), batch, trail);
    }

    @Override
    void mark() {
        cluster.stores().all().forEach(store -> store.evictedAsStopping(store.id() == evicted));
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("disabled", false);
        config.put(EVICTED, evicted == 0 ? List.of() : List.of(evicted));
        config.put(BATCH, (long) batch);
        return config;
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        Object wanted = input.getOrDefault(BATCH, (long) batch);
        if (!(wanted instanceof Number)) {
            throw EvictSlowStore.invalid(BATCH);
        }
        Long size = ConfigValues.integerInRange(wanted, 1, BATCH_MAX);
        if (size == null) {
            throw SchedulerRequestException.invalid("batch is invalid, it should be in [1, 10]");
        }
        Map<String, Object> changed = config();
        changed.put(BATCH, size);
        return new ConfigUpdate(changed, "Config updated.");
    }

    @Override
    public List<Eviction> evictions() {
        return evicted == 0 ? List.of() : List.of(new Eviction(evicted, "shutting down"));
    }
}
