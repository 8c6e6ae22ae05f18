package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Charges the requests and the unsent responses of an HTTP/1.1 or WebSocket connection to {@link
 * ClientMemory}. A request for which there is no room gets 429; a response closes the connection.
 *
 * <p>Precedes the HTTP codec in the pipeline. Runs on the connection's event loop.
 */
final class HttpLimiter extends ChannelDuplexHandler {
    /** Heap bytes per byte of a header: the decoder's buffer, which doubles, and the string. */
    private static final int BYTE_COST = 3;

    private static final int LINE_COST = 160;

    private final ClientMemory.Reservation requests;
    private final ClientMemory.Reservation responses;
    private long headCost;

    /** The cost of the largest head so far, because the decoder's buffer never shrinks. */
    private long headCostMax;

    private long bodyBytes;
    private boolean inBody;
    private boolean responsePending;
    private boolean refused;

    HttpLimiter(ClientAccounts accounts) {
        requests = accounts.calls().reservation();
        responses = accounts.buffers().reservation();
    }

    /** Sets whether the next bytes belong to a body, most of which {@link RequestBudget} covers. */
    void inBody(boolean body) {
        inBody = body;
        responsePending |= !body;
    }

    /** Called when every request has had its response. */
    void idle() {
        headCost = 0;
        bodyBytes = 0;
        responsePending = false;
        requests.resize(headCostMax);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf data = (ByteBuf) message;
        if (!refused && charge(data)) {
            ctx.fireChannelRead(data);
            return;
        }
        data.release();
        if (!refused && !responsePending) {
            String text = ClientMemory.CALLS.refusal().getDescription() + "\n";
            String response =
                    "HTTP/1.1 429 Too Many Requests\r\nConnection: close\r\nContent-Length: "
                            + text.length()
                            + "\r\n\r\n"
                            + text;
            ctx.writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.US_ASCII));
        }
        refused = true;
        ctx.close();
    }

    private boolean charge(ByteBuf data) {
        if (inBody) {
            bodyBytes = Math.min(bodyBytes + data.readableBytes(), RequestBudget.SMALL_BYTES);
        } else {
            data.forEachByte(next -> {
                headCost += next == '\n' ? LINE_COST : BYTE_COST;
                return true;
            });
            headCostMax = Math.max(headCostMax, headCost);
        }
        return requests.resize(headCostMax + bodyBytes);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        long size = message instanceof ByteBuf data ? data.readableBytes() : 0;
        if (!refused && responses.add(size)) {
            ctx.write(message, promise.unvoid().addListener(written -> responses.add(-size)));
            return;
        }
        refused = true;
        ReferenceCountUtil.release(message);
        ctx.close();
        promise.tryFailure(new IOException(ClientMemory.BUFFERS.refusal().getDescription()));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        requests.close();
        responses.close();
    }
}
