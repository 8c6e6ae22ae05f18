package org.pdtoolkit.cluster.events;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.units.GoDuration;

/**
 * Records the changes of stores, by comparing each store with its state at the previous check. The
 * first check of a term records only new stores, and a store's silence counts from that check at
 * the earliest, unless an earlier PD leader has recorded it.
 */
final class StoreEvents {
    /** The change of liveness or of the node state, and the field with the new value. */
    static final String STATE = "state";

    /** Marks a silence that may have begun before its {@link OpenIncidents#SINCE}. */
    private static final String AT_LEAST = "at_least";

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A longer interval between two checks means that this process was stalled. */
    private static final long STALL_MILLIS = 5_000;

    /** The time that stores get to send a heartbeat after a stall; TiKV sends one every 10 s. */
    private static final long STALL_GRACE_MILLIS = 12_000;

    private static final String REFUSALS = "refusals of stores";
    private static final String UP = "Up";
    private static final String DISCONNECTED = "Disconnected";
    private static final String DOWN = "Down";

    /** A store at the previous check. */
    private static final class Seen {
        StoreInfo info;
        Maintenance maintenance;
        String liveness = UP;
        boolean joinRecorded;
        long firstSeenAt;
        long silentSince;

        /** Whether the store may have been silent before {@link #silentSince}. */
        boolean atLeast;

        /** Whether the silence is known from an earlier PD leader. */
        boolean resumed;

        /** Whether the last heartbeat to any PD leader was a substitute. */
        boolean stalled;

        /** Whether no quorum can count on the store. */
        boolean lost;
    }

    private final Cluster cluster;
    private final EventSink sink;
    private final Consumer<List<Long>> lostStoresListener;
    private final Map<Long, Seen> seen = new LinkedHashMap<>();
    private boolean started;
    private long checkedAt;
    private long graceUntil = Long.MIN_VALUE;

    /**
     * Creates the recorder.
     *
     * @param lostStoresListener receives the silent and Tombstone stores whenever they change
     */
    StoreEvents(Cluster cluster, EventSink sink, Consumer<List<Long>> lostStoresListener) {
        this.cluster = cluster;
        this.sink = sink;
        this.lostStoresListener = lostStoresListener;
    }

    /** Continues the silences that earlier PD leaders have recorded. Call before any check. */
    void resume(OpenIncidents incidents) {
        for (Store store : cluster.stores().all()) {
            Seen first = add(store);
            first.stalled = incidents.start(store.id(), StoreConditionEvents.STALL) != null;
            HistoryEvent start = incidents.start(store.id(), STATE);
            if (start == null) {
                continue;
            }
            // A later heartbeat has reached a leader that did not replicate the end of the silence.
            long storedHeartbeat = store.info().lastHeartbeatNanos() / NANOS_PER_MILLI;
            if (storedHeartbeat <= start.timeMillis() || store.hasHeartbeatInTerm()) {
                boolean down = DOWN.equals(start.fields().get(STATE));
                first.liveness = down ? DOWN : DISCONNECTED;
                first.silentSince =
                        cluster.now() - OpenIncidents.ageMillis(start, sink.unixMillis());
                first.atLeast = start.fields().containsKey(AT_LEAST);
                first.resumed = true;
            }
        }
    }

    /** Returns whether a value of the field {@link #STATE} is a node state, such as "Offline". */
    static boolean isNodeState(String state) {
        return state != null && !List.of(UP, DISCONNECTED, DOWN).contains(state);
    }

    void check() {
        long now = cluster.now();
        if (started && now - checkedAt > STALL_MILLIS) {
            graceUntil = now + STALL_GRACE_MILLIS;
        }
        checkedAt = now;
        long downMillis = cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME);
        boolean lostChanged = false;
        for (Store store : cluster.stores().all()) {
            Seen last = seen.get(store.id());
            if (last == null) {
                last = add(store);
            }
            // The store that bootstraps the cluster is loaded first, and marked as new later.
            if (!last.joinRecorded && !store.inherited()) {
                recordJoin(last);
            }
            checkMetadata(store.info(), last);
            checkMaintenance(store.maintenance(), last);
            if (!store.removed()) {
                checkLiveness(store, last, downMillis);
            }
            boolean heard = store.hasHeartbeatInTerm();
            if (heard) {
                last.stalled = store.stats().substitute();
            }
            // An earlier PD leader's silence lasts until this leader has heard from the store.
            boolean silent = !last.liveness.equals(UP) && (store.silent(now) || !heard);
            boolean lost = store.removed() || silent || last.stalled;
            lostChanged |= lost != last.lost;
            last.lost = lost;
        }
        if (seen.size() > cluster.stores().all().size()) {
            dropRemoved();
        }
        started = true;
        if (lostChanged) {
            lostStoresListener.accept(
                    seen.values().stream()
                            .filter(store -> store.lost)
                            .map(store -> store.info.id())
                            .toList());
        }
    }

    private Seen add(Store store) {
        Seen first = new Seen();
        first.info = store.info();
        first.maintenance = started ? null : store.maintenance();
        first.firstSeenAt = cluster.now();
        seen.put(store.id(), first);
        if (started) {
            recordJoin(first);
        }
        if (store.lastHeartbeat() != Store.NEVER
                && store.stillDown(cluster.settings(), cluster.now())) {
            first.liveness = DOWN;
            first.silentSince = store.lastHeartbeat();
            first.resumed = true;
        }
        return first;
    }

    private void recordJoin(Seen store) {
        store.joinRecorded = true;
        record(Level.INFO, store, "joined", "joined" + describe(store.info), Map.of());
    }

    private static String describe(StoreInfo info) {
        String version = info.version().isEmpty() ? "" : " with version " + info.version();
        return " at " + info.address() + version;
    }

    private void dropRemoved() {
        for (Iterator<Seen> all = seen.values().iterator(); all.hasNext(); ) {
            Seen last = all.next();
            if (cluster.stores().get(last.info.id()) == null) {
                all.remove();
                record(Level.INFO, last, "removed", "was removed", Map.of());
            }
        }
    }

    private void checkMetadata(StoreInfo info, Seen last) {
        StoreInfo before = last.info;
        last.info = info;
        if (info.startSeconds() != before.startSeconds()) {
            record(Level.INFO, last, "restarted", "restarted" + describe(info), Map.of());
            recordOverwrittenLabels(before, last);
        }
        if (info.state() != before.state()) {
            String state = name(info.state());
            String previous = name(before.state());
            boolean leaving = info.state().compareTo(NodeState.REMOVING) >= 0;
            recordState(leaving, last, state, previous, " (was " + previous + ")", Map.of());
        }
    }

    private void recordOverwrittenLabels(StoreInfo before, Seen store) {
        List<String> changes = new ArrayList<>();
        new TreeMap<>(before.labels())
                .forEach((key, value) -> {
                    if (!value.equals(store.info.label(key))) {
                        changes.add(
                                "%1$s=%2$s with %1$s=%3$s"
                                        .formatted(key, value, store.info.label(key)));
                    }
                });
        if (!changes.isEmpty()) {
            record(
                    Level.WARN,
                    store,
                    "labels-overwritten",
                    "replaced "
                            + String.join(", ", changes)
                            + " at its restart; a store's own configuration overrides"
                            + " labels set in PD",
                    Map.of());
        }
    }

    /**
     * Records a refusal. All refused stores share one budget, because any client can invent ids.
     */
    void onRefused(RefusedStores.Refusal refusal) {
        List<Long> ids =
                refusal.cause() == RefusedStores.Cause.CLUSTER
                        ? List.of()
                        : List.of(refusal.storeId());
        if (!sink.admit(Budget.STORE_CHANGES, REFUSALS, 1)) {
            sink.summarize(EventKind.STORE, REFUSALS, List.of(), 1);
            return;
        }
        sink.record(
                Level.WARN,
                "store refused",
                new HistoryEvent(
                        sink.unixMillis(),
                        EventKind.STORE,
                        refusal.store() + " was refused: " + refusal.reason(),
                        List.of(),
                        ids,
                        List.of(),
                        Map.of(
                                "change",
                                "refused",
                                "cause",
                                refusal.cause().text(),
                                "address",
                                refusal.address(),
                                "next_step",
                                refusal.nextStep()),
                        0));
    }

    private static String name(NodeState state) {
        return switch (state) {
            case PREPARING -> "Preparing";
            case SERVING -> "Serving";
            case REMOVING -> "Offline";
            case REMOVED -> "Tombstone";
        };
    }

    private void checkMaintenance(Maintenance current, Seen last) {
        Maintenance before = last.maintenance;
        last.maintenance = current;
        if (current != null && !current.equals(before)) {
            Instant until = Instant.ofEpochSecond(current.expiresMillis() / 1_000);
            record(
                    Level.INFO,
                    last,
                    before == null ? "maintenance-began" : "maintenance-renewed",
                    "is in maintenance until " + until + ", begun by " + current.who(),
                    Map.of());
        } else if (current == null && before != null) {
            boolean expired = before.expiresMillis() <= cluster.unixMillis();
            record(
                    expired ? Level.WARN : Level.INFO,
                    last,
                    expired ? "maintenance-expired" : "maintenance-ended",
                    expired
                            ? "left maintenance because it expired; the store may receive leaders"
                                    + " again, and its peers are replaced if it stays down"
                            : "left maintenance",
                    Map.of());
        }
    }

    private void checkLiveness(Store store, Seen last, long downMillis) {
        long now = cluster.now();
        long silent = Math.min(store.silentMillis(now), now - last.firstSeenAt);
        String liveness =
                silent > downMillis ? DOWN : silent > Store.DISCONNECTED_MILLIS ? DISCONNECTED : UP;
        String previous = last.liveness;
        // Only a heartbeat ends a silence, although scheduling counts it again from the election.
        boolean continued = last.resumed && !store.hasHeartbeatInTerm();
        if (liveness.equals(previous)
                || (continued && !liveness.equals(DOWN))
                || (now < graceUntil && !liveness.equals(UP))) {
            return;
        }
        last.liveness = liveness;
        if (liveness.equals(UP)) {
            String gap = GoDuration.formatWholeSeconds(now - last.silentSince);
            String detail = (last.atLeast ? "at least " : "") + gap + " without a heartbeat";
            recordState(false, last, UP, previous, " again after " + detail, Map.of());
            return;
        }
        if (!continued) {
            last.silentSince = now - silent;
            last.atLeast = store.inherited() && !store.hasHeartbeatInTerm();
        }
        long millis = now - last.silentSince;
        String start = store.inherited() ? "this PD leader was elected" : "the store joined";
        String detail =
                ": no heartbeat for "
                        + (continued && last.atLeast ? "at least " : "")
                        + GoDuration.formatWholeSeconds(millis)
                        + (continued || store.hasHeartbeatInTerm() ? "" : ", since " + start);
        Map<String, String> fields = new HashMap<>();
        fields.put(OpenIncidents.SINCE, Long.toString(sink.unixMillis() - millis));
        if (last.atLeast) {
            fields.put(AT_LEAST, "true");
        }
        recordState(true, last, liveness, previous, detail, fields);
    }

    private void recordState(
            boolean warning,
            Seen store,
            String state,
            String previous,
            String detail,
            Map<String, String> more) {
        Map<String, String> fields = new HashMap<>(more);
        fields.put(STATE, state);
        fields.put("previous", previous);
        record(warning ? Level.WARN : Level.INFO, store, STATE, "is " + state + detail, fields);
    }

    private void record(
            Level level, Seen store, String change, String phrase, Map<String, String> more) {
        sink.recordStore(level, store.info, change, phrase, more);
    }
}
