package org.pdtoolkit.tests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

class LoadConnectionTest {
    /** Enough requests to use up the server's flow-control windows. */
    private static final int ENOUGH = 1_000;

    /** A key that makes a response span several frames. */
    private static final ByteString LONG_KEY = ByteString.copyFrom(new byte[40_000]);

    private final AtomicInteger served = new AtomicInteger();
    private final ClientPort port =
            ClientPort.start(
                    List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                    Optional.empty(),
                    List.of(new Counting()),
                    call -> CompletableFuture.completedFuture(HttpReply.empty(404)));

    /** A service that fails after {@link #ENOUGH} requests. */
    private final class Counting extends PDGrpc.PDImplBase {
        private <A> boolean respond(StreamObserver<A> client, A response) {
            if (served.incrementAndGet() > ENOUGH) {
                client.onError(Status.UNAVAILABLE.asRuntimeException());
                return false;
            }
            client.onNext(response);
            return true;
        }

        @Override
        public void getRegion(GetRegionRequest request, StreamObserver<GetRegionResponse> client) {
            Region region = Region.newBuilder().setEndKey(LONG_KEY).build();
            if (respond(client, GetRegionResponse.newBuilder().setRegion(region).build())) {
                client.onCompleted();
            }
        }

        @Override
        public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> client) {
            return new StreamObserver<>() {
                @Override
                public void onNext(TsoRequest request) {
                    respond(client, TsoResponse.newBuilder().setCount(request.getCount()).build());
                }

                @Override
                public void onError(Throwable gone) {
                    // The client closes its connection without ending the stream.
                }

                @Override
                public void onCompleted() {
                    client.onCompleted();
                }
            };
        }
    }

    private static Workload workload(boolean streaming) {
        return streaming
                ? Workload.of(
                        PDGrpc.getTsoMethod(),
                        1,
                        () ->
                                TsoRequest.newBuilder()
                                        .setCount(7)
                                        .setDcLocation("x".repeat(300))
                                        .build(),
                        response -> TsoResponse.parseFrom(response).getCount() == 7)
                : Workload.of(
                        PDGrpc.getGetRegionMethod(),
                        1,
                        () ->
                                GetRegionRequest.newBuilder()
                                        .setRegionKey(LONG_KEY.substring(0, 300))
                                        .build(),
                        response ->
                                GetRegionResponse.parseFrom(response)
                                        .getRegion()
                                        .getEndKey()
                                        .equals(LONG_KEY));
    }

    private long run(Workload workload, int depth, int count) throws IOException {
        try (LoadConnection connection = new LoadConnection(port.addresses().get(0), workload, 1)) {
            return connection.run(depth, count, System.nanoTime() + TimeUnit.MINUTES.toNanos(5));
        }
    }

    @AfterEach
    void close() {
        port.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsEveryResponseAndReportsAFailedCall(boolean streaming) throws IOException {
        assertEquals(ENOUGH, run(workload(streaming), 500, ENOUGH));
        assertEquals(ENOUGH, served.get());
        assertThrows(IOException.class, () -> run(workload(streaming), 1, 1));
    }

    @Test
    void aWrongResponseIsAnError() {
        Workload right = workload(true);
        Workload picky = new Workload(right.path(), true, right.requests(), response -> false);
        assertEquals(
                "wrong response to /pdpb.PD/Tso",
                assertThrows(IOException.class, () -> run(picky, 1, 1)).getMessage());
    }
}
