package org.pdtoolkit.pdapi.grpc.region;

import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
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
 * Sends commands to stores. PD never connects to a store; it writes to the region heartbeat stream
 * that the store has opened. If a store has several streams, the most recently registered one is
 * used.
 *
 * <p>Thread-safe and non-blocking. A message is dropped if the store is not reading; operators
 * resend their commands.
 */
public final class HeartbeatStreams {
    /**
     * Interval of keepalive messages, which prevent either side from treating an idle stream as
     * dead.
     */
    public static final long KEEP_ALIVE_MILLIS = 60_000;

    private final PdCluster cluster;
    private final StoreDirectory stores;
    private final Map<Long, RegionHeartbeatStream> byStore = new ConcurrentHashMap<>();
    private final LongAdder dropped = new LongAdder();
    private volatile Listener listener = (storeId, taken) -> {};
    private volatile LongConsumer binds = storeId -> {};
    private volatile BiConsumer<RegionHeartbeatStream, SocketAddress> opens =
            (stream, address) -> {};
    private volatile DelayListener delays = (storeId, seconds) -> {};

    /** Receives a callback for each message addressed to a store. */
    public interface Listener {
        /**
         * Called after each attempt to send a message to a store.
         *
         * @param taken false if the message was dropped because the store has no stream or is not
         *     reading
         */
        void sent(long storeId, boolean taken);
    }

    /** Receives the age of each arriving region heartbeat, by the clocks of PD and the store. */
    public interface DelayListener {
        void received(long storeId, long seconds);
    }

    public HeartbeatStreams(PdCluster cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    public void listener(Listener heard) {
        listener = heard;
    }

    /** Sets the listener that receives the store's id whenever a stream registers. */
    public void bindListener(LongConsumer heard) {
        binds = heard;
    }

    void openListener(BiConsumer<RegionHeartbeatStream, SocketAddress> heard) {
        opens = heard;
    }

    /** Reports a new stream, whose store is not yet known. Returns the stream. */
    RegionHeartbeatStream opened(RegionHeartbeatStream stream, SocketAddress address) {
        opens.accept(stream, address);
        return stream;
    }

    public void delayListener(DelayListener heard) {
        delays = heard;
    }

    /** Reports a heartbeat whose interval ended at the given Unix second. */
    void received(long storeId, long intervalEnd) {
        if (intervalEnd > 0) {
            delays.received(storeId, Math.max(0, System.currentTimeMillis() / 1_000 - intervalEnd));
        }
    }

    void bind(long storeId, RegionHeartbeatStream stream) {
        byStore.put(storeId, stream);
        binds.accept(storeId);
    }

    void unbind(RegionHeartbeatStream stream) {
        byStore.values().remove(stream);
    }

    /** Returns the number of dropped messages. */
    public long dropped() {
        return dropped.sum();
    }

    /** Sends an operator command to the store that holds the leader of the command's region. */
    public void sendCommand(Command command) {
        if (command.region().leader() != null) {
            send(CommandMessages.message(command));
        }
    }

    /** Notifies a store that its heartbeat was rejected as stale. */
    public void sendError(
            org.pdtoolkit.schedule.region.Region reported,
            org.pdtoolkit.schedule.region.Region known) {
        sendError(
                RegionMessages.peer(reported.leader()),
                ClusterErrors.REGION_STALE.text(
                        GoText.of(RegionMessages.region(reported)),
                        GoText.of(RegionMessages.region(known))));
    }

    void sendError(Peer leader, String text) {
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

    /**
     * Sends every store a keepalive, and forgets the streams of removed stores. A keepalive
     * contains only the cluster id, and stores ignore it.
     */
    public void keepAlive() {
        RegionHeartbeatResponse message =
                RegionHeartbeatResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setClusterId(cluster.clusterId()))
                        .build();
        byStore.forEach((storeId, stream) -> {
            if (!stores.contains(storeId) || stores.removed(storeId)) {
                byStore.remove(storeId, stream);
            } else {
                stream.send(message);
            }
        });
    }
}
