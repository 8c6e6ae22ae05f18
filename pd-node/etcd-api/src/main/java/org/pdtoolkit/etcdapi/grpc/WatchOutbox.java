package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.mvccpb.Event;

/**
 * The send queue of one watch stream. Responses go straight to the transport while it is ready, and
 * are queued otherwise.
 *
 * <p>Call {@link #hasRoom} before sending watch events. Responses to create, cancel and progress
 * requests may exceed the queue limit; their number is bounded because the stream reads no further
 * request until the queue has room.
 *
 * <p>Guarded by the lock of the {@link WatchStream}.
 */
final class WatchOutbox {
    /** Maximum number of queued responses, as in etcd. */
    private static final int RESPONSES_MAX = 128;

    private static final long BYTES_MAX = 4 << 20;

    /** Estimated heap size of a response or an event, in addition to its serialized size. */
    private static final int OBJECT_BYTES = 200;

    /** The limit for the queues of all streams. Beyond it, only the transport buffers responses. */
    private static final long ALL_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

    private static final AtomicLong ALL_BYTES = new AtomicLong();

    private final ServerCallStreamObserver<WatchResponse> client;
    private final int messageBytesMax;
    private final ArrayDeque<WatchResponse> queue = new ArrayDeque<>();
    private long bytes;

    WatchOutbox(ServerCallStreamObserver<WatchResponse> client, int messageBytesMax) {
        this.client = client;
        this.messageBytesMax = messageBytesMax;
    }

    boolean hasRoom() {
        if (ALL_BYTES.get() >= ALL_BYTES_MAX) {
            return queue.isEmpty() && client.isReady();
        }
        return queue.size() < RESPONSES_MAX && bytes < BYTES_MAX;
    }

    /** Returns whether the queue is at most half full, which is when paused watches resume. */
    boolean isBelowLowWatermark() {
        return queue.size() <= RESPONSES_MAX / 2 && bytes <= BYTES_MAX / 2;
    }

    void send(WatchResponse response) {
        if (queue.isEmpty() && client.isReady()) {
            client.onNext(response);
            return;
        }
        queue.add(response);
        bytes += response.getSerializedSize();
        if (ALL_BYTES.getAndAdd(heapBytes(response)) >= ALL_BYTES_MAX) {
            while (!queue.isEmpty()) {
                client.onNext(take());
            }
        }
    }

    private WatchResponse take() {
        WatchResponse response = queue.remove();
        bytes -= response.getSerializedSize();
        ALL_BYTES.addAndGet(-heapBytes(response));
        return response;
    }

    private static long heapBytes(WatchResponse response) {
        return response.getSerializedSize() + OBJECT_BYTES * (1L + response.getEventsCount());
    }

    /**
     * Sends a response, in fragments if it exceeds the message size limit. An event is never split.
     */
    void sendFragments(WatchResponse response) {
        if (response.getSerializedSize() < messageBytesMax || response.getEventsCount() < 2) {
            send(response);
            return;
        }
        WatchResponse.Builder part = response.toBuilder().clearEvents();
        int size = 0;
        for (Event event : response.getEventsList()) {
            if (part.getEventsCount() > 0 && size + event.getSerializedSize() >= messageBytesMax) {
                send(part.setFragment(true).build());
                part.clearEvents();
                size = 0;
            }
            part.addEvents(event);
            size += event.getSerializedSize();
        }
        send(part.setFragment(false).build());
    }

    /** Sends queued responses while the transport is ready. */
    void drain() {
        while (!queue.isEmpty() && client.isReady()) {
            client.onNext(take());
        }
    }

    void clear() {
        while (!queue.isEmpty()) {
            take();
        }
    }
}
