package org.pdtoolkit.pdapi.storeconfig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.store.StoreConfigJson;
import org.pdtoolkit.cluster.store.StoreConfigRecords;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.MemberClient;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreConfig;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reads the configuration of one TiKV store once a minute and stores it when it has changed.
 *
 * <p>The same store is used for as long as it responds, so stores that differ do not make the
 * values alternate. Only stores that send heartbeats to this leader are contacted: a cluster
 * restored from a snapshot does not connect to the stores of the original.
 *
 * <p>Thread: {@link #tick} on any one thread; requests run on the thread "store-config".
 */
public final class StoreConfigSync implements AutoCloseable {
    static final long INTERVAL_MILLIS = 60_000;

    /** The delay before the next store is tried. A store registers before its status port opens. */
    static final long RETRY_MILLIS = 5_000;

    /** TiKV's response has about 30 KiB. */
    static final int RESPONSE_BYTES_MAX = 1 << 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Logger LOG = LogManager.getLogger(StoreConfigSync.class);

    private final PdScheduling cluster;
    private final MemberClient client;
    private final BackgroundPool requests = new BackgroundPool("store-config", 1, 1);

    // One sync runs at a time, and its stages hand these fields over to each other.
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private long nextStoreId;
    private long startedAt = Long.MIN_VALUE;
    private boolean failing;

    public StoreConfigSync(PdScheduling cluster, MemberClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    /** Starts a sync if one is due. Call it about once a second while this member leads. */
    public CompletableFuture<Void> tick() {
        if (running.isDone()) {
            running = cluster.ask(state -> dueStore(state.cluster())).thenCompose(this::sync);
        }
        return running;
    }

    private Optional<StoreInfo> dueStore(Cluster state) {
        if (state.now() < startedAt + (failing ? RETRY_MILLIS : INTERVAL_MILLIS)) {
            return Optional.empty();
        }
        Optional<StoreInfo> next =
                state.stores().all().stream()
                        .filter(store -> isSource(store, state.now()))
                        // The first id at or after nextStoreId, wrapping around.
                        .min(Comparator.comparing(s -> s.id() - nextStoreId, Long::compareUnsigned))
                        .map(Store::info);
        if (next.isPresent()) {
            startedAt = state.now();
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

    private CompletableFuture<Void> sync(Optional<StoreInfo> due) {
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        StoreInfo store = due.get();
        return requests.submit(() -> fetch(store))
                .thenCompose(section -> save(store, section))
                .whenComplete((saved, failure) -> finished(store, failure));
    }

    private Map<String, Object> fetch(StoreInfo store) {
        String target = StatusAddress.of(store.statusAddress(), store.address()) + "/config";
        try {
            byte[] body = client.get(target, TIMEOUT, RESPONSE_BYTES_MAX);
            return StoreConfigJson.section(JsonTree.parse(Bytes.wrap(body)));
        } catch (IOException e) {
            throw new UncheckedIOException("GET " + target + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the node is stopping");
        }
    }

    private CompletableFuture<Void> save(StoreInfo source, Map<String, Object> section) {
        StoreConfig parsed = StoreConfigJson.parse(section);
        return cluster.change(
                state -> {
                    ConfigDocument config = ConfigDocument.of(cluster.records());
                    if (section.equals(config.section(StoreConfigJson.SECTION))) {
                        return Change.none(null);
                    }
                    Change.Writes writes = new Change.Writes();
                    if (parsed.raftKv2() && !StoreConfigRecords.stored(config).raftKv2()) {
                        config = withRaftKv2Defaults(config, state.schedulers(), writes);
                    }
                    writes.put(
                            Records.CONFIG,
                            config.withSection(StoreConfigJson.SECTION, section).encode());
                    return writes.then(
                            saved -> {
                                LOG.info(
                                        "updated the store configuration from store={}: {}",
                                        Long.toUnsignedString(source.id()),
                                        section);
                                return null;
                            });
                });
    }

    /** As in PD, the raft-kv2 engine switches to store limit v2 and adds evict-slow-trend. */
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

    private void finished(StoreInfo store, Throwable failure) {
        if (failure != null) {
            LOG.log(
                    failing ? Level.DEBUG : Level.WARN,
                    "cannot read the configuration of store={}: {}; keeping the current region"
                            + " sizes and trying the next store every {} s (check the store's"
                            + " status address, or set --sync-store-config=false)",
                    Long.toUnsignedString(store.id()),
                    KvException.unwrapped(failure).getMessage(),
                    RETRY_MILLIS / 1_000);
        }
        failing = failure != null;
        nextStoreId = failing ? store.id() + 1 : store.id();
    }

    @Override
    public void close() {
        requests.close();
    }
}
