package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/** Tests the helpers on which the tests of all modules rely. */
class TestSupportTest {
    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void aPortThatNobodyListensOnIsNotAllocatedAgain() {
        Set<Integer> ports = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            int first = Ports.free(2);
            assertTrue(ports.add(first) && ports.add(first + 1), first + " after " + ports);
        }
    }

    @Test
    void aWaitThatFailsNamesTheLastValue() {
        assertEquals(3, Await.value("three", calls::incrementAndGet, count -> count == 3));
        Thread.currentThread().interrupt();
        IllegalStateException failure =
                assertThrows(
                        IllegalStateException.class,
                        () -> Await.value("zero", calls::incrementAndGet, count -> count == 0));
        assertTrue(Thread.interrupted());
        assertTrue(failure.getMessage().endsWith("for zero; last value: 4"), failure::toString);
    }

    @Test
    void onlyAnExpectedErrorIsRetried() {
        IllegalStateException failure =
                assertThrows(
                        IllegalStateException.class,
                        () ->
                                Await.success(
                                        "a response",
                                        () -> {
                                            throw new IOException("" + calls.incrementAndGet());
                                        },
                                        e -> e.getMessage().equals("1")));
        assertEquals("2", failure.getCause().getMessage());
    }
}
