package org.pdtoolkit.tests.burst;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Opens one connection per seed, and sends a few bursts of mixed calls on it. The seed selects the
 * calls and the {@link ClientProfile}; the timing differs from run to run.
 *
 * <p>Not thread-safe.
 */
public final class BurstClient implements AutoCloseable {
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CallMix mix;
    private final Duration patience;
    private volatile long calls;
    private volatile long frames;

    /**
     * A member or a proxy.
     *
     * @param forwardTo the leader's URL, if PD's calls must be forwarded to it
     */
    public record Target(URI url, Optional<TlsFiles> tls, Optional<String> forwardTo) {}

    /** Creates a client that waits at most {@code patience} for the end of a burst. */
    public BurstClient(CallMix mix, Duration patience) {
        this.mix = mix;
        this.patience = patience;
    }

    /**
     * Sends bursts of 1 to 2,000 calls.
     *
     * @throws ProtocolViolation if a frame is invalid, or a response is not that of its call
     * @throws IOException if a call is refused or gets no response, or the connection breaks
     */
    public void run(Target target, long seed, int bursts) throws IOException {
        // Random's first values are similar for similar seeds.
        Random random = new Random(new Random(seed).nextLong());
        ClientProfile profile = ClientProfile.draw(random);
        BurstConnection connection = new BurstConnection(target, profile, random.nextLong());
        Channel channel = connect(target, profile, connection);
        String where = "seed " + seed + " at " + target.url() + " with " + profile + ": ";
        try {
            for (int i = 0; i < bursts; i++) {
                List<CallStream> burst = new ArrayList<>();
                for (Call call : mix.draw(random)) {
                    burst.add(new CallStream(call, profile, random.nextLong()));
                }
                CompletableFuture<List<String>> result = new CompletableFuture<>();
                loop.execute(() -> connection.start(burst, result));
                List<String> failures = result.get(patience.toMillis(), TimeUnit.MILLISECONDS);
                calls += burst.size();
                if (!failures.isEmpty()) {
                    throw new IOException(
                            where + failures.size() + " calls failed, first " + failures.get(0));
                }
            }
        } catch (TimeoutException e) {
            String open = loop.submit(connection::unfinished).syncUninterruptibly().getNow();
            throw new IOException(where + "timed out; " + open, e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ProtocolViolation violation) {
                throw new ProtocolViolation(where + violation.getMessage());
            }
            throw new IOException(where + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(where + "interrupted", e);
        } finally {
            channel.close().awaitUninterruptibly();
            frames += connection.frames();
        }
    }

    private Channel connect(Target target, ClientProfile profile, BurstConnection connection)
            throws IOException {
        String host = target.url().getHost();
        int port = target.url().getPort();
        ChannelInitializer<Channel> pipeline =
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (target.tls().isPresent()) {
                            SslHandler tls =
                                    TlsContexts.grpc(target.tls())
                                            .newHandler(channel.alloc(), host, port);
                            tls.setHandshakeTimeoutMillis(patience.toMillis());
                            channel.pipeline().addLast(tls);
                        }
                        channel.pipeline().addLast(connection);
                    }
                };
        ChannelFuture connected =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.SO_RCVBUF, profile.receiveBuffer())
                        .handler(pipeline)
                        .connect(host, port)
                        .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException("cannot connect to " + target.url(), connected.cause());
        }
        return connected.channel();
    }

    /** Returns the number of calls in the bursts that have ended. Thread-safe. */
    public long calls() {
        return calls;
    }

    /** Returns the number of frames that have been checked. Thread-safe. */
    public long frames() {
        return frames;
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
