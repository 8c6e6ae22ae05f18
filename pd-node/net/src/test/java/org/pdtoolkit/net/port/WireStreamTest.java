package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.RawCall;
import org.pdtoolkit.tests.support.Await;

/**
 * Tests a service that reads all messages through a WireStream and is sometimes slower than its
 * client.
 */
@Tag("slow")
class WireStreamTest {

    private static final MethodDescriptor<byte[], byte[]> METHOD =
            MethodDescriptor.newBuilder(RawBytesMarshaller.INSTANCE, RawBytesMarshaller.INSTANCE)
                    .setFullMethodName("test.Wire/Take")
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .build();

    private final List<String> taken = new ArrayList<>();
    private final Queue<byte[]> kept = new ArrayDeque<>();
    private Random random = new Random(1);
    private volatile int keptMax;
    private ClientPort port;
    private RawCall call;

    @BeforeEach
    void open() throws Exception {
        ServerCallHandler<byte[], byte[]> handler =
                (started, metadata) -> {
                    WireStream stream = WireStream.of(started).orElseThrow();
                    return ServerCalls.<byte[], byte[]>asyncBidiStreamingCall(
                                    client -> new Taker(client, stream))
                            .startCall(started, metadata);
                };
        port =
                ClientPorts.open(
                        List.of(() ->
                                ServerServiceDefinition.builder("test.Wire")
                                        .addMethod(METHOD, handler)
                                        .build()),
                        request -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        call = new RawCall(port, METHOD.getFullMethodName());
    }

    @AfterEach
    void close() {
        call.close();
        port.close();
    }

    private final class Taker implements StreamObserver<byte[]> {
        private final ServerCallStreamObserver<byte[]> client;
        private final WireStream stream;

        Taker(StreamObserver<byte[]> client, WireStream stream) {
            this.client = (ServerCallStreamObserver<byte[]>) client;
            this.stream = stream;
            stream.readAll(this::take);
        }

        private boolean take(ByteBuf data, int from, int until) {
            byte[] message = new byte[until - from];
            data.getBytes(from, message);
            if (kept.isEmpty() && random.nextInt(10) > 0) {
                taken.add(text(message));
                return true;
            }
            kept.add(message);
            keptMax = Math.max(keptMax, kept.size());
            stream.retain(message.length);
            if (kept.size() == 1) {
                stream.nextTurn(this::goOn);
            }
            return true;
        }

        private void goOn() {
            byte[] message = kept.remove();
            taken.add(text(message));
            stream.release(message.length);
            if (!kept.isEmpty()) {
                stream.nextTurn(this::goOn);
            }
        }

        @Override
        public void onNext(byte[] message) {
            taken.add("from gRPC: " + text(message));
        }

        @Override
        public void onCompleted() {
            if (kept.isEmpty()) {
                client.onCompleted();
            } else {
                stream.nextTurn(this::onCompleted);
            }
        }

        @Override
        public void onError(Throwable failure) {
            taken.add(Status.fromThrowable(failure).getCode().name());
        }
    }

    private static String text(byte[] message) {
        return message.length + " " + message[0];
    }

    @RepeatedTest(10)
    void everyMessageIsTakenOnceAndInOrderHoweverItIsCutAndHoweverSlowly(RepetitionInfo repetition)
            throws Exception {
        random = new Random(repetition.getCurrentRepetition());
        List<String> sent = new ArrayList<>();
        ByteBuf all = Unpooled.buffer();
        // Send several flow-control windows of data, including one message larger than the window.
        for (int i = 0; i < 2_000; i++) {
            int size = i == 1_000 ? 256 << 10 : 1 + random.nextInt(1 << random.nextInt(13));
            byte[] message = new byte[size];
            message[0] = (byte) i;
            sent.add(text(message));
            RawCall.write(all, message);
        }
        int frameMax = 1 << 6 + random.nextInt(9);
        call.sendInPieces(all, frameMax, new Random(random.nextLong()));
        assertEquals("0", call.end.get(Await.SECONDS, TimeUnit.SECONDS));
        assertEquals(sent, taken);
    }

    @Test
    void aClientThatIsFasterThanTheServiceWaitsInsteadOfFillingTheHeap() throws Exception {
        ByteBuf all = Unpooled.buffer();
        for (int i = 0; i < 20_000; i++) {
            RawCall.write(all, new byte[100]);
        }

        call.sendInPieces(all, 1 << 20, new Random(1));

        assertEquals("0", call.end.get(Await.SECONDS, TimeUnit.SECONDS));
        assertEquals(20_000, taken.size());
        assertTrue(
                keptMax * 100 <= 2 * WireStream.KEPT_BYTES_MAX + 100, keptMax + " messages waited");
    }

    @Test
    void whatIsCompressedIsRefused() throws Exception {
        ByteBuf message = Unpooled.buffer();
        RawCall.write(message, "plain".getBytes(StandardCharsets.US_ASCII));
        call.send(message.copy());
        call.send(message.setByte(0, 1));
        assertEquals("13", call.end.get(Await.SECONDS, TimeUnit.SECONDS));
        assertEquals(List.of("5 112"), taken.subList(0, 1));
    }

    @Test
    void aMessageThatIsTooLargeIsRefusedAtItsBeginning() throws Exception {
        ByteBuf message = Unpooled.buffer();
        RawCall.write(message, "plain".getBytes(StandardCharsets.US_ASCII));
        message.writeByte(0).writeInt(PortLimits.defaults().messageBytesMax() + 1);
        call.send(message);
        assertEquals("8", call.end.get(Await.SECONDS, TimeUnit.SECONDS), "exhausted");
        assertEquals("5 112", taken.get(0));
    }
}
