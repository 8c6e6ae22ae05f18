package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.cluster.region.SyncMessages;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/**
 * Serves one {@code SyncRegions} stream. It sends as fast as the follower reads, one batch per
 * task, so that streams share the sender thread fairly.
 *
 * <p>Thread-safe; sending is guarded by {@code this}.
 */
final class SyncRegionsStream implements StreamObserver<SyncRegionRequest> {
    private static final int BATCH = 1_000;

    /** A batch also ends with the region at which its keys reach this size. */
    private static final int BATCH_KEY_BYTES = 512 << 10;

    private final SyncCalls calls;
    private final PdChecks checks;
    private final ServerCallStreamObserver<SyncRegionResponse> client;
    private final AtomicBoolean woken = new AtomicBoolean();
    private boolean ended;

    /** The snapshot that is being sent during a full sync; otherwise null. */
    private RegionReader all;

    /** The number of regions sent so far in the current full sync. */
    private long position;

    private Bytes reached = Bytes.EMPTY;

    /** Whether all of {@link #all} has been sent. */
    private boolean scanned;

    /**
     * The latest change of each region since the full sync began, in the order of those changes.
     * The history is too short to keep them while millions of regions are sent.
     */
    private Map<Long, Region> missed = new LinkedHashMap<>();

    /**
     * The index, in the history of region changes, of the next change to send. Negative until the
     * follower's request has arrived.
     */
    private long next = -1;

    SyncRegionsStream(
            SyncCalls calls, PdChecks checks, ServerCallStreamObserver<SyncRegionResponse> client) {
        this.calls = calls;
        this.checks = checks;
        this.client = client;
        client.setOnReadyHandler(this::scheduleSend);
        client.setOnCancelHandler(this::canceled);
        client.setOnCloseHandler(this::canceled);
    }

    @Override
    public void onNext(SyncRegionRequest request) {
        Optional<Status> refusal = checks.clusterRefusal(request.getHeader());
        if (refusal.isPresent()) {
            end(refusal.get());
            return;
        }
        if (!calls.bind(request.getMember().getName(), this)) {
            return;
        }
        CompletableFuture<Void> unused =
                calls.history()
                        .startSync(calls.cluster(), request.getStartIndex())
                        .thenAccept(this::begin)
                        .exceptionally(failure -> {
                            end(ErrorCatalogue.SERVER_NOT_STARTED.status());
                            return null;
                        });
    }

    private synchronized void begin(RegionSyncBuffer.SyncStart start) {
        next = start.next();
        all = start.snapshot();
        position = 0;
        reached = Bytes.EMPTY;
        scanned = false;
        missed.clear();
        if (start.upToDate()) {
            client.onNext(message(next, List.of()));
        }
        scheduleSend();
    }

    /** Schedules a send task unless one is already pending. */
    void scheduleSend() {
        if (woken.compareAndSet(false, true)) {
            calls.sender().execute(this::sendBatch);
        }
    }

    private void sendBatch() {
        woken.set(false);
        synchronized (this) {
            if (all != null && !ended) {
                collectMissed();
            }
            if (ended || next < 0 || !client.isReady()) {
                return;
            }
            if (all != null) {
                sendSnapshotBatch();
            } else if (!sendChanges()) {
                return;
            }
        }
        scheduleSend();
    }

    private void collectMissed() {
        List<Region> changes = calls.history().since(next, Integer.MAX_VALUE);
        if (changes != null) {
            for (Region region : changes) {
                missed.remove(region.id());
                missed.put(region.id(), region);
            }
            next += changes.size();
        }
    }

    /**
     * Sends the next batch of a full sync: the snapshot, and then what has changed meanwhile. After
     * the last batch, an empty message carries the index of the next change.
     */
    private void sendSnapshotBatch() {
        List<Region> some =
                scanned ? List.of() : batch(all.iterator(new KeySpan(reached, Bytes.EMPTY)));
        reached = some.isEmpty() ? Bytes.EMPTY : some.getLast().endKey();
        scanned = reached.isEmpty();
        if (some.isEmpty()) {
            some = batch(missed.values().iterator());
            some.forEach(region -> missed.remove(region.id()));
        }
        if (!some.isEmpty()) {
            client.onNext(message(position, some));
            position += some.size();
        }
        if (scanned && missed.isEmpty()) {
            all = null;
            missed = new LinkedHashMap<>();
            client.onNext(message(next, List.of()));
        }
    }

    private static List<Region> batch(Iterator<Region> regions) {
        List<Region> some = new ArrayList<>();
        long keyBytes = 0;
        while (some.size() < BATCH && keyBytes < BATCH_KEY_BYTES && regions.hasNext()) {
            Region region = regions.next();
            some.add(region);
            keyBytes += region.keyBytes();
        }
        return some;
    }

    private boolean sendChanges() {
        List<Region> changes = calls.history().since(next, BATCH);
        if (changes == null) {
            // The follower's next change is no longer in the history buffer. Close the stream so
            // that the follower requests a full sync.
            end(
                    Status.UNAVAILABLE.withDescription(
                            "the follower is too far behind the region history;"
                                    + " request a full sync"));
            return false;
        }
        List<Region> some = batch(changes.iterator());
        if (some.isEmpty()) {
            return false;
        }
        client.onNext(message(next, some));
        next += some.size();
        return true;
    }

    synchronized void keepAlive() {
        if (!ended && all == null && next >= 0 && client.isReady()) {
            client.onNext(message(next, List.of()));
        }
    }

    private SyncRegionResponse message(long start, List<Region> regions) {
        return SyncMessages.of(regions).setHeader(checks.header()).setStartIndex(start).build();
    }

    void end(Status status) {
        synchronized (this) {
            if (!ended) {
                ended = true;
                client.onError(status.asRuntimeException());
            }
        }
        calls.unbind(this);
    }

    private void canceled() {
        synchronized (this) {
            ended = true;
        }
        calls.unbind(this);
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            if (!ended) {
                ended = true;
                client.onCompleted();
            }
        }
        calls.unbind(this);
    }

    @Override
    public void onError(Throwable failure) {
        canceled();
    }
}
