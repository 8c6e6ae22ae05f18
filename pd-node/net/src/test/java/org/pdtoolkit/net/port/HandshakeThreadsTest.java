package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Await;

class HandshakeThreadsTest {
    @Test
    void aHandshakeThatHasBegunGoesBeforeNewOnes() {
        HandshakeThreads threads = new HandshakeThreads(1);
        List<String> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> queued = new CompletableFuture<>();
        Executor first = threads.forConnection();
        first.execute(queued::join);
        threads.forConnection().execute(() -> order.add("a new client"));
        first.execute(() -> order.add("the second step"));
        queued.complete(null);
        Await.until("both steps", () -> order.size() == 2);
        assertEquals(List.of("the second step", "a new client"), order);
    }
}
