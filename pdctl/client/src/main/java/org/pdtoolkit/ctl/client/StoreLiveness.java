package org.pdtoolkit.ctl.client;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which stores are alive from their heartbeats.
 *
 * <p>A store's {@code state_name} is not enough: it stays {@code Offline} when a store dies while
 * it is drained, and a new PD leader has received no heartbeats yet.
 *
 * @param states the state of each store, by id
 * @param stores the items of the store list, including tombstones, by id
 */
public record StoreLiveness(Map<Long, State> states, Map<Long, Object> stores) {
    /** The store list, including tombstones, on which regions may still have peers. */
    public static final String PATH = "/pd/api/v1/stores?state=0&state=1&state=2";

    /** PD calls a store disconnected after this time without a heartbeat. */
    private static final long SILENT_MILLIS = 20_000;

    /** PD persists the time of a store's last heartbeat at this interval. */
    private static final long PERSIST_MILLIS = 300_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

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
        return of(client, Json.parse(client.get("get the stores", PATH).body()));
    }

    /**
     * Evaluates a store list that the caller has read. Sends a request only if the age of the PD
     * leader matters.
     */
    public static StoreLiveness of(PdClient client, Object storeList) {
        Map<Long, Object> stores = new TreeMap<>(Long::compareUnsigned);
        for (Object item : Json.list(storeList, "stores")) {
            stores.put(JsonNumbers.unsigned(Json.field(item, "store"), "id"), item);
        }
        // Prefer the newest heartbeat of a live store as the current time, because the local clock
        // may differ from the leader's.
        long newest = newestHeartbeatMillis(stores);
        long now = newest > 0 ? newest : client.now().toEpochMilli();
        Map<Long, State> states = new TreeMap<>(Long::compareUnsigned);
        Duration leaderAge = null;
        for (Map.Entry<Long, Object> store : stores.entrySet()) {
            Object item = store.getValue();
            long silence = now - heartbeatMillis(item);
            State state = state(item, silence);
            if (state == State.UNKNOWN && !stateName(item).equals("Up")) {
                leaderAge = leaderAge == null ? leaderAge(client, now) : leaderAge;
                // An original PD does not report the leader's age. There, a heartbeat from any
                // other store shows that stores have had the time to find the leader.
                boolean overdue =
                        leaderAge.isNegative()
                                ? newest > 0 || silence > PERSIST_MILLIS + SILENT_MILLIS
                                : leaderAge.toMillis() > SILENT_MILLIS
                                        || !stateName(item).equals("Offline");
                state = overdue ? State.SILENT : State.UNKNOWN;
            }
            states.put(store.getKey(), state);
        }
        return new StoreLiveness(states, stores);
    }

    /** Returns the ids of the stores in a state, in ascending order. */
    public List<Long> in(State state) {
        return states.keySet().stream().filter(id -> states.get(id) == state).toList();
    }

    /** Returns whether a store is silent, a tombstone, or not known to PD at all. */
    public boolean dead(long store) {
        State state = states.get(store);
        return state != State.LIVE && state != State.UNKNOWN;
    }

    /** Returns the time of a store's last heartbeat, by the PD leader's clock. */
    long lastHeartbeatMillis(long store) {
        return heartbeatMillis(stores.get(store));
    }

    /** Returns the time of the newest heartbeat of a live store, or 0 if there is none. */
    static long newestHeartbeatMillis(Map<Long, Object> stores) {
        long newest = 0;
        for (Object item : stores.values()) {
            if (stateName(item).equals("Up") && hasStatistics(item)) {
                newest = Math.max(newest, heartbeatMillis(item));
            }
        }
        return newest;
    }

    private static State state(Object item, long silenceMillis) {
        boolean recent = silenceMillis <= SILENT_MILLIS;
        return switch (stateName(item)) {
            case "Tombstone" -> State.TOMBSTONE;
            case "Up" -> hasStatistics(item) || recent ? State.LIVE : State.UNKNOWN;
            case "Offline" ->
                    recent ? State.LIVE : hasStatistics(item) ? State.SILENT : State.UNKNOWN;
            default -> hasStatistics(item) ? State.SILENT : State.UNKNOWN;
        };
    }

    /** Returns the time since the last election, or a negative duration if PD does not tell. */
    private static Duration leaderAge(PdClient client, long now) {
        try {
            String body = client.get("get the elections", Members.PATH + "/elections").body();
            if (Json.parse(body) instanceof List<?> elections && !elections.isEmpty()) {
                Instant elected = Instant.parse(Json.text(elections.get(0), "time"));
                return Duration.ofMillis(Math.max(0, now - elected.toEpochMilli()));
            }
        } catch (CtlException | DateTimeParseException e) {
            Cancellation.check();
        }
        return Duration.ofMillis(-1);
    }

    private static String stateName(Object item) {
        return Json.text(Json.field(item, "store"), "state_name");
    }

    private static long heartbeatMillis(Object item) {
        return JsonNumbers.unsigned(Json.field(item, "store"), "last_heartbeat") / NANOS_PER_MILLI;
    }

    /** Returns whether the current leader has received a heartbeat; statistics are not stored. */
    private static boolean hasStatistics(Object item) {
        return !Json.text(Json.field(item, "status"), "capacity").equals("0B");
    }
}
