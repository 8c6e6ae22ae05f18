package org.pdtoolkit.schedule.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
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

    /** A store with fewer regions than this is assumed to belong to a new cluster. */
    private static final int NEW_STORE_REGIONS = 100;

    private static final long NEW_STORE_AVAILABLE_BYTES = 8L << 30;

    private static final List<State> STATES = List.of(State.values());

    @FunctionalInterface
    private interface Test {
        boolean rejects(Cluster cluster, Store store, Priority priority);
    }

    /**
     * A store state that disqualifies the store as a source or target, with the reason to report.
     */
    private enum State {
        REMOVED(Reason.STORE_REMOVED, (c, s, p) -> s.removed()),
        REMOVING(Reason.STORE_REMOVING, (c, s, p) -> s.removing()),
        MAINTENANCE(Reason.STORE_MAINTENANCE, (c, s, p) -> s.inMaintenance()),
        DOWN(Reason.STORE_DOWN, (c, s, p) -> down(c, s)),
        LEADER_OUT_PAUSED(Reason.STORE_REJECT_LEADER, (c, s, p) -> s.leaderOutPaused()),
        LEADER_IN_PAUSED(Reason.STORE_REJECT_LEADER, (c, s, p) -> s.leaderInPaused()),
        EVICTED(Reason.STORE_REJECT_LEADER, (c, s, p) -> s.evicted()),
        DISCONNECTED(Reason.STORE_DISCONNECTED, (c, s, p) -> s.disconnected(c.now())),
        /** The store's free space is unknown until its first heartbeat to this PD leader. */
        UNHEARD(Reason.STORE_DISCONNECTED, (c, s, p) -> s.inherited() && !s.hasHeartbeatInTerm()),
        BUSY(Reason.STORE_BUSY, (c, s, p) -> s.stats().busy()),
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

        State(Reason reason, Test test) {
            this.reason = reason;
            this.test = test;
        }
    }

    /**
     * The use for which a store is being considered. Each constant lists the store states that rule
     * out this use, in the order in which they are checked.
     */
    public enum Role {
        LEADER_SOURCE(State.REMOVED, State.DOWN, State.LEADER_OUT_PAUSED, State.DISCONNECTED),
        LEADER_TARGET(
                State.REMOVED,
                State.REMOVING,
                State.MAINTENANCE,
                State.DOWN,
                State.LEADER_IN_PAUSED,
                State.EVICTED,
                State.DISCONNECTED,
                State.BUSY,
                State.REJECTS_LEADERS),
        REGION_SOURCE(State.MAINTENANCE, State.BUSY, State.REMOVE_LIMIT, State.SNAPSHOTS),
        REGION_TARGET(
                State.REMOVED,
                State.REMOVING,
                State.MAINTENANCE,
                State.DOWN,
                State.DISCONNECTED,
                State.UNHEARD,
                State.BUSY,
                State.ADD_LIMIT,
                State.RESERVED,
                State.SNAPSHOTS,
                State.PENDING_PEERS),
        /**
         * The destination of a hot peer. Stores whose leaders are being evicted are also excluded.
         */
        HOT_REGION_TARGET(
                State.REMOVED,
                State.REMOVING,
                State.MAINTENANCE,
                State.DOWN,
                State.DISCONNECTED,
                State.BUSY,
                State.ADD_LIMIT,
                State.SNAPSHOTS,
                State.PENDING_PEERS,
                State.EVICTED),
        /**
         * The destination of a scattered peer or of a witness. Neither is an ordinary data move, so
         * store limits are not checked.
         */
        SCATTER_TARGET(
                State.REMOVED,
                State.REMOVING,
                State.MAINTENANCE,
                State.DOWN,
                State.DISCONNECTED,
                State.BUSY);

        private final List<State> states;

        Role(State... states) {
            this.states = List.of(states);
        }
    }

    private StoreFilter() {}

    /** Returns the first reason to exclude the store, or null if it passes. */
    public static Reason check(Cluster cluster, Store store, Role role, Priority priority) {
        for (State state : role.states) {
            if (state.test.rejects(cluster, store, priority)) {
                return state.reason;
            }
        }
        return null;
    }

    /**
     * Like {@link #check}, but ignores temporary store states such as busy, throttled or
     * disconnected.
     */
    public static Reason checkPermanent(Cluster cluster, Store store, Role role) {
        for (State state : role.states) {
            if (!state.reason.temporary() && state.test.rejects(cluster, store, Priority.LOW)) {
                return state.reason;
            }
        }
        return null;
    }

    /** Returns whether the store is still in a state for which a repair skipped it. */
    public static boolean applies(Cluster cluster, Store store, Reason reason) {
        for (State state : STATES) {
            if (state.reason == reason && state.test.rejects(cluster, store, Priority.HIGH)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the store has sent no heartbeat for {@code max-store-down-time}, so that its
     * peers must be replaced.
     */
    public static boolean down(Cluster cluster, Store store) {
        return store.silentMillis(cluster.now())
                > cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME);
    }

    /**
     * Returns whether the store has too little free space for new peers. A store with few regions
     * and more than 8 GiB free is exempt; otherwise small disks in a new cluster would count as
     * full from the start.
     */
    public static boolean lowSpace(Cluster cluster, Store store) {
        long capacity = store.stats().capacityBytes();
        long available = store.stats().availableBytes();
        // The store's own count matters while the region cache is incomplete.
        int regions =
                Math.max(
                        cluster.regions().onStore(store.id()).count(), store.stats().regionCount());
        boolean fresh = available > NEW_STORE_AVAILABLE_BYTES && regions < NEW_STORE_REGIONS;
        return capacity != 0
                && !fresh
                && (double) available / capacity
                        < 1 - cluster.settings().ratio(Setting.LOW_SPACE_RATIO);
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
