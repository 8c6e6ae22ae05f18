package org.pdtoolkit.pdapi.grpc.region;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.cluster.operator.CommandMessages;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.GoText;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * The way to the stores: PD never calls one, it answers on the heartbeat stream that the store has
 * opened. Of several streams of a store the one that reported last counts.
 *
 * <p>Thread: any; never blocks. What a store does not take in time is dropped: operators send their
 * commands again.
 */
public final class StoreStreams {
    /** How often every store hears something, so that neither side takes the other for dead. */
    public static final long KEEP_ALIVE_MILLIS = 60_000;

    private final PdCluster cluster;
    private final StoreDirectory stores;
    private final Map<Long, RegionHeartbeatStream> byStore = new ConcurrentHashMap<>();
    private final LongAdder dropped = new LongAdder();
    private volatile Listener listener = (storeId, taken) -> {};

    /** Hears of each message for a store. */
    public interface Listener {
        /**
         * @param taken else the store had no stream, or did not read from it
         */
        void sent(long storeId, boolean taken);
    }

    public StoreStreams(PdCluster cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    public void listener(Listener heard) {
        listener = heard;
    }

    void bind(long storeId, RegionHeartbeatStream stream) {
        byStore.put(storeId, stream);
    }

    void ended(RegionHeartbeatStream stream) {
        byStore.values().remove(stream);
    }

    /** Messages that no stream took. */
    public long dropped() {
        return dropped.sum();
    }

    /** Sends a command to the store that leads its region. */
    public void command(Command command) {
        if (command.region().leader() != null) {
            send(CommandMessages.message(command));
        }
    }

    /** Tells the store that a report of it is not taken in. */
    public void refused(
            org.pdtoolkit.schedule.region.Region reported,
            org.pdtoolkit.schedule.region.Region known) {
        refused(
                RegionMessages.peer(reported.leader()),
                ClusterErrors.REGION_STALE.text(
                        GoText.of(RegionMessages.region(reported)),
                        GoText.of(RegionMessages.region(known))));
    }

    void refused(Peer leader, String text) {
        RegionHeartbeatResponse.Builder message =
                RegionHeartbeatResponse.newBuilder().setTargetPeer(leader);
        message.getHeaderBuilder().getErrorBuilder().setType(ErrorType.UNKNOWN).setMessage(text);
        send(message);
    }

    private void send(RegionHeartbeatResponse.Builder message) {
        long storeId = message.getTargetPeer().getStoreId();
        RegionHeartbeatStream stream = byStore.get(storeId);
        message.getHeaderBuilder().setClusterId(cluster.clusterId());
        boolean taken = stream != null && stream.send(message.build());
        if (!taken) {
            dropped.increment();
        }
        listener.sent(storeId, taken);
    }

    /** Nothing but the cluster id: a message that a store passes over. */
    public void keepAlive() {
        RegionHeartbeatResponse message =
                RegionHeartbeatResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setClusterId(cluster.clusterId()))
                        .build();
        byStore.forEach(
                (storeId, stream) -> {
                    if (!stores.knows(storeId) || stores.removed(storeId)) {
                        byStore.remove(storeId, stream);
                    } else {
                        stream.send(message);
                    }
                });
    }
}
