package org.pdtoolkit.member.loop;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.member.fence.FenceHeartbeats;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/**
 * Measures the heartbeat round-trip time to each peer: the time from sending the oldest
 * unacknowledged heartbeat to receiving a response.
 *
 * <p>Thread-safe.
 */
public final class RoundTrips {
    private final Map<Long, Long> asked = new ConcurrentHashMap<>();
    private volatile Listener listener = (peer, nanos) -> {};

    /** Receives each round-trip time. Must not block. */
    public interface Listener {
        void onRoundTrip(long peer, long nanos);
    }

    public void reportTo(Listener receiver) {
        listener = receiver;
    }

    void sent(Message message, long now) {
        if (message.type() == MessageType.HEARTBEAT) {
            asked.putIfAbsent(message.to(), now);
        }
    }

    public void received(Message message, long now) {
        boolean response =
                message.type() == MessageType.HEARTBEAT_RESP && !FenceHeartbeats.matches(message);
        Long since = response ? asked.remove(message.from()) : null;
        if (since != null) {
            listener.onRoundTrip(message.from(), now - since);
        }
    }
}
