package org.pdtoolkit.ctl.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreKind;

/** One item of PD's store list. */
public record StoreStatus(StoreApi.Store item) {
    /** The store list, including tombstones, on which regions may still have peers. */
    public static final Route<StoreApi.Stores> ALL =
            StoreApi.STORES.query("state=0&state=1&state=2");

    /** The labels that only the store itself sets. */
    public static final Set<String> RESERVED_LABELS = StoreKind.LABELS;

    /** Reads all stores, including tombstones, by id. */
    public static SortedMap<Long, StoreStatus> readAll(PdClient client) {
        return byId(client.get("get the stores", ALL));
    }

    /** Reads one store. */
    public static StoreStatus read(PdClient client, String id) {
        return new StoreStatus(client.get("get store " + id, StoreApi.STORE.at(id)));
    }

    /** Reads the stores that are not tombstones, in PD's order. */
    public static List<StoreStatus> readListed(PdClient client) {
        return client.get("get the stores", StoreApi.STORES).stores().stream()
                .map(StoreStatus::new)
                .toList();
    }

    static SortedMap<Long, StoreStatus> byId(StoreApi.Stores response) {
        SortedMap<Long, StoreStatus> stores = new TreeMap<>(Long::compareUnsigned);
        response.stores().forEach(one -> stores.put(one.store().id(), new StoreStatus(one)));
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
            throw CtlException.notFound(
                    "store "
                            + Long.toUnsignedString(id)
                            + (store == null ? " does not exist" : " is a tombstone"),
                    "list the store ids with 'pdctl store'");
        }
        return store;
    }

    public long id() {
        return meta().id();
    }

    public String idText() {
        return Long.toUnsignedString(id());
    }

    /** Returns {@code store} and the id, for messages. */
    public String name() {
        return "store " + idText();
    }

    public String address() {
        return meta().address();
    }

    public String statusAddress() {
        return meta().statusAddress();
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
        return meta().startTimestamp();
    }

    /** Returns the time of the last heartbeat, by the PD leader's clock. */
    public long lastHeartbeatMillis() {
        return lastHeartbeat() / 1_000_000;
    }

    /** Returns the time of the last heartbeat in nanoseconds, by the PD leader's clock. */
    long lastHeartbeat() {
        return Math.max(0, meta().lastHeartbeat());
    }

    public long leaderCount() {
        return status().leaderCount();
    }

    /**
     * Returns whether TiKV reports itself busy, as it does after a start until it has caught up.
     */
    boolean isBusy() {
        return status().isBusy();
    }

    public long regionCount() {
        return status().regionCount();
    }

    /** Returns a size of the disk in bytes, with about four significant digits. */
    public static long bytes(String size) {
        if (size.isEmpty() || !Character.isDigit(size.charAt(0))) {
            throw Json.invalid(new InvalidJsonException("expected a size, got '" + size + "'"));
        }
        return (long) Sizes.bytes(size);
    }

    /** Returns the used share of the disk, or NaN if the store has not reported its capacity. */
    public double usedShare() {
        return bytes(status().capacity()) == 0
                ? Double.NaN
                : 1 - (double) bytes(status().available()) / bytes(status().capacity());
    }

    /** Returns whether this PD leader has received a heartbeat; statistics are not stored. */
    public boolean hasStatistics() {
        return !status().capacity().equals("0B");
    }

    /** Returns whether a scheduler keeps leaders off the store. */
    boolean refusesLeaders() {
        return status().pauseLeaderTransferIn();
    }

    /** Returns the store's address, labels and state in the scheduler's type. */
    public StoreInfo info() {
        Map<String, String> labels = new LinkedHashMap<>();
        for (StoreApi.Label label : meta().labels()) {
            labels.put(label.key(), label.value());
        }
        NodeState state =
                stays() ? NodeState.SERVING : isOffline() ? NodeState.REMOVING : NodeState.REMOVED;
        return StoreInfo.of(id(), address(), labels).withState(state);
    }

    /** Returns whether the store's Raft loop hangs, or may hang if the server does not say. */
    boolean isStalled() {
        return status().isStalled() == null
                ? StoreAssessment.mayBeSubstitute(isBusy(), status().slowScore())
                : status().isStalled();
    }

    /** Adds what the store has reported about itself to an assessment. */
    StoreAssessment.Builder facts(Settings settings) {
        return StoreAssessment.builder(info(), settings)
                .space(bytes(status().capacity()), bytes(status().available()), (int) regionCount())
                .busy(isBusy(), lastHeartbeatMillis() - startTime() * 1_000)
                .slowScore(status().slowScore())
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
        return meta().stateName();
    }

    /** Returns the stored record. */
    public StoreApi.StoreMeta meta() {
        return item.store();
    }

    /** Returns the statistics. */
    public StoreApi.StoreStatistics status() {
        return item.status();
    }
}
