package org.pdtoolkit.cluster.store;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreConfig;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.JsonTree;

/**
 * Selects the store whose TiKV configuration is read, and persists that configuration.
 *
 * <p>Only stores that send heartbeats to this leader are selected, so a cluster restored from a
 * snapshot does not connect to the stores of the original cluster.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class StoreConfigUpdater {
    private static final Logger LOG = LogManager.getLogger(StoreConfigUpdater.class);

    private final PdScheduling cluster;

    /**
     * When a store was last selected, in monotonic milliseconds. Accessed only by the "regions"
     * thread.
     */
    private long selectedAt = Long.MIN_VALUE;

    public StoreConfigUpdater(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /**
     * Selects the store to fetch the TiKV configuration from: the first eligible store with an id
     * of at least {@code firstId}, wrapping around.
     *
     * @return empty if no store is eligible, or if one was returned within {@code intervalMillis}
     */
    public CompletableFuture<Optional<StoreInfo>> nextSource(long firstId, long intervalMillis) {
        return cluster.query(state -> nextSource(state.cluster(), firstId, intervalMillis));
    }

    private Optional<StoreInfo> nextSource(Cluster state, long firstId, long intervalMillis) {
        if (state.now() < selectedAt + intervalMillis) {
            return Optional.empty();
        }
        Optional<StoreInfo> next =
                state.stores().all().stream()
                        .filter(store -> isSource(store, state.now()))
                        .min(Comparator.comparing(s -> s.id() - firstId, Long::compareUnsigned))
                        .map(Store::info);
        if (next.isPresent()) {
            selectedAt = state.now();
        }
        return next;
    }

    private static boolean isSource(Store store, long now) {
        return store.up()
                && store.stats() != StoreStats.NONE
                && !store.disconnected(now)
                && !store.info().statusAddress().isEmpty()
                && !store.info().tiflash();
    }

    /**
     * Persists a store's response to {@code GET /config} if it differs from the stored section.
     *
     * @throws IllegalArgumentException if the response is invalid
     */
    public CompletableFuture<Void> save(StoreInfo source, Bytes response) {
        Map<String, Object> section = StoreConfigJson.section(JsonTree.parse(response));
        StoreConfig parsed = StoreConfigJson.parse(section);
        return cluster.change(state -> {
            ConfigDocument config = ConfigDocument.of(cluster.records());
            if (section.equals(config.section(StoreConfigJson.SECTION))) {
                return Change.none(null);
            }
            Change.Writes writes = new Change.Writes();
            if (parsed.raftKv2() && !StoreConfigRecords.stored(config).raftKv2()) {
                config = withRaftKv2Defaults(config, state.schedulers(), writes);
            }
            writes.put(
                    KeyPath.CONFIG, config.withSection(StoreConfigJson.SECTION, section).encode());
            return writes.then(saved -> {
                LOG.info(
                        "updated the TiKV configuration from a store: store={}: {}",
                        Long.toUnsignedString(source.id()),
                        section);
                return null;
            });
        });
    }

    /**
     * If TiKV uses the raft-kv2 engine, switches to store limit v2 and adds the evict-slow-trend
     * scheduler, as PD does.
     */
    private static ConfigDocument withRaftKv2Defaults(
            ConfigDocument config, Schedulers schedulers, Change.Writes writes) {
        ConfigDocument changed = config.with(ScheduleRows.STORE_LIMIT_VERSION, "v2");
        if (schedulers.names().contains(SchedulerType.EVICT_SLOW_TREND.text())) {
            return changed;
        }
        Schedulers.Changes added = schedulers.add(SchedulerType.EVICT_SLOW_TREND, List.of());
        SchedulerRecords.writes(added.configs(), writes);
        return changed.with(ScheduleRows.SCHEDULERS_V2, added.list());
    }
}
