package org.pdtoolkit.net.port;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Reports to the {@link StreamLimiter} the frames that wait for a client's flow-control window.
 * Netty queues them without a limit.
 *
 * <p>Runs on the connection's event loop.
 */
final class MeteredFlowController implements Http2RemoteFlowController {
    /** Charge for a frame's heap objects, weighted because the limit is for off-heap bytes. */
    private static final int FRAME_BYTES = 1 << 10;

    private final Http2RemoteFlowController delegate;
    private final Http2Connection.PropertyKey usageKey;

    MeteredFlowController(
            Http2RemoteFlowController delegate, Http2Connection.PropertyKey usageKey) {
        this.delegate = delegate;
        this.usageKey = usageKey;
    }

    @Override
    public void addFlowControlled(Http2Stream stream, FlowControlled frame) {
        StreamLimiter.Usage usage = stream.getProperty(usageKey);
        if (usage == null || frame.size() == 0) {
            delegate.addFlowControlled(stream, frame);
        } else if (usage.chargeUnsent((long) FRAME_BYTES + frame.size())) {
            delegate.addFlowControlled(stream, new MeteredFrame(frame, usage));
        } else {
            frame.error(channelHandlerContext(), usage.exhausted(ClientMemory.BUFFERS));
        }
    }

    private static final class MeteredFrame implements FlowControlled {
        private final FlowControlled frame;
        private final StreamLimiter.Usage usage;
        private long charged;

        MeteredFrame(FlowControlled frame, StreamLimiter.Usage usage) {
            this.frame = frame;
            this.usage = usage;
            this.charged = (long) FRAME_BYTES + frame.size();
        }

        @Override
        public int size() {
            return frame.size();
        }

        @Override
        public void write(ChannelHandlerContext ctx, int allowedBytes) {
            int before = frame.size();
            frame.write(ctx, allowedBytes);
            release(charged * (before - frame.size()) / Math.max(1, before));
        }

        @Override
        public void writeComplete() {
            frame.writeComplete();
        }

        @Override
        public void error(ChannelHandlerContext ctx, Throwable cause) {
            release(charged);
            frame.error(ctx, cause);
        }

        @Override
        public boolean merge(ChannelHandlerContext ctx, FlowControlled next) {
            if (next instanceof MeteredFrame other && frame.merge(ctx, other.frame)) {
                charged += other.charged;
                return true;
            }
            return false;
        }

        private void release(long bytes) {
            charged -= bytes;
            usage.onSent(bytes);
        }
    }

    @Override
    public ChannelHandlerContext channelHandlerContext() {
        return delegate.channelHandlerContext();
    }

    @Override
    public void channelHandlerContext(ChannelHandlerContext ctx) throws Http2Exception {
        delegate.channelHandlerContext(ctx);
    }

    @Override
    public boolean hasFlowControlled(Http2Stream stream) {
        return delegate.hasFlowControlled(stream);
    }

    @Override
    public void writePendingBytes() throws Http2Exception {
        delegate.writePendingBytes();
    }

    @Override
    public void listener(Http2RemoteFlowController.Listener listener) {
        delegate.listener(listener);
    }

    @Override
    public boolean isWritable(Http2Stream stream) {
        return delegate.isWritable(stream);
    }

    @Override
    public void channelWritabilityChanged() throws Http2Exception {
        delegate.channelWritabilityChanged();
    }

    @Override
    public void updateDependencyTree(int child, int parent, short weight, boolean exclusive) {
        delegate.updateDependencyTree(child, parent, weight, exclusive);
    }

    @Override
    public void initialWindowSize(int size) throws Http2Exception {
        delegate.initialWindowSize(size);
    }

    @Override
    public int initialWindowSize() {
        return delegate.initialWindowSize();
    }

    @Override
    public int windowSize(Http2Stream stream) {
        return delegate.windowSize(stream);
    }

    @Override
    public void incrementWindowSize(Http2Stream stream, int delta) throws Http2Exception {
        delegate.incrementWindowSize(stream, delta);
    }
}
