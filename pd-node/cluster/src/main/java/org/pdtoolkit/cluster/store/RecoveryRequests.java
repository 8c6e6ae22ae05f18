package org.pdtoolkit.cluster.store;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.recovery.RecoveryRefused;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Event;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Request;
import org.pdtoolkit.wire.Redaction;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * How people steer unsafe recovery. The stores that are given up are removed for good first, and
 * that is durable: none of them may come back into what goes on without it.
 *
 * <p>Thread: any; never blocks.
 */
public final class RecoveryRequests {
    private static final Logger LOG = LogManager.getLogger(RecoveryRequests.class);

    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final LongSupplier unixNanos;

    /**
     * @param unixNanos wall clock: numbers rounds, so that they grow from leader to leader
     */
    public RecoveryRequests(PdScheduling cluster, StoreDirectory stores, LongSupplier unixNanos) {
        this.cluster = cluster;
        this.stores = stores;
        this.unixNanos = unixNanos;
    }

    /** Begins a recovery. */
    public CompletableFuture<Void> start(Request request) {
        return cluster.change(state -> decided(state, request));
    }

    private Change<Void> decided(Scheduling state, Request request) {
        refusing(() -> state.recovery().check(request));
        Change.Writes writes = new Change.Writes();
        for (long id : request.lostStores()) {
            Store gone =
                    stores.stored(id).toBuilder()
                            .setState(StoreState.Tombstone)
                            .setNodeState(NodeState.Removed)
                            .build();
            writes.put(Records.store(id), Bytes.wrap(gone.toByteArray()));
        }
        return writes.then(
                then -> {
                    refusing(() -> then.recovery().start(request, unixNanos.getAsLong()));
                    LOG.warn("unsafe recovery begins without stores {}", request.lostStores());
                    return null;
                });
    }

    /** Ends it early; fails when there is none. */
    public CompletableFuture<Void> abort() {
        return cluster.ask(
                state -> {
                    refusing(state.recovery()::abort);
                    LOG.warn("unsafe recovery is aborted");
                    return null;
                });
    }

    /** What has happened; empty when there was no recovery. */
    public CompletableFuture<List<Event>> show() {
        return cluster.ask(state -> state.recovery().show());
    }

    private static void refusing(Runnable request) {
        try {
            request.run();
        } catch (RecoveryRefused e) {
            String store = Long.toUnsignedString(e.storeId());
            throw switch (e.problem()) {
                case RUNNING -> new Refusal(RequestErrors.RECOVERY_RUNNING);
                case NOT_RUNNING -> new Refusal(RequestErrors.RECOVERY_NOT_RUNNING);
                case NO_STORE -> new Refusal(RequestErrors.RECOVERY_NO_STORE);
                case STORE_UNKNOWN -> new Refusal(RequestErrors.RECOVERY_STORE_UNKNOWN, store);
                case STORE_CONNECTED -> new Refusal(RequestErrors.RECOVERY_STORE_CONNECTED, store);
            };
        }
    }

    /** Logs what a heartbeat has moved on. Thread: "regions". */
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
