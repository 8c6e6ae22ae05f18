package org.pdtoolkit.pdapi.grpc.tso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.RawCall;
import org.pdtoolkit.pdapi.grpc.PdCallsOf;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** Tests timestamp streams whose requests are split into HTTP/2 frames at arbitrary positions. */
@Tag("slow")
class TsoWireTest {

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final TsoCounters counters = new TsoCounters();
    private ScheduledExecutorService timer;
    private ClientPort port;
    private RawCall call;

    @BeforeEach
    void open() throws Exception {
        timer = Executors.newSingleThreadScheduledExecutor();
        port =
                ClientPorts.open(
                        PdCallsOf.services(placement, 1, timer, counters).services(),
                        call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        call = new RawCall(port, PDGrpc.getTsoMethod().getFullMethodName());
    }

    @AfterEach
    void close() {
        call.close();
        port.close();
        timer.shutdownNow();
    }

    private void write(ByteBuf out, int count) {
        RawCall.write(
                out,
                TsoRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(placement.clusterId))
                        .setCount(count)
                        .build()
                        .toByteArray());
    }

    private TsoResponse next() throws Exception {
        byte[] answer = call.responses.poll(Await.SECONDS, TimeUnit.SECONDS);
        assertNotNull(answer, "no answer");
        return TsoResponse.parseFrom(answer);
    }

    @RepeatedTest(20)
    void everyRequestIsAnsweredOnceAndInOrderHoweverItIsCut(RepetitionInfo repetition)
            throws Exception {
        Random random = new Random(repetition.getCurrentRepetition());
        AtomicInteger calls = new AtomicInteger();
        placement.timestampSource =
                count -> {
                    // Some requests must be retried, which takes them through gRPC instead of the
                    // fast path.
                    if (calls.incrementAndGet() % 97 == 0) {
                        throw new PlacementException(PlacementError.TSO_EXHAUSTED, "test");
                    }
                    return placement.nextTimestamp(count);
                };
        List<Integer> wanted = new ArrayList<>();
        ByteBuf requests = Unpooled.buffer();
        for (int i = 0; i < 500; i++) {
            wanted.add(1 + random.nextInt(1 << random.nextInt(18)));
            write(requests, wanted.get(i));
        }
        call.sendInPieces(requests, 60, random);
        assertEquals("0", call.end.get(Await.SECONDS, TimeUnit.SECONDS));
        List<TsoResponse> answers = new ArrayList<>();
        for (byte[] answer : call.responses) {
            answers.add(TsoResponse.parseFrom(answer));
        }
        assertEquals(wanted, answers.stream().map(TsoResponse::getCount).toList());
        assertEquals(wanted.size(), counters.requests());
        long before = 0;
        for (TsoResponse answer : answers) {
            long timestamp = TimestampMessages.of(answer.getTimestamp());
            assertTrue(timestamp - answer.getCount() >= before);
            before = timestamp;
        }
    }

    /**
     * gRPC must end the stream on a compressed request, even if the earlier requests bypassed gRPC
     * on the fast path.
     */
    @Test
    void aCompressedRequestIsRefused() throws Exception {
        for (int i = 1; i <= 3; i++) {
            ByteBuf request = Unpooled.buffer();
            write(request, i);
            call.send(request);
            assertEquals(i, next().getCount());
        }
        ByteBuf compressed = Unpooled.buffer();
        write(compressed, 4);
        call.send(compressed.setByte(0, 1));
        assertEquals("reset 8", call.end.get(Await.SECONDS, TimeUnit.SECONDS));
        assertTrue(call.responses.isEmpty());
    }
}
