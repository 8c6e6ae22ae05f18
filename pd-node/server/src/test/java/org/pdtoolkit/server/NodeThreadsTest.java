package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.tests.support.Await;

class NodeThreadsTest {
    @Test
    void anExceptionIsFatalOnTheElectionThreadButNotOnTheRegionsThread() throws Exception {
        BlockingQueue<Throwable> fatal = new LinkedBlockingQueue<>();
        RuntimeException bug = new ArithmeticException("planted");
        Error broken = new InternalError("planted");
        try (NodeThreads threads = NodeThreads.start(fatal::add)) {
            threads.regions()
                    .execute(() -> {
                        throw bug;
                    });
            threads.regions()
                    .execute(() -> {
                        throw broken;
                    });
            assertEquals(broken, fatal.poll(Await.SECONDS, TimeUnit.SECONDS));
            assertTrue(
                    FailureLog.entries().stream()
                            .anyMatch(entry ->
                                    entry.source().equals("regions")
                                            && entry.lastError().equals(bug.toString())));

            threads.cluster()
                    .execute(() -> {
                        throw bug;
                    });
            assertEquals(bug, fatal.poll(Await.SECONDS, TimeUnit.SECONDS));
        }
    }

    /**
     * Periodic tasks must stop before the timer does: they call the Raft member, which closes while
     * the client port still needs the timer.
     */
    @Test
    void nothingIsRepeatedOnceTheNodeBeginsToStop() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        CountDownLatch several = new CountDownLatch(3);
        try (NodeThreads threads = NodeThreads.start(failure -> {})) {
            threads.every(
                    Duration.ofMillis(1),
                    () -> {
                        runs.incrementAndGet();
                        several.countDown();
                    });
            assertTrue(several.await(Await.SECONDS, TimeUnit.SECONDS));

            threads.stopOwners();

            // Once the timer has run another task, any periodic task that was in progress has
            // finished.
            threads.timer().submit(() -> {}).get(Await.SECONDS, TimeUnit.SECONDS);
            int before = runs.get();
            threads.timer().schedule(() -> {}, 50, TimeUnit.MILLISECONDS).get();
            assertEquals(before, runs.get());
        }
    }
}
