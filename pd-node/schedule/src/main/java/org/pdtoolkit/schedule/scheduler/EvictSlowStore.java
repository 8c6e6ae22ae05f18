package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Evicts leaders from a store with a slow disk and, if enabled, from a store with a slow network.
 * Evicts one store at a time, because several slow stores indicate a problem that eviction cannot
 * fix.
 */
final class EvictSlowStore extends AutomaticEviction {
    /** The highest possible slow score. Leaders are evicted from a store that reaches it. */
    private static final long EVICT_SCORE = 100;

    /** The highest slow score of a healthy store. */
    static final long HEALTHY_SCORE = 1;

    static final long RECOVERY_SECONDS = 1_800;
    private static final long RECOVERY_SECONDS_MAX = Long.MAX_VALUE / 1_000;
    private static final long NEVER = Long.MIN_VALUE;

    private static final String RECOVERY = "recovery-duration";
    private static final String EVICTED = "evict-stores";
    private static final String NETWORK = "enable-network-slow-store";
    private static final String NETWORK_PAUSED = "paused-network-slow-stores";
    private static final String NETWORK_EVICTED = "evicted-network-slow-stores";
    private static final String BATCH = "batch";

    private final SlowNetworkDetector networks;

    /** The time since which the evicted store has been continuously healthy. */
    private long healthySince = NEVER;

    private long recoverySeconds;
    private boolean watchNetworks;
    private int batch;

    EvictSlowStore(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(cluster, operators);
        networks = new SlowNetworkDetector(cluster);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        restore(() -> {
            evicted = ConfigValues.firstId(config.get(EVICTED));
            networks.restore(
                    ConfigValues.ids(config.get(NETWORK_PAUSED)),
                    ConfigValues.ids(config.get(NETWORK_EVICTED)));
        });
        Long seconds = ConfigValues.integerInRange(config.get(RECOVERY), 0, RECOVERY_SECONDS_MAX);
        recoverySeconds = seconds == null ? RECOVERY_SECONDS : seconds;
        watchNetworks = Boolean.TRUE.equals(config.get(NETWORK));
        batch = ConfigValues.stored(config, BATCH, EvictLeader.BATCH, EvictLeader.BATCH_MAX);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.EVICT_SLOW_STORE;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        beginRound();
        if (watchNetworks) {
            networks.update(recoverySeconds * 1_000);
        } else {
            networks.clear();
        }
        long next = isServing(cluster, evicted) ? 0 : slowDisk();
        if (next != 0) {
            evicted = next;
            healthySince = NEVER;
        } else if (recovered(cluster.stores().get(evicted))) {
            evicted = 0;
            healthySince = NEVER;
        }
        mark();
        TreeMap<Long, List<KeySpan>> stores = new TreeMap<>(Long::compareUnsigned);
        evictedStores().forEach(id -> stores.put(id, Ranges.ALL));
        return stores.isEmpty() ? List.of() : eviction.round(stores, batch, trail);
    }

    /**
     * Returns the id of the store to evict for a slow disk, or 0 if there is none. A store is
     * chosen only if it is the only slow store and has the maximum slow score.
     */
    private long slowDisk() {
        List<Store> slow =
                servingTikv(cluster).stream()
                        .filter(store -> cluster.assess(store).is(State.SLOW))
                        .toList();
        return slow.size() == 1 && slow.get(0).stats().slowScore() >= EVICT_SCORE
                ? slow.get(0).id()
                : 0;
    }

    private boolean recovered(Store store) {
        if (store == null || store.removed() || StoreFilter.down(cluster, store)) {
            return true;
        }
        if (!reported(store) || store.stats().slowScore() > HEALTHY_SCORE) {
            healthySince = NEVER;
            return false;
        }
        healthySince = healthySince == NEVER ? cluster.now() : healthySince;
        return cluster.now() - healthySince >= recoverySeconds * 1_000;
    }

    private TreeSet<Long> evictedStores() {
        TreeSet<Long> stores = new TreeSet<>(Long::compareUnsigned);
        stores.addAll(networks.evicted());
        if (evicted != 0) {
            stores.add(evicted);
        }
        return stores;
    }

    /**
     * Updates the eviction flags of all stores. A store stays flagged until both its disk and its
     * network have recovered.
     */
    @Override
    void mark() {
        TreeSet<Long> marked = evictedStores();
        cluster.stores().all().forEach(store -> store.evictedAsSlow(marked.contains(store.id())));
        networks.mark();
    }

    @Override
    public List<Eviction> evictions() {
        List<Eviction> all = new ArrayList<>();
        if (evicted != 0) {
            all.add(new Eviction(evicted, "slow disk"));
        }
        networks.paused()
                .forEach(id ->
                        all.add(
                                new Eviction(
                                        id,
                                        "slow network; leader transfers to"
                                                + " the store are paused")));
        networks.evicted().forEach(id -> all.add(new Eviction(id, "slow network")));
        return all;
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("disabled", false);
        config.put(RECOVERY, recoverySeconds);
        config.put(EVICTED, evicted == 0 ? List.of() : List.of(evicted));
        config.put(NETWORK, watchNetworks);
        config.put(NETWORK_PAUSED, networks.paused());
        config.put(NETWORK_EVICTED, networks.evicted());
        config.put(BATCH, (long) batch);
        return config;
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        Object recovery = input.getOrDefault(RECOVERY, recoverySeconds);
        Object wantedBatch = input.getOrDefault(BATCH, (long) batch);
        Object network = input.getOrDefault(NETWORK, watchNetworks);
        Long seconds = ConfigValues.integerInRange(recovery, 0, RECOVERY_SECONDS_MAX);
        if (seconds == null) {
            throw invalid(RECOVERY);
        }
        if (!(wantedBatch instanceof Number)) {
            throw invalid(BATCH);
        }
        Long size = ConfigValues.integerInRange(wantedBatch, 1, EvictLeader.BATCH_MAX);
        if (size == null) {
            throw SchedulerRequestException.invalid(EvictLeader.BATCH_REFUSED);
        }
        if (!(network instanceof Boolean)) {
            throw invalid(NETWORK);
        }
        Map<String, Object> changed = config();
        changed.put(RECOVERY, seconds);
        changed.put(NETWORK, network);
        changed.put(BATCH, size);
        return new ConfigUpdate(changed, "Config updated.");
    }

    static SchedulerRequestException invalid(String name) {
        return SchedulerRequestException.invalid("invalid argument for '" + name + "'");
    }

    @Override
    public void stop() {
        networks.clear();
        super.stop();
    }
}
