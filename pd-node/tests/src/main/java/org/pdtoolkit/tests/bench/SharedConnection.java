package org.pdtoolkit.tests.bench;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** Measures timestamps on a connection that also scans all regions, as a TiDB server's may. */
record SharedConnection(Channel channel, RequestHeader header, ExecutorService threads) {
    private static final int PERIOD_MILLIS = 2;

    /** A response below this size cannot hold the 1,000 regions that a benchmark has at least. */
    private static final int SCAN_BYTES_MIN = 50_000;

    private static final CallOptions OPTIONS =
            CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE);

    /**
     * Returns the latency of one timestamp per period. A response that takes several periods also
     * yields the waits of the requests that were due meanwhile, or a stall would count only once.
     */
    List<Double> timestampMillis(boolean scanning, Duration duration)
            throws InterruptedException, ExecutionException {
        long deadline = System.nanoTime() + duration.toNanos();
        Future<?> scans = threads.submit(() -> scanUntil(scanning ? deadline : System.nanoTime()));
        BlockingClientCall<TsoRequest, TsoResponse> call =
                PDGrpc.newBlockingV2Stub(channel)
                        .withDeadlineAfter(duration.toSeconds() + 60, TimeUnit.SECONDS)
                        .tso();
        TsoRequest request = TsoRequest.newBuilder().setHeader(header).setCount(1).build();
        List<Double> millis = new ArrayList<>();
        try {
            while (System.nanoTime() - deadline < 0) {
                long start = System.nanoTime();
                call.write(request);
                TsoResponse response = call.read();
                if (response == null || response.getCount() != 1) {
                    throw new ExecutionException(
                            new IOException("wrong timestamp response: " + response));
                }
                for (double wait = Timing.millisSince(start); wait > 0; wait -= PERIOD_MILLIS) {
                    millis.add(wait);
                }
                Timing.sleep(PERIOD_MILLIS);
            }
        } catch (StatusException e) {
            throw new ExecutionException(e);
        } finally {
            call.cancel("the run is over", null);
        }
        scans.get();
        return millis;
    }

    private void scanUntil(long deadlineNanos) {
        MethodDescriptor<ScanRegionsRequest, ?> scan = PDGrpc.getScanRegionsMethod();
        MethodDescriptor<ScanRegionsRequest, Integer> sized =
                scan.toBuilder(scan.getRequestMarshaller(), new SizeMarshaller()).build();
        ScanRegionsRequest request = ScanRegionsRequest.newBuilder().setHeader(header).build();
        while (System.nanoTime() - deadlineNanos < 0) {
            CallOptions options = OPTIONS.withDeadlineAfter(1, TimeUnit.MINUTES);
            int size = ClientCalls.blockingUnaryCall(channel, sized, options, request);
            if (size < SCAN_BYTES_MIN) {
                throw new IllegalStateException(
                        "a scan of all regions returned " + size + " bytes");
            }
        }
    }

    /** Reads only the size of a response, which leaves the CPU to the server. */
    private static final class SizeMarshaller implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer size) {
            throw new UnsupportedOperationException("a client sends no responses");
        }

        @Override
        public Integer parse(InputStream response) {
            try {
                return response.available();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
