package org.pdtoolkit.server.pd.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreTable;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;

/** Lets the stores of scheduling follow the stored ones. */
public final class StoreRecords implements RecordReader {
    /**
     * Prefix of a store's weights: its id in 20 digits, then {@code /leader} or {@code /region}.
     */
    private static final String WEIGHTS = "schedule/store_weight/";

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier unixMillis;

    /** Goes by the machine's clock. */
    public StoreRecords() {
        this(System::currentTimeMillis);
    }

    StoreRecords(LongSupplier unixMillis) {
        this.unixMillis = unixMillis;
    }

    @Override
    public List<String> paths() {
        return List.of(Records.STORES, WEIGHTS);
    }

    /** Path of a weight, decimal text. */
    public static String weight(long storeId, boolean ofLeaders) {
        return WEIGHTS + Records.padded(storeId) + (ofLeaders ? "/leader" : "/region");
    }

    /** Deletes all that is kept of a store. */
    static Change.Writes forget(Change.Writes writes, long storeId) {
        return writes.delete(Records.store(storeId))
                .delete(weight(storeId, true))
                .delete(weight(storeId, false));
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        StoreTable stores = into.cluster().stores();
        for (String path : changed) {
            long id = Long.parseUnsignedLong(path.replaceAll("\\D", ""));
            Bytes record = records.get(Records.store(id));
            if (record == null) {
                stores.remove(id);
                into.cluster().limits().forget(id);
                continue;
            }
            StoreInfo info = info(StoreDirectory.decode(record));
            Store store = stores.get(id);
            if (store == null) {
                store = new Store(info);
                long heard = info.lastHeartbeatNanos() / NANOS_PER_MILLI;
                long silent = Math.max(0, unixMillis.getAsLong() - heard);
                store.heardBefore(into.cluster().now() - silent);
                stores.put(store);
            } else {
                store.info(info);
            }
            store.weights(weight(records, id, true), weight(records, id, false));
        }
    }

    private static double weight(Records records, long id, boolean ofLeaders) {
        Bytes text = records.get(weight(id, ofLeaders));
        return text == null ? 1 : Double.parseDouble(text.toUtf8());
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

    /** Records of old versions have the old field only. */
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
