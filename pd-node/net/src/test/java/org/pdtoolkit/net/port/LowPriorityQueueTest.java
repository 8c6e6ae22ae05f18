package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LowPriorityQueueTest {
    @Test
    void socketEventsDoNotWaitForAllTasks() throws Exception {
        AtomicInteger done = new AtomicInteger();
        CompletableFuture<Integer> doneAtArrival = new CompletableFuture<>();
        CompletableFuture<Integer> doneAtEnd = new CompletableFuture<>();
        try (EventLoops loops = EventLoops.open(1);
                Socket client = new Socket()) {
            Channel server =
                    new ServerBootstrap()
                            .group(loops.workers())
                            .channel(loops.channelType())
                            .handler(
                                    new ChannelInboundHandlerAdapter() {
                                        @Override
                                        public void channelRead(
                                                ChannelHandlerContext context, Object accepted) {
                                            doneAtArrival.complete(done.get());
                                            context.fireChannelRead(accepted);
                                        }
                                    })
                            .childHandler(new ChannelInboundHandlerAdapter())
                            .bind(InetAddress.getLoopbackAddress(), 0)
                            .sync()
                            .channel();
            EventLoop loop = server.eventLoop();
            loop.submit(
                            () -> {
                                LowPriorityQueue.add(
                                        loop,
                                        () ->
                                                assertDoesNotThrow(() ->
                                                        client.connect(server.localAddress())));
                                for (int i = 0; i < 1_000; i++) {
                                    LowPriorityQueue.add(loop, done::incrementAndGet);
                                }
                                LowPriorityQueue.add(loop, () -> doneAtEnd.complete(done.get()));
                            })
                    .sync();

            assertTrue(doneAtArrival.get() < 500, "pieces before it: " + doneAtArrival.get());
            assertEquals(1_000, doneAtEnd.get());
        }
    }

    @Test
    void pausesOnlyBrieflyAfterAnUrgentRequest() throws Exception {
        try (EventLoops loops = EventLoops.open(1)) {
            EventLoop loop = loops.workers().next();
            LowPriorityQueue backlog = loop.submit(() -> LowPriorityQueue.of(loop)).get();
            assertEquals(0, backlog.pauseAfter(1_000));

            backlog.throttle();

            assertEquals(5_000, backlog.pauseAfter(1_000));
            long rested = 0;
            for (int i = 0; i < 100; i++) {
                rested += backlog.pauseAfter(TimeUnit.SECONDS.toNanos(1));
            }
            assertTrue(rested < TimeUnit.MILLISECONDS.toNanos(10), rested + " ns");
            assertEquals(0, backlog.pauseAfter(1_000));
        }
    }
}
