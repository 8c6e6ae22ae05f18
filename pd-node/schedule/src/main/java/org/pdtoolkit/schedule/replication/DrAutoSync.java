package org.pdtoolkit.schedule.replication;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;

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
    private static final Optional<Transition> CONNECTED_ASYNC =
            Optional.of(new Transition(DrState.ASYNC, List.of(), true));

    private DrAutoSync() {}

    /**
     * A transition of the DR state. The target may equal the current state, which is then entered
     * again with a new list of available stores.
     */
    public record Transition(DrState to, List<Long> availableStores, boolean connected) {
        public Transition(DrState to, List<Long> availableStores) {
            this(to, availableStores, false);
        }

        /** Returns the status after this transition. */
        public DrStatus status(long id, long unixMillis) {
            return new DrStatus(to, id, unixMillis, availableStores, connected);
        }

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

    /**
     * Returns whether PD leaves {@code SYNC}, and so cuts off the DR zone, at this availability.
     */
    public static boolean leavesSync(DrAvailability outlook, DrZones places) {
        DrStatus sync = new DrStatus(DrState.SYNC, 0, 0, List.of());
        return next(sync, outlook, places, id -> true, () -> false, 0).isPresent();
    }

    /**
     * Returns the transition that a maintenance asks for, which needs no heartbeats as evidence. It
     * skips {@code ASYNC_WAIT}, in which TiKV waits for the DR zone but sends it nothing.
     */
    public static Optional<Transition> planned(DrStatus now, Collection<Store> stores) {
        boolean waits = now.state() == DrState.SYNC || now.state() == DrState.SYNC_RECOVER;
        return waits && held(stores) ? CONNECTED_ASYNC : Optional.empty();
    }

    /**
     * Like {@link #next}, but with two cases that PD lacks, in which the state is async and the DR
     * zone stays connected: a maintenance asks for it, or peers must be replaced while a part of
     * the DR zone runs. A store that is cut off would never get their snapshots.
     *
     * @param down returns whether a store has been silent for {@code max-store-down-time}
     * @param now the monotonic time of the store heartbeats
     */
    public static Optional<Transition> decide(
            SiteReplication mode,
            Collection<Store> stores,
            Collection<Rule> rules,
            BooleanSupplier recovered,
            Predicate<Store> down,
            long now,
            long unixMillis) {
        DrZones zones = mode.zones();
        Optional<Transition> planned = planned(mode.status(), stores);
        if (planned.isPresent() || !DrAvailability.known(stores, zones, now)) {
            return planned;
        }
        if (mode.status().connected()) {
            // A store may have stopped just before its maintenance ended.
            long recent = Math.min(zones.waitStoreMillis(), StoreAssessment.LATE_MILLIS);
            DrZones strict = new DrZones(zones.label(), zones.primary(), zones.dr(), recent, 0);
            return !held(stores) && DrAvailability.of(stores, rules, strict, now).bothVote()
                    ? everywhere(DrState.SYNC_RECOVER)
                    : Optional.empty();
        }
        DrAvailability outlook = DrAvailability.of(stores, rules, zones, now);
        List<Store> present = stores.stream().filter(store -> !store.removed()).toList();
        boolean drRuns =
                present.stream()
                        .anyMatch(store ->
                                mode.site(store.info()).equals(zones.dr())
                                        && store.silentMillis(now) < zones.waitStoreMillis());
        boolean repairs =
                !outlook.bothVote()
                        && present.stream().anyMatch(store -> !store.up() || down.test(store));
        if ((held(stores) && outlook.bothVote())
                || (mode.is(DrState.ASYNC)
                        && outlook.majority()
                        && drRuns
                        && (repairs || held(stores)))) {
            return CONNECTED_ASYNC;
        }
        return next(
                mode.status(),
                outlook,
                zones,
                id -> !mode.unaware().contains(id),
                recovered,
                unixMillis);
    }

    private static boolean held(Collection<Store> stores) {
        return stores.stream()
                .anyMatch(store -> store.inMaintenance() && store.maintenance().holdsAsync());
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
