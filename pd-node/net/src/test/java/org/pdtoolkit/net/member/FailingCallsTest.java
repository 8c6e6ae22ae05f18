package org.pdtoolkit.net.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailingCallsTest {
    private static final Destination PD2 = new Destination(1, 2, "pd2", List.of("http://pd2:1"));

    private final AtomicLong nanos = new AtomicLong();
    private final Set<Long> down = new HashSet<>();
    private final FailingCalls calls = new FailingCalls(nanos::get, down::contains);

    private void failFor(int seconds, Runnable failure) {
        for (int i = 0; i <= seconds; i++) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            failure.run();
        }
    }

    private void dialFails() {
        calls.onDialFailure(PD2, "leases", "refused");
    }

    @Test
    void aFailureCountsAfterTenSecondsAndUntilADialSucceeds() {
        failFor(9, this::dialFails);
        assertEquals(List.of(), calls.entries());
        failFor(0, () -> calls.onDialFailure(PD2, "region sync", "timed out"));
        assertEquals(
                List.of(
                        new FailingCalls.Entry(
                                2, "pd2", List.of("leases", "region sync"), 10, "timed out")),
                calls.entries());
        calls.onConnected(PD2);
        assertEquals(List.of(), calls.entries());
    }

    @Test
    void aConnectionDoesNotEndTheFailuresOfCallsOverIt() {
        failFor(
                10,
                () -> {
                    calls.onConnected(PD2);
                    calls.onCallFailure(PD2, "region sync", "permission denied");
                });
        assertEquals(1, calls.entries().size());
        calls.onCallSuccess(PD2, "region sync");
        assertEquals(List.of(), calls.entries());
    }

    @Test
    void theTimeForWhichAMemberWasDownDoesNotCount() {
        down.add(2L);
        failFor(30, this::dialFails);
        down.clear();
        failFor(5, this::dialFails);
        assertEquals(List.of(), calls.entries());
    }

    @Test
    void failuresAreForgottenWhenNoCallIsMadeAnyMore() {
        failFor(10, this::dialFails);
        failFor(60, () -> {});
        assertEquals(List.of(), calls.entries());
    }
}
