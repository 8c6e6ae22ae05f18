package org.pdtoolkit.schedule.replication;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The state machine of dr-auto-sync, for a cluster with a primary zone and a DR zone.
 *
 * <pre>
 *   SYNC          to ASYNC_WAIT    when the DR zone fails
 *   ASYNC_WAIT    to SYNC          when the DR zone is back
 *   ASYNC_WAIT    to ASYNC         when the primary stores have acknowledged the state
 *   ASYNC         to SYNC_RECOVER  when the DR zone is back
 *   SYNC_RECOVER  to SYNC          when all regions are replicated to both zones
 *   SYNC_RECOVER  to ASYNC         when the DR zone fails again
 * </pre>
 *
 * <p>Without a majority the state does not change, because the primary zone could not continue
 * alone. When the available primary stores change, the state is entered again, so that the new
 * stores also acknowledge it.
 *
 * <p>Source: {@code tickUpdateState} in PD's {@code pkg/replication/replication_mode.go}.
 */
public final class DrAutoSync {
    private DrAutoSync() {}

    /**
     * A transition of the DR state. The target may equal the current state, which is then entered
     * again with a new list of available stores.
     */
    public record Transition(DrState to, List<Long> availableStores) {
        public Transition {
            availableStores = List.copyOf(availableStores);
        }
    }

    /**
     * Returns the next DR state transition, or empty if none is due.
     *
     * @param knows returns whether a store has acknowledged the current DR state
     * @param recovered returns whether all regions are replicated to both zones; called only in
     *     {@code SYNC_RECOVER}
     * @param unixMillis the current time
     */
    public static Optional<Transition> next(
            DrStatus now,
            DrAvailability outlook,
            DrZones places,
            Predicate<Long> knows,
            BooleanSupplier recovered,
            long unixMillis) {
        boolean alone = !outlook.bothVote() && outlook.majority();
        boolean otherStores = !now.availableStores().equals(outlook.primaryUp());
        return switch (now.state()) {
            case SYNC -> alone ? among(DrState.ASYNC_WAIT, outlook) : Optional.empty();
            case ASYNC_WAIT -> {
                if (outlook.bothVote()) {
                    yield everywhere(DrState.SYNC);
                }
                if (otherStores) {
                    yield among(DrState.ASYNC_WAIT, outlook);
                }
                yield allAcknowledged(outlook, knows)
                        ? among(DrState.ASYNC, outlook)
                        : Optional.empty();
            }
            case ASYNC -> {
                if (outlook.bothVote()
                        && unixMillis - now.sinceMillis() > places.waitRecoverMillis()) {
                    yield everywhere(DrState.SYNC_RECOVER);
                }
                yield otherStores && allAcknowledged(outlook, knows)
                        ? among(DrState.ASYNC, outlook)
                        : Optional.empty();
            }
            case SYNC_RECOVER -> {
                if (alone) {
                    yield among(DrState.ASYNC, outlook);
                }
                yield recovered.getAsBoolean() ? everywhere(DrState.SYNC) : Optional.empty();
            }
        };
    }

    private static boolean allAcknowledged(DrAvailability outlook, Predicate<Long> knows) {
        return outlook.primaryUp().stream().allMatch(knows);
    }

    private static Optional<Transition> among(DrState to, DrAvailability outlook) {
        return Optional.of(new Transition(to, outlook.primaryUp()));
    }

    private static Optional<Transition> everywhere(DrState to) {
        return Optional.of(new Transition(to, List.of()));
    }
}
