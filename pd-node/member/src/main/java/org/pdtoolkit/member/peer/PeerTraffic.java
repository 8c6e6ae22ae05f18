package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic with each current peer. Thread-safe. */
public final class PeerTraffic {
    /** The things that are counted for each peer. */
    public enum Count {
        SENT_BYTES,
        RECEIVED_BYTES,
        SEND_FAILURES,
        DISCONNECTS,
        SNAPSHOTS_SENT,
        SNAPSHOT_SEND_FAILURES,
        SNAPSHOTS_RECEIVED,
        SNAPSHOT_RECEIVE_FAILURES
    }

    /** Receives durations. The methods must not block. */
    public interface Listener {
        default void onSnapshotSent(long peer, long nanos) {}

        default void onSnapshotReceived(long peer, long nanos) {}

        /** Receives the time between two heartbeats of one term to one peer. */
        default void onHeartbeatInterval(long nanos) {}
    }

    /** The counters of one peer. */
    public static final class Peer {
        private final LongAdder[] counts = new LongAdder[Count.values().length];
        private volatile boolean connected;

        /** The term and time of the last heartbeat. Accessed only by the consensus thread. */
        private long heartbeatTerm;

        private long heartbeatNanos;

        private Peer() {
            for (int i = 0; i < counts.length; i++) {
                counts[i] = new LongAdder();
            }
        }

        public long get(Count count) {
            return counts[count.ordinal()].sum();
        }

        /** Returns whether the connection that carries heartbeats is up. */
        public boolean isConnected() {
            return connected;
        }
    }

    /** Counts the bytes of one connection. Runs on its event loop. */
    final class Meter extends ChannelDuplexHandler {
        /** The peer's id, or 0 until an incoming connection has identified itself. */
        private long peer;

        private long sent;
        private long received;

        Meter(long peer) {
            this.peer = peer;
        }

        /** Names the peer, and attributes the bytes of the handshake to it. */
        void identify(long id) {
            peer = id;
            add(peer, Count.SENT_BYTES, sent);
            add(peer, Count.RECEIVED_BYTES, received);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf bytes) {
                received += bytes.readableBytes();
                add(peer, Count.RECEIVED_BYTES, bytes.readableBytes());
            }
            context.fireChannelRead(message);
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (message instanceof ByteBuf bytes) {
                sent += bytes.readableBytes();
                add(peer, Count.SENT_BYTES, bytes.readableBytes());
            }
            context.write(message, promise);
        }
    }

    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private volatile Listener listener = new Listener() {};

    public void reportTo(Listener receiver) {
        listener = receiver;
    }

    /** Returns the current peers by id. */
    public Map<Long, Peer> peers() {
        return Map.copyOf(peers);
    }

    /** Returns whether a member is a current peer without a connection. */
    public boolean isDisconnected(long peer) {
        Peer known = peers.get(peer);
        return known != null && !known.isConnected();
    }

    void open(long peer) {
        peers.put(peer, new Peer());
    }

    void close(long peer) {
        peers.remove(peer);
    }

    /** Adds to a counter. Does nothing for an id that is not a current peer's. */
    void add(long peer, Count count, long amount) {
        Peer known = peers.get(peer);
        if (known != null) {
            known.counts[count.ordinal()].add(amount);
        }
    }

    void setConnected(long peer, boolean connected) {
        Peer known = peers.get(peer);
        if (known != null) {
            known.connected = connected;
        }
    }

    void onHeartbeat(long peer, long term) {
        Peer known = peers.get(peer);
        if (known != null) {
            long now = System.nanoTime();
            if (known.heartbeatTerm == term && term != 0) {
                listener.onHeartbeatInterval(now - known.heartbeatNanos);
            }
            known.heartbeatTerm = term;
            known.heartbeatNanos = now;
        }
    }

    void onSnapshotSent(long peer, long nanos) {
        listener.onSnapshotSent(peer, nanos);
        add(peer, Count.SNAPSHOTS_SENT, 1);
    }

    void onSnapshotReceived(long peer, long nanos) {
        listener.onSnapshotReceived(peer, nanos);
        add(peer, Count.SNAPSHOTS_RECEIVED, 1);
    }
}
