package org.pdtoolkit.ctl.client;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One item of PD's store list.
 *
 * @param item the JSON, with the fields {@code store} and {@code status}
 */
public record StoreStatus(Object item) {
    /** Reads all stores, including tombstones, by id. */
    public static SortedMap<Long, StoreStatus> readAll(PdClient client) {
        SortedMap<Long, StoreStatus> stores = new TreeMap<>(Long::compareUnsigned);
        Object list = Json.parse(client.get("get the stores", StoreLiveness.PATH).body());
        for (Object item : Json.list(list, "stores")) {
            StoreStatus store = new StoreStatus(item);
            stores.put(store.id(), store);
        }
        return stores;
    }

    /**
     * Returns a store of a list.
     *
     * @throws CtlException if the store is unknown or a tombstone
     */
    public static StoreStatus require(Map<Long, StoreStatus> stores, long id) {
        StoreStatus store = stores.get(id);
        if (store == null || store.isTombstone()) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "store "
                            + Long.toUnsignedString(id)
                            + (store == null ? " does not exist" : " is a tombstone"),
                    "list the store ids with 'pdctl store'");
        }
        return store;
    }

    /** Returns a store id as a JSON number. */
    public static Json.Num json(long id) {
        return new Json.Num(Long.toUnsignedString(id));
    }

    public long id() {
        return JsonNumbers.unsigned(meta(), "id");
    }

    /** Returns {@code store} and the id, for messages. */
    public String name() {
        return "store " + Json.text(meta(), "id");
    }

    public String address() {
        return Json.text(meta(), "address");
    }

    public String statusAddress() {
        return Json.text(meta(), "status_address");
    }

    public boolean isTombstone() {
        return state().equals("Tombstone");
    }

    /** Returns whether PD shows the store as Disconnected or Down. */
    public boolean isSilent() {
        return state().equals("Disconnected") || state().equals("Down");
    }

    /** Returns the Unix time of the store's last start, by the store's clock. */
    public long startTime() {
        return JsonNumbers.unsigned(meta(), "start_timestamp");
    }

    /** Returns the time of the last heartbeat in nanoseconds, by the PD leader's clock. */
    long lastHeartbeat() {
        return JsonNumbers.unsigned(meta(), "last_heartbeat");
    }

    public long leaderCount() {
        return JsonNumbers.unsigned(status(), "leader_count");
    }

    /**
     * Returns whether TiKV reports itself busy, as it does after a start until it has caught up.
     */
    boolean isBusy() {
        return Boolean.TRUE.equals(Json.field(status(), "is_busy"));
    }

    /** Returns the labels, sorted by key. */
    public Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Object label : Json.list(meta(), "labels")) {
            labels.put(Json.text(label, "key"), Json.text(label, "value"));
        }
        return Collections.unmodifiableMap(labels);
    }

    public String state() {
        return Json.text(meta(), "state_name");
    }

    private Object meta() {
        return Json.field(item, "store");
    }

    private Object status() {
        return Json.field(item, "status");
    }
}
