package org.pdtoolkit.tools.training;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

class TsoTrainingClientTest {
    private static final int ENOUGH = 3_000;

    private final ClientPort port =
            ClientPort.start(
                    List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                    Optional.empty(),
                    List.of(new Counting()),
                    call ->
                            CompletableFuture.completedFuture(
                                    HttpReply.of(200, "application/json", "{\"id\": 7}")));

    /** A mock TSO service that numbers its responses and ends the stream after a given count. */
    private static final class Counting extends PDGrpc.PDImplBase {
        @Override
        public StreamObserver<TsoRequest> tso(StreamObserver<TsoResponse> client) {
            return new StreamObserver<>() {
                private int answers;

                @Override
                public void onNext(TsoRequest request) {
                    if (answers == ENOUGH) {
                        client.onError(Status.UNAVAILABLE.asRuntimeException());
                        return;
                    }
                    answers++;
                    client.onNext(
                            TsoResponse.newBuilder()
                                    .setCount(answers)
                                    .setHeader(
                                            TsoResponse.getDefaultInstance().getHeader().toBuilder()
                                                    .setClusterId(
                                                            request.getHeader().getClusterId()))
                                    .build());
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

    private URI url() {
        return URI.create("http://127.0.0.1:" + port.addresses().get(0).getPort());
    }

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void everyRequestIsAnsweredBeforeTheNext() throws IOException {
        TsoResponse last = TsoTrainingClient.run(url(), ENOUGH);
        assertEquals(ENOUGH, last.getCount());
        assertEquals(7, last.getHeader().getClusterId());
    }

    @Test
    void aStreamThatEndsIsAnError() {
        assertThrows(IOException.class, () -> TsoTrainingClient.run(url(), ENOUGH + 1));
    }
}
