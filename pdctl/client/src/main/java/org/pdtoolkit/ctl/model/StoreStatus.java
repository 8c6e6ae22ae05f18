package org.pdtoolkit.ctl.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreKind;

/**
 * One item of PD's store list.
 *
 * @param item the JSON, with the fields {@code store} and {@code status}
 */
public record StoreStatus(Object item) {
    /** The store list, including tombstones, on which regions may still have peers. */
    public static final String PATH = "/pd/api/v1/stores?state=0&state=1&state=2";

    /** The labels that only the store itself sets. */
    public static final Set<String> RESERVED_LABELS = StoreKind.LABELS;

    static final String STATE = "state_name";

    /** Reads all stores, including tombstones, by id. */
    public static SortedMap<Long, StoreStatus> readAll(PdClient client) {
        return byId(client.json("get the stores", PATH));
    }

    /** Reads one store. */
    public static StoreStatus read(PdClient client, String id) {
        return new StoreStatus(client.json("get store " + id, "/pd/api/v1/store/" + id));
    }

    /** Reads the stores that are not tombstones, in PD's order. */
    public static List<StoreStatus> readListed(PdClient client) {
        return list(client.json("get the stores", "/pd/api/v1/stores"));
    }

    /** Returns the stores of a response, which is a store list or a single store. */
    public static List<StoreStatus> list(Object response) {
        return Json.field(response, "store") == null
                ? Fields.list(response, "stores").stream().map(StoreStatus::new).toList()
                : List.of(new StoreStatus(response));
    }

    static SortedMap<Long, StoreStatus> byId(Object response) {
        SortedMap<Long, StoreStatus> stores = new TreeMap<>(Long::compareUnsigned);
        list(response).forEach(store -> stores.put(store.id(), store));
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
    public static JsonNumber json(long id) {
        return JsonNumber.unsigned(id);
    }

    public long id() {
        return Fields.unsigned(meta(), "id");
    }

    public String idText() {
        return Json.text(meta(), "id");
    }

    /** Returns {@code store} and the id, for messages. */
    public String name() {
        return "store " + idText();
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

    /** Returns whether the store is being drained. It stays Offline if it dies meanwhile. */
    public boolean isOffline() {
        return state().equals("Offline");
    }

    /** Returns whether the store is neither being removed nor removed. */
    public boolean stays() {
        return !isOffline() && !isTombstone();
    }

    /** Returns whether PD shows the store as Disconnected or Down. */
    public boolean isSilent() {
        return state().equals("Disconnected") || state().equals("Down");
    }

    /** Returns the Unix time of the store's last start, by the store's clock. */
    public long startTime() {
        return Fields.unsignedOrZero(meta(), "start_timestamp");
    }

    /** Returns the time of the last heartbeat, by the PD leader's clock. */
    public long lastHeartbeatMillis() {
        return lastHeartbeat() / 1_000_000;
    }

    /** Returns the time of the last heartbeat in nanoseconds, by the PD leader's clock. */
    long lastHeartbeat() {
        return Fields.unsignedOrZero(meta(), "last_heartbeat");
    }

    public long leaderCount() {
        return Fields.unsigned(status(), "leader_count");
    }

    /**
     * Returns whether TiKV reports itself busy, as it does after a start until it has caught up.
     */
    boolean isBusy() {
        return Fields.flagOrFalse(status(), "is_busy");
    }

    public long regionCount() {
        return Fields.unsigned(status(), "region_count");
    }

    /** Returns a figure such as {@code region_score} or {@code leader_weight}. */
    public double figure(String name, double absent) {
        return Fields.decimalOr(status(), name, absent);
    }

    /** Returns {@code capacity}, {@code available} or {@code used_size}, as PD formats it. */
    public String size(String name) {
        return Fields.textOrEmpty(status(), name);
    }

    /** Returns a {@link #size} in bytes, with about four significant digits. */
    public long bytes(String name) {
        String size = Fields.text(status(), name);
        if (size.isEmpty() || !Character.isDigit(size.charAt(0))) {
            throw Fields.mistyped(name, size, "a size");
        }
        return (long) Sizes.bytes(size);
    }

    /** Returns the used share of the disk, or NaN if the store has not reported its capacity. */
    public double usedShare() {
        return bytes("capacity") == 0
                ? Double.NaN
                : 1 - (double) bytes("available") / bytes("capacity");
    }

    /** Returns whether this PD leader has received a heartbeat; statistics are not stored. */
    public boolean hasStatistics() {
        return !Fields.text(status(), "capacity").equals("0B");
    }

    /** Returns whether a scheduler keeps leaders off the store. */
    boolean refusesLeaders() {
        return Fields.flagOrFalse(status(), "pause_leader_transfer_in");
    }

    /** Returns the store's address, labels and state in the scheduler's type. */
    public StoreInfo info() {
        Map<String, String> labels = new LinkedHashMap<>();
        for (Object label : Fields.listOrEmpty(meta(), "labels")) {
            labels.put(Fields.textOrEmpty(label, "key"), Fields.textOrEmpty(label, "value"));
        }
        NodeState state =
                stays() ? NodeState.SERVING : isOffline() ? NodeState.REMOVING : NodeState.REMOVED;
        return StoreInfo.of(id(), address(), labels).withState(state);
    }

    /** Returns whether the store's Raft loop hangs, or may hang if the server does not say. */
    boolean isStalled() {
        return Json.field(status(), "is_stalled") == null
                ? StoreAssessment.mayBeSubstitute(isBusy(), (long) figure("slow_score", 0))
                : Fields.flag(status(), "is_stalled");
    }

    /** Adds what the store has reported about itself to an assessment. */
    StoreAssessment.Builder facts(Settings settings) {
        return StoreAssessment.builder(info(), settings)
                .space(bytes("capacity"), bytes("available"), (int) regionCount())
                .busy(isBusy(), lastHeartbeatMillis() - startTime() * 1_000)
                .slowScore((long) figure("slow_score", 0))
                .state(StoreAssessment.State.STALLED, isStalled())
                .state(StoreAssessment.State.EVICTED, refusesLeaders());
    }

    /** Returns the labels as {@code key=value}, in PD's order. */
    public List<String> labelTexts() {
        return info().labels().entrySet().stream().map(Object::toString).toList();
    }

    /** Returns the labels, sorted by key. */
    public Map<String, String> labels() {
        Map<String, String> labels = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        labels.putAll(info().labels());
        return Collections.unmodifiableMap(labels);
    }

    public String state() {
        return Fields.textOrEmpty(meta(), STATE);
    }

    /** Returns this store, and throws if the response lacks its state. */
    public StoreStatus requireState() {
        Fields.text(meta(), STATE);
        return this;
    }

    /** Returns the JSON of the stored record, for output that repeats its fields. */
    public Object meta() {
        return Fields.object(item, "store");
    }

    /** Returns the JSON of the statistics. */
    public Object status() {
        return Json.field(item, "status");
    }
}
