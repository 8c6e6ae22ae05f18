package org.pdtoolkit.tests.bench;

import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Requests timestamps on a fixed schedule, without waiting for responses. A client that waits would
 * count a pause of the server only once.
 */
final class ScheduledTimestamps implements StreamObserver<TsoResponse> {
    private static final int PER_SECOND = 500;

    private final AtomicLongArray sentNanos;
    private final double[] millis;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private int answered;

    private ScheduledTimestamps(int count) {
        sentNanos = new AtomicLongArray(count);
        millis = new double[count];
    }

    /** Returns the latency of each request in milliseconds, measured on a connection of its own. */
    static List<Double> measure(String url, RequestHeader header, int seconds)
            throws InterruptedException, ExecutionException, TimeoutException {
        return measure(url, Optional.empty(), header, seconds);
    }

    static List<Double> measure(
            String url, Optional<TlsFiles> tls, RequestHeader header, int seconds)
            throws InterruptedException, ExecutionException, TimeoutException {
        ScheduledTimestamps run = new ScheduledTimestamps(seconds * PER_SECOND);
        try (PdEndpoints own = new PdEndpoints(List.of(url), tls)) {
            own.awaitMembers(url);
            StreamObserver<TsoRequest> stream = PDGrpc.newStub(own.channel(url)).tso(run);
            TsoRequest request = TsoRequest.newBuilder().setHeader(header).setCount(1).build();
            long began = System.nanoTime();
            for (int i = 0; i < run.millis.length && !run.done.isDone(); i++) {
                LockSupport.parkNanos(
                        began + TimeUnit.SECONDS.toNanos(i) / PER_SECOND - System.nanoTime());
                run.sentNanos.set(i, System.nanoTime());
                stream.onNext(request);
            }
            run.done.get(1, TimeUnit.MINUTES);
        }
        return Arrays.stream(run.millis).boxed().toList();
    }

    @Override
    public void onNext(TsoResponse response) {
        millis[answered] = Timing.millisSince(sentNanos.get(answered));
        if (++answered == millis.length) {
            done.complete(null);
        }
    }

    @Override
    public void onError(Throwable failure) {
        done.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        done.completeExceptionally(new IOException("the server closed the TSO stream"));
    }
}
