package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.store.Store;

/** Evicts all leaders from the configured stores, for example before a restart. */
final class EvictLeader implements Scheduler {
    static final int BATCH = 3;
    static final int BATCH_MAX = 100;
    static final String BATCH_REFUSED = "batch must be an integer in [1, " + BATCH_MAX + "]";

    private final Cluster cluster;
    private final OperatorController operators;
    private final LeaderEviction eviction;
    private final PausedStores stores;
    private int batch;

    EvictLeader(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        eviction = new LeaderEviction(cluster, operators, name());
        stores = new PausedStores(cluster, Store::pauseLeaderIn, Store::resumeLeaderIn);
        applyConfig(config);
    }

    @Override
    public void applyConfig(Map<String, Object> config) {
        stores.update(ConfigValues.stores(config.get(PausedStores.NAME)));
        batch = ConfigValues.stored(config, "batch", BATCH, BATCH_MAX);
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.EVICT_LEADER;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        return eviction.round(stores.all(), batch, trail);
    }

    @Override
    public boolean limitReached() {
        return ScheduleLimits.leaders(cluster, operators);
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(PausedStores.NAME, ConfigValues.plain(stores.all()));
        config.put("batch", (long) batch);
        return config;
    }

    @Override
    public Object apiConfig() {
        return config();
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        Map<String, Object> changed = config();
        changed.put(PausedStores.NAME, stores.changed(input));
        Object wanted = input.get("batch");
        if (wanted != null && !(wanted instanceof Number)) {
            throw SchedulerRequestException.invalid(
                    "invalid argument for 'batch': expected a number, got "
                            + ConfigValues.goType(wanted));
        }
        if (wanted != null && ConfigValues.integerInRange(wanted, 1, BATCH_MAX) == null) {
            throw SchedulerRequestException.invalid(BATCH_REFUSED);
        }
        if (wanted != null) {
            changed.put("batch", ((Number) wanted).longValue());
        }
        return new ConfigUpdate(changed, PausedStores.APPLIED);
    }

    @Override
    public Map<String, Object> configWithoutStore(long storeId) {
        return stores.without(storeId, config());
    }

    @Override
    public void start() {
        stores.start();
    }

    @Override
    public void stop() {
        stores.stop();
    }
}
