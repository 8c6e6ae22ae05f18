package org.pdtoolkit.ctl.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;

/**
 * Decides which stores are alive from their heartbeats.
 *
 * <p>A store's {@code state_name} is not enough: it stays {@code Offline} when a store dies while
 * it is drained, and a new PD leader has received no heartbeats yet.
 *
 * @param states the state of each store, by id
 * @param stores the stores, including tombstones, by id
 */
public record StoreLiveness(
        Map<Long, State> states,
        Map<Long, StoreStatus> stores,
        UnregisteredStores unregistered,
        List<RefusedStore> refused) {

    /** What to do if {@link #allSilent}. */
    public static final String ALL_SILENT_STEP =
            "check on one store's host whether TiKV runs. If it does, its log names the PD"
                    + " addresses that it tries: restore the network or the certificates, or"
                    + " restart the stores one by one with the present client URLs in --pd. If it"
                    + " does not, start the stores. Delete no store";

    /** What to do about the {@link #stalled} stores. */
    public static final String STALLED_STEP =
            "check the disk and TiKV's log there, and restart TiKV if it does not recover. Stop no"
                    + " other store meanwhile";

    /** PD calls a store disconnected after this time without a heartbeat. */
    private static final long SILENT_MILLIS = Store.DISCONNECTED_MILLIS;

    /** PD persists the time of a store's last heartbeat at this interval. */
    private static final long PERSIST_MILLIS = 300_000;

    /** Whether a store sends heartbeats. */
    public enum State {
        LIVE,
        /** The PD leader is new and has not yet received a heartbeat from the store. */
        UNKNOWN,
        SILENT,
        TOMBSTONE
    }

    /**
     * Reads the stores.
     *
     * @throws CtlException if the request fails, also before the cluster is bootstrapped
     */
    public static StoreLiveness read(PdClient client) {
        return of(client, client.get("get the stores", StoreStatus.ALL));
    }

    /**
     * Evaluates a store list that the caller has read. Sends a request only if the age of the PD
     * leader matters.
     */
    public static StoreLiveness of(PdClient client, StoreApi.Stores storeList) {
        Map<Long, StoreStatus> stores = StoreStatus.byId(storeList);
        // Prefer the newest heartbeat of a live store as the current time, because the local clock
        // may differ from the leader's.
        long newest = newestHeartbeatMillis(stores);
        long now = newest > 0 ? newest : client.now().toEpochMilli();
        Map<Long, State> states = new TreeMap<>(Long::compareUnsigned);
        Duration leaderAge = null;
        for (StoreStatus store : stores.values()) {
            long silence = now - store.lastHeartbeatMillis();
            State state = state(store, silence);
            if (state == State.LIVE && !store.hasStatistics()) {
                // A heartbeat to the previous leader does not show whether the store is stalled.
                leaderAge = leaderAge == null ? leaderAge(client, now) : leaderAge;
                if (!leaderAge.isNegative() && silence > leaderAge.toMillis()) {
                    state = State.UNKNOWN;
                }
            }
            if (state == State.UNKNOWN && !store.state().equals("Up")) {
                leaderAge = leaderAge == null ? leaderAge(client, now) : leaderAge;
                // An original PD does not report the leader's age. There, a heartbeat from any
                // other store shows that stores have had the time to find the leader.
                boolean overdue =
                        leaderAge.isNegative()
                                ? newest > 0 || silence > PERSIST_MILLIS + SILENT_MILLIS
                                : leaderAge.toMillis() > SILENT_MILLIS
                                        || !store.state().equals("Offline");
                state = overdue ? State.SILENT : State.UNKNOWN;
            }
            states.put(store.id(), state);
        }
        return new StoreLiveness(
                states, stores, UnregisteredStores.of(storeList), RefusedStore.list(storeList));
    }

    public StoreStatus get(long id) {
        return stores.get(id);
    }

    /** Assesses a store as the PD leader would, except for its maintenance. */
    public StoreAssessment assess(long id) {
        return facts(id, Settings.DEFAULTS, 0).build();
    }

    /**
     * Returns the facts about a store, to which the caller may add.
     *
     * @param unheardMillis how long the caller itself has waited for the store's next heartbeat
     */
    public StoreAssessment.Builder facts(long id, Settings settings, long unheardMillis) {
        long silence =
                Math.max(
                        unheardMillis,
                        newestHeartbeatMillis(stores) - get(id).lastHeartbeatMillis());
        // PD's own verdict on whether the store is silent prevails over this estimate.
        return get(id).facts(settings)
                .heard(states.get(id) != State.UNKNOWN)
                .silentMillis(
                        dead(id)
                                ? Math.max(silence, SILENT_MILLIS + 1)
                                : Math.min(silence, SILENT_MILLIS));
    }

    /** Returns the ids of the stores in a state, in ascending order. */
    public List<Long> in(State state) {
        return states.keySet().stream().filter(id -> states.get(id) == state).toList();
    }

    /** Like {@link #in}, but without TiFlash, which holds no voters. */
    public List<Long> tikvIn(State state) {
        return in(state).stream().filter(id -> !get(id).info().tiflash()).toList();
    }

    /** Returns whether a store is silent, a tombstone, or not known to PD at all. */
    public boolean dead(long store) {
        State state = states.get(store);
        return state != State.LIVE && state != State.UNKNOWN;
    }

    /**
     * Returns whether no TiKV store is heard. The stores may then run and serve, but have lost
     * their way to PD, so nothing is known about their regions.
     */
    public boolean allSilent() {
        return !tikvIn(State.SILENT).isEmpty()
                && tikvIn(State.LIVE).isEmpty()
                && tikvIn(State.UNKNOWN).isEmpty()
                && Collections.disjoint(lockedOut(), tikvIn(State.SILENT))
                && unregistered.ids().isEmpty();
    }

    /** Returns the stores that are silent only because PD refuses their registration. */
    public List<Long> lockedOut() {
        return in(State.SILENT).stream()
                .filter(id -> refused.stream().anyMatch(store -> store.is(id)))
                .toList();
    }

    /** Returns the stores that send heartbeats although their Raft loop hangs. */
    public List<Long> stalled() {
        return in(State.LIVE).stream().filter(this::stopped).toList();
    }

    /** Like {@link StoreAssessment#stopped}, for a store id. */
    public boolean stopped(long store) {
        return dead(store) ? !unregistered.connected().contains(store) : get(store).isStalled();
    }

    /** Returns the time of the newest heartbeat of a live store, or 0 if there is none. */
    private static long newestHeartbeatMillis(Map<Long, StoreStatus> stores) {
        long newest = 0;
        for (StoreStatus store : stores.values()) {
            if (store.state().equals("Up") && store.hasStatistics()) {
                newest = Math.max(newest, store.lastHeartbeatMillis());
            }
        }
        return newest;
    }

    private static State state(StoreStatus store, long silenceMillis) {
        boolean recent = silenceMillis <= SILENT_MILLIS;
        return switch (store.state()) {
            case "Tombstone" -> State.TOMBSTONE;
            case "Up" -> store.hasStatistics() || recent ? State.LIVE : State.UNKNOWN;
            case "Offline" ->
                    recent ? State.LIVE : store.hasStatistics() ? State.SILENT : State.UNKNOWN;
            default -> store.hasStatistics() ? State.SILENT : State.UNKNOWN;
        };
    }

    /** Returns the time since the last election, or a negative duration if PD does not tell. */
    static Duration leaderAge(PdClient client, long now) {
        try {
            List<RaftApi.Election> elections = client.get("get the elections", RaftApi.ELECTIONS);
            if (!elections.isEmpty()) {
                Instant elected = elections.getFirst().time();
                return Duration.ofMillis(Math.max(0, now - elected.toEpochMilli()));
            }
        } catch (CtlException e) {
            Cancellation.check();
        }
        return Duration.ofMillis(-1);
    }
}
