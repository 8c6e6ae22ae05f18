package org.pdtoolkit.cluster.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;

/** Loads the persisted store metadata and weights into the scheduling state. */
public final class StoreRecords implements RecordReader {
    private static final Pattern NOT_DIGITS = Pattern.compile("\\D+");

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Keeps the transaction small when a whole zone is down; later checks write the rest. */
    private static final int MARKER_WRITES_MAX = 32;

    private final LongSupplier unixMillis;

    /** Creates an instance that uses the system clock. */
    public StoreRecords() {
        this(System::currentTimeMillis);
    }

    public StoreRecords(LongSupplier unixMillis) {
        this.unixMillis = unixMillis;
    }

    @Override
    public List<String> paths() {
        return List.of(
                KeyPath.STORES,
                KeyPath.STORE_WEIGHTS,
                KeyPath.DOWN_STORES,
                KeyPath.LIMITS_BEFORE_REMOVAL);
    }

    /** Adds deletes for a store's record and weights to {@code writes}. */
    static Change.Writes delete(
            Change.Writes writes, Records records, org.pdtoolkit.wire.metapb.Store tombstone) {
        long storeId = tombstone.getId();
        RecoveredRecords.markDeleted(records, tombstone, writes);
        LimitsBeforeRemoval.delete(records, storeId, writes);
        return writes.delete(KeyPath.storePath(storeId))
                .delete(KeyPath.storeWeightPath(storeId, true))
                .delete(KeyPath.storeWeightPath(storeId, false));
    }

    @Override
    public void validate(String path, Bytes value) {
        if (path.startsWith(KeyPath.STORE_WEIGHTS)) {
            parseWeight(value);
        } else if (path.startsWith(KeyPath.STORES)) {
            StoreDirectory.decode(path, value);
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Cluster cluster = into.cluster();
        StoreLimitConfig limits = new StoreLimitConfig(ConfigDocument.of(records));
        for (String path : changed) {
            try {
                read(
                        Long.parseUnsignedLong(NOT_DIGITS.matcher(path).replaceAll("")),
                        records,
                        limits,
                        cluster);
            } catch (NumberFormatException e) {
                if (records.get(path) != null) {
                    cluster.failures()
                            .invalidRecord(path, "the key does not contain a valid store id");
                }
            }
        }
    }

    private void read(long id, Records records, StoreLimitConfig limits, Cluster cluster) {
        StoreInfo info = info(id, records, cluster);
        if (info == null) {
            cluster.stores().remove(id);
            cluster.limits().forget(id);
            return;
        }
        cluster.ids().observe(id);
        limits.apply(info, cluster.limits());
        Store store = cluster.stores().get(id);
        if (store == null) {
            store = new Store(info);
            store.inherit(cluster.now());
            if (info.lastHeartbeatNanos() > 0) {
                long heard = info.lastHeartbeatNanos() / NANOS_PER_MILLI;
                store.restoreLastHeartbeat(
                        cluster.now() - Math.max(0, unixMillis.getAsLong() - heard));
            }
            cluster.stores().put(store);
        } else {
            store.info(info);
        }
        store.recordedDown(downMarker(info).equals(records.get(KeyPath.downStorePath(id))));
        store.weights(
                weight(KeyPath.storeWeightPath(id, true), records, cluster),
                weight(KeyPath.storeWeightPath(id, false), records, cluster));
    }

    /** Adds the writes that tell the next PD leader which stores are down. */
    static void updateDownMarkers(Cluster cluster, Records records, Change.Writes writes) {
        Set<String> obsolete = new TreeSet<>(records.under(KeyPath.DOWN_STORES).keySet());
        int budget = MARKER_WRITES_MAX;
        for (Store store : cluster.stores().all()) {
            if (!store.removed()
                    && store.info().lastHeartbeatNanos() > 0
                    && StoreFilter.down(cluster, store)) {
                String path = KeyPath.downStorePath(store.id());
                Bytes marker = downMarker(store.info());
                obsolete.remove(path);
                if (budget > 0 && !marker.equals(records.get(path))) {
                    writes.put(path, marker);
                    budget--;
                }
            }
        }
        obsolete.stream().limit(budget).forEach(writes::delete);
    }

    /** A later stored heartbeat voids the marker, also under a release that does not know it. */
    private static Bytes downMarker(StoreInfo store) {
        return Bytes.utf8(Long.toString(store.lastHeartbeatNanos()));
    }

    /** Loads a store's persisted metadata. Returns null if it is missing or invalid. */
    private static StoreInfo info(long id, Records records, Cluster cluster) {
        String path = KeyPath.storePath(id);
        Bytes record = records.get(path);
        try {
            return record == null ? null : info(StoreDirectory.decode(path, record));
        } catch (IllegalArgumentException e) {
            cluster.failures().blockingRecord(path, e.getMessage());
            return null;
        }
    }

    private static double weight(String path, Records records, Cluster cluster) {
        Bytes text = records.get(path);
        try {
            return text == null ? 1 : parseWeight(text);
        } catch (IllegalArgumentException e) {
            cluster.failures().invalidRecord(path, e.getMessage());
            return 1;
        }
    }

    private static double parseWeight(Bytes text) {
        double weight = Double.parseDouble(text.toUtf8());
        if (!Double.isFinite(weight) || weight < 0) {
            throw new IllegalArgumentException(
                    "invalid store weight " + weight + ": expected a finite number, 0 or more");
        }
        return weight;
    }

    /** Decodes store records, given by path, and skips invalid ones. */
    public static List<StoreInfo> infos(Map<String, Bytes> records) {
        return records.entrySet().stream()
                .map(record -> StoreDirectory.decodeOrNull(record.getKey(), record.getValue()))
                .filter(Objects::nonNull)
                .map(StoreRecords::info)
                .toList();
    }

    static StoreInfo info(org.pdtoolkit.wire.metapb.Store store) {
        Map<String, String> labels = new LinkedHashMap<>();
        for (StoreLabel label : store.getLabelsList()) {
            labels.put(label.getKey(), label.getValue());
        }
        return new StoreInfo(
                store.getId(),
                store.getAddress(),
                store.getPeerAddress(),
                store.getStatusAddress(),
                store.getVersion(),
                store.getGitHash(),
                store.getDeployPath(),
                labels,
                state(store),
                store.getPhysicallyDestroyed(),
                store.getStartTimestamp(),
                store.getLastHeartbeat());
    }

    /**
     * Returns the node state. The deprecated {@code state} field takes precedence, because old
     * records have no {@code node_state}.
     */
    private static NodeState state(org.pdtoolkit.wire.metapb.Store store) {
        if (store.getState() == StoreState.Tombstone) {
            return NodeState.REMOVED;
        }
        if (store.getState() == StoreState.Offline) {
            return NodeState.REMOVING;
        }
        return switch (store.getNodeState()) {
            case Serving -> NodeState.SERVING;
            case Removing -> NodeState.REMOVING;
            case Removed -> NodeState.REMOVED;
            case Preparing, UNRECOGNIZED -> NodeState.PREPARING;
        };
    }
}
