package org.pdtoolkit.cluster.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.recovery.UnregisteredStores;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;

/**
 * Shows the {@link GcHold}, and ends it for an administrator.
 *
 * <p>A store that has restarted since the recovery has seen no safe point. PD still does not end
 * the hold when all its stores have restarted, because a store that joined after the backup may be
 * running out of its reach.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class GcHolds {
    private static final Logger LOG = LogManager.getLogger(GcHolds.class);

    private final SafePoints safePoints;
    private final PdScheduling cluster;

    /**
     * A hold that is in force.
     *
     * @param keyspaces the keyspaces whose safe point is withheld; {@link GcScope#NO_KEYSPACE}
     *     stands for unified GC
     * @param notRestarted the stores that may have seen a later safe point
     * @param settled false while the PD leader is too new to know all running stores
     */
    public record Status(
            GcHold hold, List<Long> keyspaces, List<Long> notRestarted, boolean settled) {}

    public GcHolds(SafePoints safePoints, PdScheduling cluster) {
        this.safePoints = safePoints;
        this.cluster = cluster;
    }

    /** Returns the hold, or empty if no safe point is withheld. */
    public CompletableFuture<Optional<Status>> status() {
        return safePoints
                .states(false)
                .thenApply(all -> all.stream().filter(one -> one.hold().isPresent()).toList())
                .thenCompose(held ->
                        held.isEmpty()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : cluster.query(state -> Optional.of(status(held, state))));
    }

    private static Status status(List<SafePoints.KeyspaceGcState> held, Scheduling state) {
        GcHold hold = held.get(0).hold().orElseThrow();
        UnregisteredStores unregistered = state.recovery().unregistered();
        List<Long> notRestarted = new ArrayList<>(unregistered.ids());
        for (Store store : state.cluster().stores().all()) {
            // Only PutStore sets the start time, and TiKV calls it only when it starts.
            if (!store.removed()
                    && !store.info().physicallyDestroyed()
                    && store.info().startSeconds() < hold.sinceMillis() / 1_000) {
                notRestarted.add(store.id());
            }
        }
        notRestarted.sort(Long::compareUnsigned);
        return new Status(
                hold,
                held.stream().map(SafePoints.KeyspaceGcState::keyspaceId).toList(),
                notRestarted,
                unregistered.settled());
    }

    /**
     * Ends the hold of all keyspaces, and returns whether one was in force. Fails with an {@link
     * ApiException} unless every store has restarted since the recovery.
     *
     * @param force skips the check of the stores
     */
    public CompletableFuture<Boolean> release(boolean force) {
        return status().thenCompose(status -> {
            if (status.isEmpty()) {
                return CompletableFuture.completedFuture(false);
            }
            if (!force) {
                requireRestarted(status.get());
            }
            return safePoints.releaseHold().thenApply(done -> released(force));
        });
    }

    private static boolean released(boolean force) {
        LOG.warn("an administrator ended the hold of the GC safe point: force={}", force);
        return true;
    }

    private static void requireRestarted(Status status) {
        if (!status.notRestarted().isEmpty()) {
            throw new ApiException(
                    DataErrors.GC_HOLD_STORES_RUNNING,
                    status.notRestarted().stream()
                            .map(Long::toUnsignedString)
                            .collect(Collectors.joining(", ")));
        }
        if (!status.settled()) {
            throw new ApiException(DataErrors.GC_HOLD_LEADER_NEW);
        }
    }
}
