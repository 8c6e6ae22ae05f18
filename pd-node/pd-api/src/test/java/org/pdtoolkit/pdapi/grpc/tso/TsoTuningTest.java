package org.pdtoolkit.pdapi.grpc.tso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.grpc.CallAdmission;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.PdCallsOf;
import org.pdtoolkit.pdapi.grpc.PdServices;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

class TsoTuningTest {
    private static final int REQUESTS = 200;

    private final AtomicInteger sentByGrpc = new AtomicInteger();

    @Test
    void theFastPathBypassesGrpc() throws Exception {
        requestTimestamps(new TsoCalls.Tuning(true, false));
        assertTrue(sentByGrpc.get() < REQUESTS / 2, sentByGrpc + " responses went through gRPC");
    }

    @Test
    void withoutTheFastPathGrpcSendsEveryResponse() throws Exception {
        requestTimestamps(new TsoCalls.Tuning(false, true));
        assertEquals(REQUESTS, sentByGrpc.get());
    }

    private void requestTimestamps(TsoCalls.Tuning tuning) throws Exception {
        ScriptedPlacement pd = new ScriptedPlacement();
        TsoRequest request =
                TsoRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(pd.clusterId()))
                        .setCount(1)
                        .build();
        try (AdapterTimer timer = new AdapterTimer();
                ClientPort port =
                        open(
                                pd,
                                new TsoCalls(
                                        pd,
                                        pd,
                                        pd,
                                        new LeaderChange(
                                                pd, timer, id -> false, Duration.ofSeconds(1)),
                                        timer,
                                        new TsoCounters(),
                                        tuning,
                                        MemberDialer.ofClient(Optional.empty()).connections("test")
                                                ::to))) {
            ManagedChannel channel = ClientPorts.channel(port);
            try {
                BlockingClientCall<TsoRequest, TsoResponse> call =
                        PDGrpc.newBlockingV2Stub(channel).tso();
                for (int i = 0; i < REQUESTS; i++) {
                    assertTrue(call.write(request));
                    assertEquals(1, call.read().getCount());
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private ClientPort open(ScriptedPlacement pd, TsoCalls calls) {
        List<BindableService> services =
                new PdServices(
                                CallAdmission.of(pd, pd, PdCallsOf.NO_WAIT),
                                1,
                                List.of(calls),
                                MemberDialer.ofClient(Optional.empty()))
                        .services().stream()
                                .<BindableService>map(service ->
                                        () ->
                                                ServerInterceptors.intercept(
                                                        service, new ResponseCounter()))
                                .toList();
        return ClientPorts.open(
                services, call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
    }

    private final class ResponseCounter implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return next.startCall(
                    new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                        @Override
                        public void sendMessage(R message) {
                            sentByGrpc.incrementAndGet();
                            super.sendMessage(message);
                        }
                    },
                    headers);
        }
    }
}
