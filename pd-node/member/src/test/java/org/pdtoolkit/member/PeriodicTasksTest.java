package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicTasksTest {
    private static final long MILLI = 1_000_000;

    private final List<String> done = new ArrayList<>();
    private long now = -150 * MILLI;

    private void passBy(PeriodicTasks chores, int... millis) {
        long begin = now;
        for (int at : millis) {
            now = begin + at * MILLI;
            done.add("@" + at);
            chores.run();
        }
    }

    @Test
    void runsEachTaskOnceItsIntervalHasPassed() {
        PeriodicTasks chores =
                new PeriodicTasks(() -> now)
                        .every(100, () -> done.add("house"))
                        .every(200, () -> done.add("leases"));
        passBy(chores, 50, 101, 202, 303, 404);
        assertEquals(
                List.of(
                        "@50", "@101", "house", "@202", "house", "leases", "@303", "house", "@404",
                        "house", "leases"),
                done);
    }

    @Test
    void missedRunsAreLost() {
        PeriodicTasks chores = new PeriodicTasks(() -> now).every(100, () -> done.add("house"));
        passBy(chores, 1_000, 1_001, 1_100);
        assertEquals(List.of("@1000", "house", "@1001", "@1100", "house"), done);
    }

    @Test
    void aFailedTaskRunsAgainAfterItsInterval() {
        PeriodicTasks chores =
                new PeriodicTasks(() -> now)
                        .every(
                                100,
                                () -> {
                                    done.add("tried");
                                    throw new IllegalStateException("the disk is away");
                                });
        now += 100 * MILLI;
        assertThrows(IllegalStateException.class, chores::run);
        chores.run();
        assertEquals(List.of("tried"), done);
    }
}
