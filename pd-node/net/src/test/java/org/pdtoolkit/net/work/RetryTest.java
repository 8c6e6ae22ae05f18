package org.pdtoolkit.net.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

class RetryTest {
    private final AdapterTimer timer = new AdapterTimer();
    private final AtomicInteger attempts = new AtomicInteger();

    @AfterEach
    void stop() {
        timer.close();
    }

    private CompletableFuture<Optional<Integer>> ask(long limitMillis, Predicate<Integer> done) {
        return new Retry(timer, 1, limitMillis)
                .call(() ->
                        CompletableFuture.completedFuture(
                                Optional.of(attempts.incrementAndGet()).filter(done)));
    }

    @Test
    void endsAtTheFirstAnswer() {
        assertEquals(Optional.of(3), ask(60_000, n -> n == 3).join());
    }

    @Test
    void endsEmptyWhenTheTimeIsUp() {
        assertEquals(Optional.empty(), ask(10, n -> false).join());
    }

    @Test
    void anAttemptThatThrowsOnTheTimerEndsTheWait() {
        var answer = ask(60_000, n -> List.of(false, false).get(n));
        assertInstanceOf(
                IndexOutOfBoundsException.class,
                assertThrows(CompletionException.class, answer::join).getCause());
    }

    @Test
    void aStoppedTimerEndsTheWait() {
        timer.close();
        Throwable cause =
                assertThrows(CompletionException.class, ask(60_000, n -> false)::join).getCause();
        assertEquals(KvError.STOPPED, assertInstanceOf(KvException.class, cause).error());
    }
}
