package org.pdtoolkit.net.support;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.port.ClientPort;

/** A gRPC client call that lets the test control how messages are split into frames. */
public final class RawCall implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;

    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel stream;

    /** The messages received from the server. */
    public final BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();

    /** The final gRPC status, or a description of how the stream ended without one. */
    public final CompletableFuture<String> end = new CompletableFuture<>();

    /** The error code of the server's RST_STREAM. */
    public final CompletableFuture<Long> reset = new CompletableFuture<>();

    /** Starts a call to the method with the given full name. */
    public RawCall(ClientPort port, String method) throws Exception {
        this(port.addresses().get(0), method);
    }

    public RawCall(InetSocketAddress address, String method) throws Exception {
        Channel connection =
                new Bootstrap()
                        .group(loops)
                        .channel(NioSocketChannel.class)
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline()
                                                .addLast(
                                                        Http2FrameCodecBuilder.forClient().build(),
                                                        new Http2MultiplexHandler(
                                                                new ResponseHandler()));
                                    }
                                })
                        .connect(address)
                        .sync()
                        .channel();
        stream =
                new Http2StreamChannelBootstrap(connection)
                        .handler(new ResponseHandler())
                        .open()
                        .get();
        stream.writeAndFlush(
                        new DefaultHttp2HeadersFrame(
                                new DefaultHttp2Headers()
                                        .method("POST")
                                        .scheme("http")
                                        .authority("pd")
                                        .path("/" + method)
                                        .add("content-type", "application/grpc")
                                        .add("te", "trailers")))
                .sync();
    }

    private final class ResponseHandler extends ChannelInboundHandlerAdapter {
        private final ByteBuf received = Unpooled.buffer();

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object frame) {
            if (frame instanceof Http2DataFrame data) {
                received.writeBytes(data.content());
                while (received.readableBytes() >= PREFIX_BYTES
                        && received.readableBytes() >= PREFIX_BYTES + size()) {
                    byte[] message = new byte[size()];
                    received.skipBytes(PREFIX_BYTES).readBytes(message);
                    responses.add(message);
                }
            } else if (frame instanceof Http2HeadersFrame headers && headers.isEndStream()) {
                end.complete(String.valueOf(headers.headers().get("grpc-status")));
            }
            ReferenceCountUtil.release(frame);
        }

        private int size() {
            return received.getInt(received.readerIndex() + 1);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof Http2ResetFrame frame) {
                end.complete("reset " + frame.errorCode());
                reset.complete(frame.errorCode());
            }
        }
    }

    /** Appends a length-prefixed message to {@code out}. */
    public static void write(ByteBuf out, byte[] message) {
        out.writeByte(0).writeInt(message.length).writeBytes(message);
    }

    /** Sends one frame. */
    public void send(ByteBuf frame) throws InterruptedException {
        stream.writeAndFlush(new DefaultHttp2DataFrame(frame)).sync();
    }

    /**
     * Sends the data in frames of random size and half-closes the call.
     *
     * @param frameMax maximum frame size
     */
    public void sendInPieces(ByteBuf all, int frameMax, Random random) throws InterruptedException {
        int total = all.readableBytes();
        while (all.isReadable()) {
            int size = Math.min(1 + random.nextInt(frameMax), all.readableBytes());
            stream.writeAndFlush(
                    new DefaultHttp2DataFrame(
                            Unpooled.copiedBuffer(all.readSlice(size)), !all.isReadable()));
            // Limit the pauses to about a hundred, however small the frames are.
            if (random.nextInt(Math.max(20, total / frameMax / 100)) == 0) {
                // Let the server go idle between two frames.
                TimeUnit.MILLISECONDS.sleep(1);
            }
        }
    }

    @Override
    public void close() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
