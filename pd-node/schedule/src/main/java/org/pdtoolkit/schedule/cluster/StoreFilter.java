package org.pdtoolkit.schedule.cluster;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

/**
 * Checks whether a store's state allows it to be the source or target of leaders and regions.
 * Location and placement rules are not checked here.
 */
public final class StoreFilter {
    /** The store label that reserves a store for the use named by its value. */
    public static final String SPECIAL_USE = "specialUse";

    public static final String HOT_REGION_USE = "hotRegion";
    public static final String RESERVED_USE = "reserved";

    private static final List<String> SPECIAL_USES = List.of(HOT_REGION_USE, RESERVED_USE);

    /** The reason to report for each state of an assessment, in the order of precedence. */
    private static final List<Map.Entry<State, Reason>> REASONS =
            List.of(
                    Map.entry(State.TOMBSTONE, Reason.STORE_REMOVED),
                    Map.entry(State.LEAVING, Reason.STORE_REMOVING),
                    Map.entry(State.MAINTENANCE, Reason.STORE_MAINTENANCE),
                    Map.entry(State.DOWN, Reason.STORE_DOWN),
                    Map.entry(State.EVICTED, Reason.STORE_REJECT_LEADER),
                    Map.entry(State.SILENT, Reason.STORE_DISCONNECTED),
                    Map.entry(State.UNHEARD, Reason.STORE_UNHEARD),
                    Map.entry(State.FULL, Reason.STORE_LOW_SPACE),
                    Map.entry(State.CATCHING_UP, Reason.STORE_BUSY),
                    Map.entry(State.BUSY, Reason.STORE_BUSY));

    @FunctionalInterface
    private interface Test {
        boolean rejects(Cluster cluster, Store store, Priority priority);
    }

    /** A limit or a setting that disqualifies a store, whatever its state. */
    private enum Limit {
        LEADER_OUT_PAUSED(Reason.STORE_REJECT_LEADER, (c, s, p) -> s.leaderOutPaused()),
        /** Unlike {@link State#EVICTED}, this leaves out an administrator's eviction. */
        FLAGGED(Reason.STORE_REJECT_LEADER, (c, s, p) -> s.evicted()),
        REMOVE_LIMIT(
                Reason.STORE_REMOVE_PEER_THROTTLED,
                (c, s, p) -> overLimit(c, s, Change.REMOVE_PEER, p)),
        ADD_LIMIT(
                Reason.STORE_ADD_PEER_THROTTLED, (c, s, p) -> overLimit(c, s, Change.ADD_PEER, p)),
        RESERVED(
                Reason.STORE_ADD_PEER_THROTTLED,
                (c, s, p) -> p.compareTo(Priority.HIGH) < 0 && s.reservedForRepair(c.now())),
        SNAPSHOTS(Reason.STORE_SNAPSHOT_THROTTLED, (c, s, p) -> tooManySnapshots(c, s)),
        PENDING_PEERS(Reason.STORE_PENDING_PEER_THROTTLED, (c, s, p) -> tooManyPending(c, s)),
        REJECTS_LEADERS(Reason.STORE_REJECT_LEADER, (c, s, p) -> rejectsLeaders(c, s));

        private final Reason reason;
        private final Test test;

        Limit(Reason reason, Test test) {
            this.reason = reason;
            this.test = test;
        }
    }

    private static final List<Limit> LIMITS = List.of(Limit.values());

    /**
     * The use for which a store is being considered, with the states and limits that rule it out.
     * No role excludes a store that is only low on space: the checkers do that, while balancing may
     * still relieve a fuller store.
     */
    public enum Role {
        LEADER_SOURCE(
                EnumSet.of(State.TOMBSTONE, State.DOWN, State.SILENT, State.UNHEARD)::contains,
                Limit.LEADER_OUT_PAUSED),
        LEADER_TARGET(State::preventsLeader, Limit.REJECTS_LEADERS),
        /** The destination of a leader, whatever the store's label properties. */
        GRANTED_LEADER_TARGET(State::preventsLeader),
        REGION_SOURCE(
                EnumSet.of(State.MAINTENANCE, State.CATCHING_UP, State.BUSY)::contains,
                Limit.REMOVE_LIMIT,
                Limit.SNAPSHOTS),
        REGION_TARGET(
                StoreFilter::preventsCopy,
                Limit.ADD_LIMIT,
                Limit.RESERVED,
                Limit.SNAPSHOTS,
                Limit.PENDING_PEERS),
        /**
         * The destination of a hot peer. Stores whose leaders are being evicted are also excluded.
         */
        HOT_REGION_TARGET(
                StoreFilter::preventsCopy,
                Limit.ADD_LIMIT,
                Limit.SNAPSHOTS,
                Limit.PENDING_PEERS,
                Limit.FLAGGED),
        /**
         * The destination of a scattered peer or of a witness. Neither is an ordinary data move, so
         * store limits are not checked.
         */
        SCATTER_TARGET(StoreFilter::preventsCopy);

        private final Predicate<State> excludes;
        private final List<Limit> limits;

        Role(Predicate<State> excludes, Limit... limits) {
            this.excludes = excludes;
            this.limits = List.of(limits);
        }
    }

    private StoreFilter() {}

    private static boolean preventsCopy(State state) {
        return state.preventsPeer() || state == State.FULL;
    }

    /** Returns the first reason to exclude the store, or null if it passes. */
    public static Reason check(Cluster cluster, Store store, Role role, Priority priority) {
        return first(cluster, store, role, priority, reason -> true);
    }

    /**
     * Like {@link #check}, but ignores temporary store states such as busy, throttled or
     * disconnected.
     */
    public static Reason checkPermanent(Cluster cluster, Store store, Role role) {
        return first(cluster, store, role, Priority.LOW, reason -> !reason.temporary());
    }

    /** Returns whether a temporary state keeps peers off the store, other than its rate limit. */
    public static boolean obstructed(Cluster cluster, Store store) {
        Predicate<Reason> counts =
                reason -> reason.temporary() && reason != Reason.STORE_ADD_PEER_THROTTLED;
        return first(cluster, store, Role.REGION_TARGET, Priority.HIGH, counts) != null;
    }

    private static Reason first(
            Cluster cluster, Store store, Role role, Priority priority, Predicate<Reason> counts) {
        StoreAssessment known = cluster.assess(store);
        for (int i = 0; !known.healthy() && i < REASONS.size(); i++) {
            State state = REASONS.get(i).getKey();
            if (known.is(state)
                    && role.excludes.test(state)
                    && counts.test(REASONS.get(i).getValue())
                    && !exempt(cluster, store, role, state)) {
                return REASONS.get(i).getValue();
            }
        }
        for (Limit limit : role.limits) {
            if (counts.test(limit.reason) && limit.test.rejects(cluster, store, priority)) {
                return limit.reason;
            }
        }
        return null;
    }

    private static boolean exempt(Cluster cluster, Store store, Role role, State state) {
        return switch (state) {
            // As in PD, a registration or a recent persisted heartbeat shows that the store runs. A
            // repair also needs its free space, which is not persisted.
            case UNHEARD ->
                    !store.disconnected(cluster.now())
                            && (role != Role.REGION_TARGET || !store.inherited());
            // TiKV moves leaders between full stores, so evictions work if all stores are full.
            case FULL -> !cluster.assess(store).outOfSpace() || allOutOfSpace(cluster, store);
            default -> false;
        };
    }

    private static boolean allOutOfSpace(Cluster cluster, Store like) {
        return cluster.stores().all().stream()
                .filter(other -> other.info().tiflash() == like.info().tiflash())
                .map(cluster::assess)
                .allMatch(other -> !other.connected() || other.outOfSpace());
    }

    /** Returns whether the store is still in a state for which a repair skipped it. */
    public static boolean applies(Cluster cluster, Store store, Reason reason) {
        for (Limit limit : LIMITS) {
            if (limit.reason == reason && limit.test.rejects(cluster, store, Priority.HIGH)) {
                return true;
            }
        }
        for (Map.Entry<State, Reason> state : REASONS) {
            if (state.getValue() == reason && cluster.assess(store).is(state.getKey())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the store is {@link State#DOWN}, so that its peers must be replaced. */
    public static boolean down(Cluster cluster, Store store) {
        return cluster.assess(store).is(State.DOWN);
    }

    /** Returns whether the store is {@link State#LOW_SPACE}, so that repairs give it no peers. */
    public static boolean lowSpace(Cluster cluster, Store store) {
        return cluster.assess(store).is(State.LOW_SPACE);
    }

    /** Returns whether the store has a label with the {@code reject-leader} property. */
    public static boolean rejectsLeaders(Cluster cluster, Store store) {
        List<String> rejected = cluster.settings().strings(Setting.REJECT_LEADER_LABELS);
        if (rejected.isEmpty()) {
            return false;
        }
        for (Map.Entry<String, String> label : store.info().labels().entrySet()) {
            if (rejected.contains(label.getKey() + "=" + label.getValue())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the reason to exclude a target store that is reserved for a special use, or null if
     * it passes.
     *
     * @param allowed the special uses that the caller accepts
     */
    public static Reason specialTarget(Store store, String... allowed) {
        String use = store.info().label(SPECIAL_USE);
        boolean kept = SPECIAL_USES.contains(use) && !Arrays.asList(allowed).contains(use);
        return kept ? Reason.STORE_NOT_MATCH_RULE : null;
    }

    /**
     * Like {@link #specialTarget}, for a source store. A store that is low on space always passes.
     */
    public static Reason specialSource(Cluster cluster, Store store, String... allowed) {
        return lowSpace(cluster, store) ? null : specialTarget(store, allowed);
    }

    private static boolean overLimit(Cluster c, Store store, Change change, Priority priority) {
        return !c.limits().allows(store.id(), change, StoreLimits.REGION_COST, priority);
    }

    private static boolean tooManySnapshots(Cluster cluster, Store store) {
        long most = cluster.settings().count(Setting.MAX_SNAPSHOT_COUNT);
        return store.stats().sendingSnapshots() > most || store.stats().receivingSnapshots() > most;
    }

    private static boolean tooManyPending(Cluster cluster, Store store) {
        long most = cluster.settings().count(Setting.MAX_PENDING_PEER_COUNT);
        return most > 0
                && cluster.regions().onStore(store.id()).count(StoreRegions.Part.PENDING) > most;
    }
}
