package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.net.port.ClientMemory;
import org.pdtoolkit.net.port.WaitingCalls;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;

/**
 * One Watch stream: handles its requests and sends the responses of its watches.
 *
 * <p>A slow client neither blocks the server nor causes unbounded buffering. When the {@linkplain
 * WatchOutbox outbox} is full, the store pauses the watches and no further request is read until
 * the outbox drains. A progress request is completed before the next request is read.
 *
 * <p>A half-close by the client does not end the stream; a cancellation does.
 *
 * <p>Requests and readiness events arrive on the event loop, events on the watch thread, and ticks
 * on the timer. The lock is held only briefly, at most for a write to the transport's queue. Store
 * watches may be opened, resumed and cancelled while it is held.
 */
final class WatchStream implements StreamObserver<WatchRequest> {
    private static final String DUPLICATE_ID =
            "mvcc: duplicate watch ID provided on the WatchStream";

    /** Estimated heap size of a watch without its keys, here and in the store. */
    private static final int WATCH_BYTES = 512;

    private final ClientMemory.Reservation memory = WaitingCalls.reservation();
    private final EtcdKv kv;
    private final ResponseHeaders headers;
    private final WatchOutbox outbox;
    private final ServerCallStreamObserver<WatchResponse> client;
    private final Function<Runnable, Runnable> everyProgressInterval;
    private final Map<Long, OpenWatch> watches = new LinkedHashMap<>();
    private final Set<OpenWatch> paused = new LinkedHashSet<>();
    private Runnable cancelTicks;
    private long nextId;
    private boolean requestOwed;
    private boolean ended;

    /**
     * Creates the stream.
     *
     * @param everyProgressInterval schedules a periodic task and returns an action that cancels it
     */
    WatchStream(
            EtcdKv kv,
            ResponseHeaders headers,
            WatchOutbox outbox,
            ServerCallStreamObserver<WatchResponse> client,
            Function<Runnable, Runnable> everyProgressInterval) {
        this.kv = kv;
        this.headers = headers;
        this.outbox = outbox;
        this.client = client;
        this.everyProgressInterval = everyProgressInterval;
        client.disableAutoRequest();
        client.setOnReadyHandler(this::onReady);
        client.setOnCancelHandler(this::end);
        client.setOnCloseHandler(this::end);
        client.request(1);
    }

    // ---- requests -----------------------------------------------------------------------------

    @Override
    public synchronized void onNext(WatchRequest request) {
        if (ended) {
            return;
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> {
                if (requestProgress()) {
                    return;
                }
            }
            case REQUESTUNION_NOT_SET -> {
                // Ignore an empty request.
            }
        }
        takeNext();
    }

    /** Does nothing, because watches continue after the client half-closes. */
    @Override
    public void onCompleted() {}

    @Override
    public void onError(Throwable failure) {
        end();
    }

    private void takeNext() {
        if (outbox.hasRoom()) {
            client.request(1);
        } else {
            requestOwed = true;
        }
    }

    private void create(WatchCreateRequest create) {
        KeyRange range = WatchMessages.range(create);
        long revision = kv.revision();
        String refusal = rejectReason(create, range);
        // The keys count twice, because the collector rounds a large array up to whole regions.
        long bytes = WATCH_BYTES + 2L * (range.key().size() + range.end().size());
        if (refusal == null && !memory.add(bytes)) {
            refusal = ClientMemory.WATCHES.refusal().getDescription();
        }
        if (refusal != null) {
            outbox.send(WatchMessages.notCreated(headers.at(revision), refusal));
            return;
        }
        long id = create.getWatchId() == 0 ? unusedId() : create.getWatchId();
        OpenWatch watch =
                new OpenWatch(id, bytes, create.getFragment(), create.getProgressNotify());
        watches.put(id, watch);
        // Send the "created" response with the revision just before the watch starts, if the client
        // gave no start revision. The client resumes from this response's revision if the stream
        // breaks before the first event.
        outbox.send(WatchMessages.created(headers.at(revision), id));
        long start = create.getStartRevision() == 0 ? revision + 1 : create.getStartRevision();
        watch.inner = kv.watch(WatchMessages.request(create, range, start), watch);
        if (watch.notify && cancelTicks == null) {
            cancelTicks = everyProgressInterval.apply(this::tick);
        }
    }

    /** Returns the reason to reject the watch, or {@code null} if it is valid. */
    private String rejectReason(WatchCreateRequest create, KeyRange range) {
        try {
            kv.requireWatch(range);
        } catch (KvException e) {
            return EtcdErrors.goText(e.error());
        }
        if (create.getStartRevision() < 0) {
            return ErrorCatalogue.ETCD_COMPACTED.text();
        }
        if (range.isEmpty()) {
            return DataErrors.WATCH_RANGE_EMPTY.text();
        }
        return watches.containsKey(create.getWatchId()) && create.getWatchId() != 0
                ? DUPLICATE_ID
                : null;
    }

    private long unusedId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancel(long id) {
        OpenWatch watch = watches.remove(id);
        if (watch != null) {
            paused.remove(watch);
            memory.add(-watch.bytes);
            watch.inner.cancel();
            outbox.send(WatchMessages.canceled(headers.at(kv.revision()), id));
        }
    }

    // ---- progress -----------------------------------------------------------------------------

    /**
     * Handles a client's progress request, which covers all watches of the stream. Returns true if
     * the response is still pending; no further request is read until it is sent.
     */
    private boolean requestProgress() {
        if (watches.isEmpty()) {
            return false;
        }
        kv.watchProgress(
                watches.values().stream().map(watch -> watch.inner).toList(), this::sendProgress);
        return true;
    }

    private synchronized void sendProgress(long revision) {
        if (!ended) {
            if (revision != 0) {
                outbox.send(WatchMessages.progress(headers.at(revision), WatchMessages.NO_WATCH));
            }
            takeNext();
        }
    }

    /**
     * Sends a progress notification for each watch that has {@code progress_notify} set and had no
     * events since the last tick.
     */
    private synchronized void tick() {
        if (ended) {
            return;
        }
        for (OpenWatch watch : watches.values()) {
            if (watch.notify) {
                if (watch.silent && !watch.asked) {
                    watch.asked = true;
                    kv.watchProgress(List.of(watch.inner), watch::notifyProgress);
                }
                watch.silent = true;
            }
        }
    }

    // ---- flow control and shutdown ----

    private synchronized void onReady() {
        if (ended) {
            return;
        }
        outbox.drain();
        if (requestOwed && outbox.hasRoom()) {
            requestOwed = false;
            client.request(1);
        }
        if (!paused.isEmpty() && outbox.isBelowLowWatermark()) {
            List<OpenWatch> resumed = new ArrayList<>(paused);
            paused.clear();
            resumed.forEach(watch -> watch.inner.resume());
        }
    }

    private synchronized void end() {
        if (ended) {
            return;
        }
        ended = true;
        watches.values().forEach(watch -> watch.inner.cancel());
        watches.clear();
        paused.clear();
        outbox.clear();
        if (cancelTicks != null) {
            cancelTicks.run();
        }
    }

    /** One watch of the stream. Guarded by the stream's lock. */
    private final class OpenWatch implements WatchListener {
        private final long id;
        private final long bytes;
        private final boolean fragment;
        private final boolean notify;
        private boolean silent = true;
        private boolean asked;
        private ReplicatedKv.Watch inner;

        OpenWatch(long id, long bytes, boolean fragment, boolean notify) {
            this.id = id;
            this.bytes = bytes;
            this.fragment = fragment;
            this.notify = notify;
        }

        private boolean isOpen() {
            return !ended && watches.get(id) == this;
        }

        @Override
        public boolean ready() {
            synchronized (WatchStream.this) {
                boolean room = !isOpen() || outbox.hasRoom();
                if (!room) {
                    paused.add(this);
                }
                return room;
            }
        }

        @Override
        public void onEvents(long revision, List<Event> events) {
            WatchResponse response = WatchMessages.events(headers.at(revision), id, events);
            synchronized (WatchStream.this) {
                if (!isOpen()) {
                    return;
                }
                silent = false;
                if (fragment) {
                    outbox.sendFragments(response);
                } else {
                    outbox.send(response);
                }
            }
        }

        @Override
        public void onCompacted(long compactRevision) {
            synchronized (WatchStream.this) {
                if (isOpen()) {
                    watches.remove(id);
                    paused.remove(this);
                    memory.add(-bytes);
                    outbox.send(
                            WatchMessages.compacted(
                                    headers.withoutRevision(), id, compactRevision));
                }
            }
        }

        private void notifyProgress(long revision) {
            synchronized (WatchStream.this) {
                asked = false;
                if (revision != 0 && isOpen() && outbox.hasRoom()) {
                    outbox.send(WatchMessages.progress(headers.at(revision), id));
                }
            }
        }
    }
}
