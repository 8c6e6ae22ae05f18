package org.pdtoolkit.tests.burst;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.burst.CallStream.Disturbance;

/**
 * The client's side of one HTTP/2 connection. It writes its own frames, follows the server's limits
 * and passes all input to a {@link FrameChecker}.
 *
 * <p>Confined to the connection's event loop.
 */
final class BurstConnection extends ChannelInboundHandlerAdapter implements FrameChecker.Listener {
    private final BurstClient.Target target;
    private final ClientProfile profile;
    private final Random random;
    private final FrameChecker checker = new FrameChecker(this);
    private final DefaultHttp2HeadersEncoder hpack = new DefaultHttp2HeadersEncoder();
    private final ByteBuf in = Unpooled.buffer();
    private final Queue<CallStream> waiting = new ArrayDeque<>();
    private final Map<Integer, CallStream> open = new HashMap<>();

    /** The streams that may have something to send. */
    private final Set<CallStream> due = new LinkedHashSet<>();

    private final List<String> failures = new ArrayList<>();
    private ChannelHandlerContext context;
    private ByteBuf out = Unpooled.buffer();
    private CompletableFuture<List<String>> burst = new CompletableFuture<>();
    private Throwable broken;
    private int nextStream = 1;
    private int unreturned;

    // The server's limits. No stream is opened before its settings have arrived.
    private long streamsMax;
    private int sendWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long connectionSendWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    BurstConnection(BurstClient.Target target, ClientProfile profile, long seed) {
        this.target = target;
        this.profile = profile;
        this.random = new Random(seed);
    }

    /** Sends the calls. The result has a line for each one that failed. */
    void start(List<CallStream> calls, CompletableFuture<List<String>> result) {
        burst = result;
        waiting.addAll(calls);
        if (broken == null) {
            send();
        } else {
            result.completeExceptionally(broken);
        }
    }

    long frames() {
        return checker.frames();
    }

    String unfinished() {
        return open.size() + " calls are open: " + open.values().stream().limit(5).toList();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        out.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
        sendSettings(profile.settings());
        returnWindow(0, profile.connectionWindow() - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf data = (ByteBuf) message;
        in.discardSomeReadBytes().writeBytes(data);
        data.release();
        if (broken == null) {
            checker.receive(in);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (unreturned > 0 && checker.isAcknowledged()) {
            if (profile.changesSettings() && random.nextInt(20) == 0) {
                sendSettings(ClientProfile.settings(random, profile.settings().frameBytesMax()));
            } else if (profile.pings()) {
                long data = random.nextLong();
                checker.sentPing(data);
                new Frame(Http2FrameTypes.PING, 0, 0, Unpooled.copyLong(data)).writeTo(out);
            }
        }
        returnWindow(0, unreturned);
        unreturned = 0;
        send();
        if (profile.pausesReading() && random.nextInt(100) == 0) {
            ctx.channel().config().setAutoRead(false);
            later(100, () -> ctx.channel().config().setAutoRead(true));
        }
    }

    private void later(int millisMax, Runnable task) {
        context.executor()
                .schedule(
                        () -> {
                            task.run();
                            send();
                        },
                        random.nextInt(millisMax),
                        TimeUnit.MILLISECONDS);
    }

    /** Writes all that the server's limits allow, and ends the burst if it is complete. */
    private void send() {
        do {
            for (CallStream stream : List.copyOf(due)) {
                sendData(stream);
            }
            while (!waiting.isEmpty() && open.size() < streamsMax) {
                open(waiting.remove());
            }
        } while (connectionSendWindow > 0 && !due.isEmpty());
        if (waiting.isEmpty() && open.values().stream().allMatch(CallStream::isSatisfied)) {
            List.copyOf(open.values()).forEach(this::cancel);
            if (checker.isAcknowledged() && burst.complete(List.copyOf(failures))) {
                failures.clear();
            }
        }
        if (out.isReadable()) {
            ByteBuf frames = out;
            out = Unpooled.buffer();
            context.writeAndFlush(frames);
        }
    }

    private void open(CallStream stream) {
        stream.id = nextStream;
        nextStream += 2;
        open.put(stream.id, stream);
        checker.sentHeaders(stream.id);
        ByteBuf block = Unpooled.buffer();
        try {
            hpack.encodeHeaders(stream.id, stream.headers(target), block);
        } catch (Http2Exception e) {
            throw new IllegalStateException(e);
        }
        int type = Http2FrameTypes.HEADERS;
        if (stream.oddFrames) {
            ByteBuf first = block.readSlice(1 + random.nextInt(block.readableBytes()));
            new Frame(type, 0, stream.id, first).writeTo(out);
            type = Http2FrameTypes.CONTINUATION;
        }
        new Frame(type, Http2Flags.END_HEADERS, stream.id, block).writeTo(out);
        // The frames of other calls may come between the headers and the request.
        due.add(stream);
        if (random.nextInt(4) > 0) {
            sendData(stream);
        }
        if (stream.disturbance == Disturbance.CANCEL) {
            if (random.nextBoolean()) {
                cancel(stream);
            } else {
                later(50, () -> cancel(stream));
            }
        }
    }

    private void sendData(CallStream stream) {
        if (stream.disturbance != Disturbance.SLOW) {
            returnWindow(stream);
        }
        Frame frame;
        while ((frame = stream.nextData(window(stream))) != null) {
            stream.sendCredit -= frame.length();
            connectionSendWindow -= frame.length();
            frame.writeTo(out);
        }
        if (connectionSendWindow > 0) {
            due.remove(stream);
        }
    }

    private long window(CallStream stream) {
        return Math.min(connectionSendWindow, sendWindow + stream.sendCredit);
    }

    private void returnWindow(CallStream stream) {
        if (open.containsKey(stream.id)) {
            returnWindow(stream.id, stream.unreturned);
            stream.unreturned = 0;
        }
    }

    private void returnWindow(int stream, int bytes) {
        if (bytes > 0) {
            checker.sentWindowUpdate(stream, bytes);
            Frame.ofInts(Http2FrameTypes.WINDOW_UPDATE, 0, stream, bytes).writeTo(out);
        }
    }

    private void sendSettings(FrameChecker.Settings settings) {
        ByteBuf payload = Unpooled.buffer();
        payload.writeChar(Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE)
                .writeInt(settings.initialWindow())
                .writeChar(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE)
                .writeInt(settings.headerTableSize())
                .writeChar(Http2CodecUtil.SETTINGS_MAX_FRAME_SIZE)
                .writeInt(settings.frameBytesMax());
        checker.sentSettings(settings);
        new Frame(Http2FrameTypes.SETTINGS, 0, 0, payload).writeTo(out);
    }

    private void cancel(CallStream stream) {
        if (open.containsKey(stream.id)) {
            int code = (int) Http2Error.CANCEL.code();
            Frame.ofInts(Http2FrameTypes.RST_STREAM, 0, stream.id, code).writeTo(out);
            end(stream, "");
        }
    }

    private void end(CallStream stream, String failure) {
        open.remove(stream.id);
        due.remove(stream);
        if (!failure.isEmpty()) {
            failures.add(stream + ": " + failure);
        }
    }

    @Override
    public void onHeaders(int id, Http2Headers headers, boolean last) {
        CallStream stream = open.get(id);
        if (stream != null && last) {
            String failure = stream.onTrailers(headers);
            if (!stream.isHalfClosed()) {
                cancel(stream);
            }
            end(stream, failure);
        }
    }

    @Override
    public void onData(int id, ByteBuf data, int charged) {
        unreturned += charged;
        CallStream stream = open.get(id);
        if (stream != null) {
            if (stream.disturbance == Disturbance.SLOW && stream.unreturned == 0) {
                later(10, () -> returnWindow(stream));
            }
            stream.unreturned += charged;
            stream.onData(data);
            due.add(stream);
        }
    }

    @Override
    public void onControl(Frame frame) {
        CallStream stream = open.get(frame.stream());
        ByteBuf payload = frame.payload();
        if (frame.type() == Http2FrameTypes.GO_AWAY) {
            String reason = payload.toString(8, frame.length() - 8, StandardCharsets.UTF_8);
            int code = payload.getInt(4);
            ProtocolViolation.require(code == 0, "GOAWAY %s %s", Http2Error.valueOf(code), reason);
            exceptionCaught(context, new IOException("GOAWAY " + reason));
        } else if (frame.type() == Http2FrameTypes.RST_STREAM && stream != null) {
            end(stream, stream.onReset(payload.getInt(0)));
        } else if (frame.type() == Http2FrameTypes.WINDOW_UPDATE && stream != null) {
            stream.sendCredit += payload.getInt(0);
            due.add(stream);
        } else if (frame.type() == Http2FrameTypes.WINDOW_UPDATE && frame.stream() == 0) {
            connectionSendWindow += payload.getInt(0);
        } else if (frame.type() == Http2FrameTypes.PING && !frame.has(Http2Flags.ACK)) {
            new Frame(Http2FrameTypes.PING, Http2Flags.ACK, 0, payload).writeTo(out);
        } else if (frame.type() == Http2FrameTypes.SETTINGS && !frame.has(Http2Flags.ACK)) {
            onSettings(payload);
        }
    }

    private void onSettings(ByteBuf payload) {
        streamsMax = streamsMax == 0 ? Long.MAX_VALUE : streamsMax;
        while (payload.isReadable()) {
            char key = payload.readChar();
            long value = payload.readUnsignedInt();
            if (key == Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS) {
                streamsMax = value;
            } else if (key == Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE) {
                sendWindow = Math.toIntExact(value);
                due.addAll(open.values());
            }
        }
        Frame.ofInts(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0).writeTo(out);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        exceptionCaught(ctx, new IOException("the server closed the connection"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        broken = broken == null ? cause : broken;
        burst.completeExceptionally(broken);
        ctx.close();
    }
}
