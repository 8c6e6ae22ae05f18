package org.pdtoolkit.cluster.replication;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdIds;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.replication.DrAutoSync;
import org.pdtoolkit.schedule.replication.DrRecovery;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.replication_modepb.DRAutoSync;
import org.pdtoolkit.wire.replication_modepb.DRAutoSyncState;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationState;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationStatus;
import org.pdtoolkit.wire.replication_modepb.ReplicationStatus;
import org.pdtoolkit.wire.replication_modepb.StoreDRAutoSyncStatus;

/**
 * Runs the dr-auto-sync state machine: sends the replication status to stores, collects their
 * progress, and changes the state. Each new state gets a cluster-wide unique id and is persisted
 * before it is sent to any store.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class ReplicationMode {
    private static final Logger LOG = LogManager.getLogger(ReplicationMode.class);

    /** The {@code wait_sync_timeout_hint} sent to stores. */
    private static final int WAIT_SYNC_SECONDS = 60;

    /**
     * The DR state does not change for this long after a PD leader change, so that all stores can
     * first send heartbeats to the new leader.
     */
    private static final long IDLE_MILLIS = 60_000;

    /** Limits the pause after failed state changes to 32 ticks. */
    private static final int PAUSE_DOUBLINGS_MAX = 5;

    private final PdScheduling cluster;
    private final PdIds ids;
    private final LongSupplier wallMillis;
    private final Map<Long, StoreDRAutoSyncStatus> stores = new ConcurrentHashMap<>();

    private final LongAdder ticks = new LongAdder();

    /** The number of state changes that have failed in a row, as they do in a full store. */
    private final AtomicInteger failures = new AtomicInteger();

    /** The number of ticks to skip before a failed state change is retried. */
    private final AtomicInteger skippedTicks = new AtomicInteger();

    /**
     * Completes when the DR state change in progress has finished; already complete if there is
     * none. {@link #status} waits for this future.
     */
    private volatile CompletableFuture<Void> entering = CompletableFuture.completedFuture(null);

    /**
     * The {@link Scheduling} instance seen by the last DR state check. Each PD leadership term has
     * its own instance, so a change reveals a new term. Accessed only by the "regions" thread.
     */
    private Scheduling term;

    private long termSinceMillis;

    /** DR recovery progress. Written only by the "regions" thread. */
    private volatile DrRecovery recovery = new DrRecovery(0);

    /**
     * The replication status and recovery progress for the HTTP API.
     *
     * @param mode the configured mode name
     * @param status the DR status; empty unless the mode is {@code dr-auto-sync}
     */
    public record Progress(
            String mode,
            String labelKey,
            Optional<DrStatus> status,
            int totalRegions,
            int syncedRegions,
            double recovered) {}

    /**
     * @param records detects a switch to dr-auto-sync; must be registered as a record reader of
     *     {@code cluster}
     * @param wallMillis supplies the Unix time
     */
    public ReplicationMode(
            PdScheduling cluster, PdIds ids, ReplicationRecords records, LongSupplier wallMillis) {
        this.cluster = cluster;
        this.ids = ids;
        this.wallMillis = wallMillis;
        records.onSwitch(() -> enter(new DrAutoSync.Transition(DrState.SYNC_RECOVER, List.of())));
    }

    /** Returns the status to send to stores, after any state change in progress has completed. */
    public CompletableFuture<ReplicationStatus> status() {
        return entering.handle((done, failure) -> now());
    }

    private ReplicationStatus now() {
        Records records = cluster.records();
        ReplicationSettings settings = ReplicationSettings.of(records);
        if (!settings.drAutoSync()) {
            return ReplicationStatus.getDefaultInstance();
        }
        DRAutoSync.Builder told =
                DRAutoSync.newBuilder()
                        .setLabelKey(settings.places().label())
                        .setWaitSyncTimeoutHint(WAIT_SYNC_SECONDS);
        DrRecord.of(records)
                .ifPresent(status ->
                        told.setState(wire(status.state()))
                                .setStateId(status.id())
                                .addAllAvailableStores(status.availableStores())
                                .setPauseRegionSplit(splitsPaused(settings, status)));
        return ReplicationStatus.newBuilder()
                .setMode(org.pdtoolkit.wire.replication_modepb.ReplicationMode.DR_AUTO_SYNC)
                .setDrAutoSync(told)
                .build();
    }

    private static boolean splitsPaused(ReplicationSettings settings, DrStatus status) {
        return settings.drAutoSync() && settings.pauseSplits() && status.state() != DrState.SYNC;
    }

    /** Returns whether region splits are paused. */
    public boolean splitsPaused() {
        Records records = cluster.records();
        return DrRecord.of(records)
                .filter(status -> splitsPaused(ReplicationSettings.of(records), status))
                .isPresent();
    }

    private static DRAutoSyncState wire(DrState state) {
        return switch (state) {
            case SYNC -> DRAutoSyncState.SYNC;
            case ASYNC_WAIT -> DRAutoSyncState.ASYNC_WAIT;
            case ASYNC -> DRAutoSyncState.ASYNC;
            case SYNC_RECOVER -> DRAutoSyncState.SYNC_RECOVER;
        };
    }

    public Progress progress() {
        Records records = cluster.records();
        ReplicationSettings settings = ReplicationSettings.of(records);
        DrRecovery seen = recovery;
        Optional<DrStatus> status = settings.drAutoSync() ? DrRecord.of(records) : Optional.empty();
        boolean recovering = status.filter(s -> s.id() == seen.statusId()).isPresent();
        return new Progress(
                settings.name(),
                settings.places().label(),
                status,
                recovering ? seen.total() : 0,
                recovering ? seen.synced() : 0,
                recovering ? seen.progress() : 0);
    }

    /** Records the replication status from a store heartbeat. */
    public void storeReported(long storeId, StoreDRAutoSyncStatus status) {
        stores.put(storeId, status);
    }

    /** Records whether a region is replicated in both datacentres, from its heartbeat. */
    public void regionReported(long regionId, RegionReplicationStatus status) {
        if (recovery.statusId() != 0) {
            boolean both = status.getState() == RegionReplicationState.INTEGRITY_OVER_LABEL;
            var unused =
                    cluster.query(state -> {
                        recovery.reported(regionId, status.getStateId(), both);
                        return null;
                    });
        }
    }

    /** Checks whether the DR state must change. Called every half second. */
    public void tick() {
        if (!entering.isDone() || !ReplicationSettings.of(cluster.records()).drAutoSync()) {
            return;
        }
        if (skippedTicks.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            return;
        }
        ticks.increment();
        var unused =
                cluster.query(this::next)
                        .thenAccept(move -> move.ifPresent(this::enter))
                        .exceptionally(failure -> {
                            LOG.debug("skipped a replication state check: {}", failure.toString());
                            return null;
                        });
    }

    /** Returns the number of DR state checks so far. Checks run only in dr-auto-sync mode. */
    public long ticks() {
        return ticks.sum();
    }

    private Optional<DrAutoSync.Transition> next(Scheduling state) {
        long now = wallMillis.getAsLong();
        Optional<DrStatus> status = DrRecord.of(cluster.records());
        if (status.isEmpty()) {
            // Start in SYNC if no status was ever stored. If the stored status cannot be parsed,
            // start in SYNC_RECOVER, so that regions must first confirm that they are in sync.
            boolean first = cluster.records().get(KeyPath.DR_STATE) == null;
            DrState start = first ? DrState.SYNC : DrState.SYNC_RECOVER;
            return Optional.of(new DrAutoSync.Transition(start, List.of()));
        }
        if (term != state) {
            term = state;
            termSinceMillis = now;
            stores.clear();
        }
        trackRecovery(status.get());
        Cluster view = state.cluster();
        Collection<Store> all = view.stores().all();
        Set<Long> unaware =
                all.stream()
                        .map(Store::id)
                        .filter(id -> !hasAcknowledged(id, status.get()))
                        .collect(Collectors.toSet());
        SiteReplication loaded = view.replication();
        view.replication(
                new SiteReplication(loaded.enabled(), loaded.zones(), status.get(), unaware));
        if (now - termSinceMillis < IDLE_MILLIS) {
            return DrAutoSync.planned(status.get(), all);
        }
        return DrAutoSync.decide(
                view.replication(),
                all,
                view.rules().all(),
                () -> recovery.updateProgress(view.regions()),
                store -> view.assess(store).presumedDown(),
                view.now(),
                now);
    }

    private void trackRecovery(DrStatus status) {
        long recovering = status.state() == DrState.SYNC_RECOVER ? status.id() : 0;
        if (recovery.statusId() != recovering) {
            recovery = new DrRecovery(recovering);
        }
    }

    private boolean hasAcknowledged(long store, DrStatus status) {
        StoreDRAutoSyncStatus reported = stores.get(store);
        return reported != null
                && reported.getState() == wire(status.state())
                && reported.getStateId() == status.id();
    }

    private void enter(DrAutoSync.Transition move) {
        entering =
                ids.allocateIds(1)
                        .thenCompose(id -> cluster.change(state -> entered(move, id)))
                        .handle((done, failure) -> {
                            if (failure == null) {
                                failures.set(0);
                                LOG.info(
                                        "dr-auto-sync changed its replication" + " state: state={}",
                                        move.to().text());
                            } else {
                                delayRetry();
                                LOG.warn(
                                        "dr-auto-sync failed to change its"
                                                + " replication state: state={}: {}",
                                        move.to().text(),
                                        failure.toString());
                            }
                            return null;
                        });
    }

    private void delayRetry() {
        skippedTicks.set((1 << Math.min(failures.getAndIncrement(), PAUSE_DOUBLINGS_MAX)) - 1);
    }

    private Change<Void> entered(DrAutoSync.Transition move, long id) {
        DrStatus status = move.status(id, wallMillis.getAsLong());
        trackRecovery(status);
        return new Change.Writes().put(KeyPath.DR_STATE, DrRecord.encode(status)).returning(null);
    }
}
