package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.tests.support.Await;

/** Checks the status with which the calls on a channel from {@link Outbound} end. */
class ConnectionErrorTest {
    private static final MethodDescriptor<byte[], byte[]> METHOD =
            MethodDescriptor.newBuilder(RawBytesMarshaller.INSTANCE, RawBytesMarshaller.INSTANCE)
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName("test.Service/Stream")
                    .build();

    private final BlockingQueue<ServerCall<byte[], byte[]>> accepted = new LinkedBlockingQueue<>();
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private volatile boolean broken;
    private ClientPort port;
    private ManagedChannel channel;

    /** A socket that learns of a broken connection while it writes, before a read reports it. */
    private final class BreakingSocket extends NioSocketChannel {
        @Override
        protected void doWrite(ChannelOutboundBuffer buffer) throws Exception {
            if (broken) {
                throw new ClosedChannelException();
            }
            super.doWrite(buffer);
        }
    }

    @BeforeEach
    void open() {
        ServerServiceDefinition service =
                ServerServiceDefinition.builder("test.Service")
                        .addMethod(
                                METHOD,
                                (call, headers) -> {
                                    accepted.add(call);
                                    return new ServerCall.Listener<>() {};
                                })
                        .build();
        port =
                ClientPorts.open(
                        List.of(() -> service),
                        call -> CompletableFuture.completedFuture(HttpReply.empty(404)));
        NettyChannelBuilder builder =
                Outbound.grpc(
                        MemberUrl.of("http://127.0.0.1:" + port.addresses().get(0).getPort()));
        channel =
                builder.usePlaintext()
                        .eventLoopGroup(loops)
                        .channelFactory(BreakingSocket::new)
                        .build();
    }

    @AfterEach
    void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(Await.SECONDS, TimeUnit.SECONDS);
        port.close();
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }

    private ClientCall<byte[], byte[]> start(CompletableFuture<Status> end) {
        ClientCall<byte[], byte[]> call = channel.newCall(METHOD, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        return call;
    }

    private ServerCall<byte[], byte[]> accept() throws InterruptedException {
        ServerCall<byte[], byte[]> call = accepted.poll(Await.SECONDS, TimeUnit.SECONDS);
        assertNotNull(call, "the server did not receive the call");
        return call;
    }

    @Test
    void aFailedWriteEndsAllCallsOfTheConnectionAsUnavailable() throws Exception {
        CompletableFuture<Status> idleEnd = new CompletableFuture<>();
        CompletableFuture<Status> writerEnd = new CompletableFuture<>();
        start(idleEnd);
        accept();
        ClientCall<byte[], byte[]> writer = start(writerEnd);
        accept();

        broken = true;
        writer.sendMessage(new byte[] {1});

        for (CompletableFuture<Status> end : List.of(writerEnd, idleEnd)) {
            Status status = end.get(Await.SECONDS, TimeUnit.SECONDS);
            assertEquals(Status.Code.UNAVAILABLE, status.getCode(), status::toString);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theServersStatusIsKept(Status.Code code) throws Exception {
        CompletableFuture<Status> end = new CompletableFuture<>();
        start(end);

        accept().close(code.toStatus().withDescription("channel closed"), new Metadata());

        Status status = end.get(Await.SECONDS, TimeUnit.SECONDS);
        assertEquals(code, status.getCode());
        assertEquals("channel closed", status.getDescription());
    }
}
