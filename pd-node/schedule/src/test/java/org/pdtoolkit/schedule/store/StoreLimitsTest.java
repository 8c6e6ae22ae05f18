package org.pdtoolkit.schedule.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

class StoreLimitsTest {
    private Settings settings = Settings.DEFAULTS;
    private long now = 1_000_000;
    private final StoreLimits limits = new StoreLimits(() -> settings, () -> now);

    private boolean begin(Change change, long cost, Priority priority) {
        boolean allowed = limits.allows(1, change, cost, priority);
        limits.take(1, change, cost, priority);
        return allowed;
    }

    private List<Long> used() {
        return Arrays.stream(Priority.values()).map(limits.windows(1)::used).toList();
    }

    /**
     * Checks the add-peer store limit. Each row lists the times at which peers are added, in
     * milliseconds after the first.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID  | A_MINUTE | COST | AT                | BEGIN
                    C4  | 60       | 200  | 0 0 0 0 0 0       | yes yes yes yes yes no
                    C12 | 0        | 1000 | 0 0 0             | yes yes yes
                    C13 | 15       | 1000 | 0 1000 4000       | yes no yes
                    # small regions: a burst of five, then one every 0.8 s
                    -   | 15       | 200  | 0 0 0 0 0 799 800 | yes yes yes yes yes no yes
                    # 120 per minute allows a burst of two
                    -   | 120      | 1000 | 0 0 0             | yes yes no
                    """)
    void limitsAddedPeersPerMinute(
            String id, double perMinute, long cost, String at, String expected) {
        limits.rate(1, Change.ADD_PEER, perMinute);
        long start = now;
        StringBuilder begun = new StringBuilder();
        for (String millis : at.split(" ")) {
            now = start + Long.parseLong(millis);
            begun.append(begin(Change.ADD_PEER, cost, Priority.MEDIUM) ? "yes " : "no ");
        }
        assertEquals(expected, begun.toString().trim(), id);
    }

    @Test
    void aRateChangeAppliesImmediatelyWithAFullBucket() {
        limits.rate(1, Change.REMOVE_PEER, 0.001);
        assertTrue(begin(Change.REMOVE_PEER, 1_000, Priority.HIGH));
        assertFalse(begin(Change.REMOVE_PEER, 1_000, Priority.HIGH));
        limits.rate(1, Change.REMOVE_PEER, 60);
        assertTrue(begin(Change.REMOVE_PEER, 1_000, Priority.HIGH));
        assertTrue(limits.allows(1, Change.ADD_PEER, 1_000, Priority.LOW), "the other direction");
    }

    @Test
    void c14ALowerPriorityLeavesRoomForAHigherOne() {
        settings = settings.with(Setting.STORE_LIMIT_VERSION, "v2");
        assertTrue(begin(Change.SEND_SNAPSHOT, 100, Priority.LOW));
        assertFalse(begin(Change.SEND_SNAPSHOT, 1, Priority.LOW));
        assertTrue(begin(Change.SEND_SNAPSHOT, 1, Priority.HIGH));
        assertTrue(begin(Change.ADD_PEER, 1_000_000, Priority.LOW), "only snapshots count");
    }

    @Test
    void c15TheLowestWindowIsUsedFirstAndFreedLast() {
        settings = settings.with(Setting.STORE_LIMIT_VERSION, "v2");
        assertTrue(begin(Change.SEND_SNAPSHOT, 100, Priority.HIGH));
        assertEquals(List.of(100L, 0L, 0L, 0L), used());
        assertTrue(begin(Change.SEND_SNAPSHOT, 200, Priority.HIGH));
        assertEquals(List.of(100L, 200L, 0L, 0L), used());
        limits.release(1, Change.SEND_SNAPSHOT, 250);
        assertEquals(List.of(50L, 0L, 0L, 0L), used());
    }

    @Test
    void quickSnapshotsWidenTheWindowsOnlyWhileTheyAreFull() {
        settings = settings.with(Setting.STORE_LIMIT_VERSION, "v2");
        limits.snapshotSent(1, 10, 5);
        assertEquals(100, limits.windows(1).size(Priority.LOW));
        limits.take(1, Change.SEND_SNAPSHOT, 100, Priority.LOW);
        limits.snapshotSent(1, 10, 5);
        assertEquals(20 * 15 + 10 * 15, limits.windows(1).size(Priority.LOW));
        assertEquals((20 * 15 + 10 * 15) / 8, limits.windows(1).size(Priority.URGENT));
        limits.take(1, Change.SEND_SNAPSHOT, 1_000, Priority.LOW);
        limits.snapshotSent(1, 1, 100);
        assertEquals(100, limits.windows(1).size(Priority.LOW), "never below the first size");
    }
}
