package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.SlowTrend;
import org.pdtoolkit.schedule.store.Store;

/**
 * Evicts leaders from a store whose rising latency slows down the other stores. Evicts one store at
 * a time, because several slow stores indicate a problem that eviction cannot fix.
 */
final class EvictSlowTrend extends AutomaticEviction {
    private static final int STORES_MIN = 3;
    private static final long RECOVERY_SECONDS_MAX = Long.MAX_VALUE / 1_000;
    private static final String RECOVERY = "recovery-duration";
    private static final String EVICTED = "evict-by-trend-stores";

    /**
     * The id of the store suspected of being slow, or 0 if there is none. Its leaders are evicted
     * only after the other stores have sent new heartbeats.
     */
    private long suspect;

    /**
     * The time at which the suspected or evicted store was detected as slow, or was restored from
     * the persisted state.
     */
    private long seenAt;

    private long recoverySeconds;

    EvictSlowTrend(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        super(cluster, operators);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        restore(() -> {
            evicted = ConfigValues.firstId(config.get(EVICTED));
            seenAt = cluster.now();
        });
        Long seconds = ConfigValues.integerInRange(config.get(RECOVERY), 0, RECOVERY_SECONDS_MAX);
        recoverySeconds = seconds == null ? EvictSlowStore.RECOVERY_SECONDS : seconds;
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.EVICT_SLOW_TREND;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        beginRound();
        if (evicted != 0 && !isServing(cluster, evicted) && slowest() != 0) {
            evicted = 0;
        }
        if (evicted == 0) {
            poll();
        } else if (recovered(cluster.stores().get(evicted))) {
            evicted = 0;
        }
        mark();
        return evicted == 0
                ? List.of()
                : eviction.round(Map.of(evicted, Ranges.ALL), EvictLeader.BATCH, trail);
    }

    private void poll() {
        if (suspect == 0) {
            suspect = slowest();
            seenAt = suspect == 0 ? seenAt : cluster.now();
        } else if (!isServing(cluster, suspect) || keepsUp(cluster.stores().get(suspect))) {
            suspect = 0;
        }
        if (suspect != 0 && updatedStoreCount() >= half()) {
            evicted = suspect;
            suspect = 0;
        }
    }

    /**
     * Returns the id of the store suspected of being slow, or 0 if there is none. That store must
     * be the only one with rising latency and falling throughput, and it must affect enough other
     * stores.
     */
    private long slowest() {
        List<Store> up = up();
        List<Store> slower =
                up.stream()
                        .filter(store -> trend(store).latencyRising() && throughputFalling(store))
                        .toList();
        int all = up.size();
        double part =
                cluster.settings()
                        .ratio(Setting.SLOW_STORE_EVICTING_AFFECTED_STORE_RATIO_THRESHOLD);
        if (all < STORES_MIN
                || slower.size() != 1
                || up.stream().filter(EvictSlowTrend::throughputFalling).count()
                        < (int) (all * part)) {
            return 0;
        }
        Store slow = slower.get(0);
        long behind = up.stream().filter(store -> trend(slow).slowerThan(trend(store))).count();
        return behind >= (all * 2 + 1) / 3 ? slow.id() : 0;
    }

    private static SlowTrend trend(Store store) {
        return store.stats().trend();
    }

    private static boolean throughputFalling(Store store) {
        return trend(store).throughputFalling();
    }

    private List<Store> up() {
        return servingTikv(cluster);
    }

    private int half() {
        return (up().size() + 1) / 2;
    }

    /**
     * Returns the number of stores that have sent a heartbeat since the slow store was detected.
     * The suspected store always counts.
     */
    private long updatedStoreCount() {
        return up().stream()
                .filter(store -> store.id() == suspect || store.lastHeartbeat() >= seenAt)
                .count();
    }

    private boolean keepsUp(Store store) {
        return store == null
                || up().stream()
                                .filter(other -> other.id() != store.id())
                                .filter(other -> trend(store).keepsUpWith(trend(other)))
                                .count()
                        >= half();
    }

    private boolean recovered(Store store) {
        boolean longAgo = cluster.now() - seenAt >= recoverySeconds * 1_000;
        return store == null
                || store.removed()
                || StoreFilter.down(cluster, store)
                || (longAgo && reported(store) && keepsUp(store));
    }

    @Override
    void mark() {
        cluster.stores().all().forEach(store -> store.evictedByTrend(store.id() == evicted));
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(RECOVERY, recoverySeconds);
        config.put(EVICTED, evicted == 0 ? List.of() : List.of(evicted));
        return config;
    }

    @Override
    public Object apiConfig() {
        Map<String, Object> shown = config();
        if (evicted == 0) {
            shown.put(EVICTED, null);
        }
        return shown;
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        Long seconds = ConfigValues.integerInRange(input.get(RECOVERY), 0, RECOVERY_SECONDS_MAX);
        if (seconds == null) {
            throw EvictSlowStore.invalid(RECOVERY);
        }
        Map<String, Object> changed = config();
        changed.put(RECOVERY, seconds);
        return new ConfigUpdate(changed, "Config updated.");
    }

    @Override
    public List<Eviction> evictions() {
        return evicted == 0 ? List.of() : List.of(new Eviction(evicted, "rising latency"));
    }
}
