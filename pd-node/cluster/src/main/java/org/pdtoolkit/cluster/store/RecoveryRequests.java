package org.pdtoolkit.cluster.store;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.recovery.RecoveryRefused;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Event;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Request;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.Redaction;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * Starts, aborts and shows unsafe recovery. The failed stores are persisted as Tombstone before
 * recovery starts, so that they cannot rejoin the recovered regions later.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class RecoveryRequests {
    private static final Logger LOG = LogManager.getLogger(RecoveryRequests.class);

    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final LongSupplier unixNanos;

    /**
     * Creates the request handler.
     *
     * @param unixNanos supplies the Unix time in nanoseconds; recovery step numbers start at that
     *     time, so that they keep increasing after a PD leader change
     */
    public RecoveryRequests(PdScheduling cluster, StoreDirectory stores, LongSupplier unixNanos) {
        this.cluster = cluster;
        this.stores = stores;
        this.unixNanos = unixNanos;
    }

    /** Starts a recovery. */
    public CompletableFuture<Void> start(Request request) {
        return cluster.change(state -> decided(state, request));
    }

    private Change<Void> decided(Scheduling state, Request request) {
        translateRefusal(() -> state.recovery().check(request));
        Change.Writes writes = new Change.Writes();
        Set<Long> failed = new LinkedHashSet<>(request.lostStores());
        if (request.autoDetect()) {
            stores.all().stream()
                    .filter(Store::getPhysicallyDestroyed)
                    .forEach(store -> failed.add(store.getId()));
        }
        for (long id : failed) {
            // An unregistered store gets a record too, so that it cannot register later.
            Store known = stores.stored(id);
            Store gone =
                    (known == null ? Store.newBuilder().setId(id) : known.toBuilder())
                            .setState(StoreState.Tombstone)
                            .setNodeState(NodeState.Removed)
                            .build();
            writes.put(KeyPath.storePath(id), Bytes.wrap(gone.toByteArray()));
            // The store no longer counts as drained, even if its removal had begun.
            LimitsBeforeRemoval.delete(cluster.records(), id, writes);
        }
        return writes.then(then -> {
            translateRefusal(() -> then.recovery().start(request, unixNanos.getAsLong()));
            LOG.warn("unsafe recovery started; failed stores: {}", request.lostStores());
            return null;
        });
    }

    /** Aborts the running recovery. Fails if none is running. */
    public CompletableFuture<Void> abort() {
        return cluster.query(state -> {
            translateRefusal(state.recovery()::abort);
            LOG.warn("unsafe recovery was aborted");
            return null;
        });
    }

    /** Returns the events of the current or last recovery; empty if there was none. */
    public CompletableFuture<List<Event>> show() {
        return cluster.query(state -> state.recovery().show());
    }

    private static void translateRefusal(Runnable request) {
        try {
            request.run();
        } catch (RecoveryRefused e) {
            String store = e.stores();
            throw switch (e.problem()) {
                case RUNNING -> new ApiException(RequestErrors.RECOVERY_RUNNING);
                case NOT_RUNNING -> new ApiException(RequestErrors.RECOVERY_NOT_RUNNING);
                case NO_STORE -> new ApiException(RequestErrors.RECOVERY_NO_STORE);
                case NO_SURVIVOR -> new ApiException(RequestErrors.RECOVERY_NO_SURVIVOR);
                case STORE_UNKNOWN -> new ApiException(RequestErrors.RECOVERY_STORE_UNKNOWN, store);
                case STORE_CONNECTED ->
                        new ApiException(RequestErrors.RECOVERY_STORE_CONNECTED, store);
                case STORES_UNREGISTERED ->
                        new ApiException(RequestErrors.RECOVERY_STORES_UNREGISTERED, store);
            };
        }
    }

    /**
     * Logs the recovery events, skipping the first {@code known}. Must be called on the "regions"
     * thread.
     */
    static void log(UnsafeRecovery recovery, int known) {
        List<Event> events = recovery.events();
        for (Event event : events.subList(Math.min(known, events.size()), events.size())) {
            LOG.warn(
                    "{} {} {}",
                    event.info(),
                    Redaction.redact(event.actions()),
                    Redaction.redact(event.details()));
        }
    }
}
