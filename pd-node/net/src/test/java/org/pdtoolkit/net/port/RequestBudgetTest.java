package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
    private static final int MIB = 1 << 20;

    /**
     * Returns a budget that allows 60 MiB of buffered bytes, 80 MiB of heap for one request, and 90
     * MiB of heap for all requests.
     */
    private static RequestBudget budget(Duration waitMax) {
        return new RequestBudget(240 * MIB, waitMax, Runnable::run);
    }

    private static int refusal(CompletableFuture<?> admission) {
        Throwable cause = assertThrows(CompletionException.class, admission::join).getCause();
        return ((RequestRefusedException) cause).httpStatus();
    }

    @Test
    void bytesAndValuesCountTowardsTheLimitOfOneRequest() {
        RequestBudget budget = budget(Duration.ofHours(1));
        budget.admit(16 * MIB, () -> 0).join().release();
        budget.admit(0, () -> MIB).join().release();
        assertEquals(413, refusal(budget.admit(16 * MIB, () -> 1)));
        assertEquals(413, refusal(budget.admit(1, () -> MIB)));
    }

    @Test
    void aRequestWaitsForRoomAndSmallerOnesPassIt() {
        RequestBudget budget = budget(Duration.ofHours(1));
        RequestBudget.Permit first = budget.admit(16 * MIB, () -> 0).join();
        CompletableFuture<?> second = budget.admit(16 * MIB, () -> 0);
        assertTrue(budget.admit(MIB, () -> 0).isDone());
        assertFalse(second.isDone());
        first.release();
        assertTrue(second.isDone());
    }

    @Test
    void aRequestThatWaitsTooLongIsRefusedAndTakesNothing() {
        RequestBudget budget = budget(Duration.ofMillis(1));
        RequestBudget.Permit first = budget.admit(16 * MIB, () -> 0).join();
        assertEquals(429, refusal(budget.admit(16 * MIB, () -> 0)));
        first.release();
        budget.admit(16 * MIB, () -> 0).join();
    }

    @Test
    void fullBuffersRefuseOnlyLargeRequests() {
        RequestBudget budget = budget(Duration.ofHours(1));
        RequestBudget.Buffer first = budget.buffer();
        RequestBudget.Buffer second = budget.buffer();
        assertTrue(first.resize(40 * MIB));
        assertTrue(second.resize(20 * MIB));
        assertFalse(second.resize(21 * MIB));
        assertTrue(first.resize(60 * MIB + RequestBudget.SMALL_BYTES), "the second has let go");
        assertTrue(second.resize(RequestBudget.SMALL_BYTES));
    }
}
