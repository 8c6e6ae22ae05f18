package org.pdtoolkit.placement.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.placement.cluster.HeartbeatQueue.FULL;
import static org.pdtoolkit.placement.cluster.HeartbeatQueue.OVERLOAD_NANOS;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.region.Region;

class HeartbeatQueueTest {
    private long now;
    private LongPredicate routine;
    private final HeartbeatQueue queue =
            new HeartbeatQueue(() -> now, report -> routine.test(report.id()));

    /** Fills the queue with heartbeats whose region ids start at 1. */
    private void fill(LongPredicate routineIds) {
        routine = routineIds;
        for (long id = 1; id <= FULL; id++) {
            queue.add(Region.builder(id).build());
        }
    }

    private boolean hasRoom() {
        boolean[] room = {false};
        queue.whenHasCapacity(() -> room[0] = true);
        return room[0];
    }

    private List<Long> takeAll() {
        List<Long> ids = new ArrayList<>();
        do {
            queue.take().forEach(region -> ids.add(region.id()));
        } while (queue.finishBatch());
        return ids;
    }

    @Test
    void burstsWaitAndLoseNothingHoweverManyFollowEachOther() {
        for (int burst = 0; burst < 3; burst++) {
            fill(id -> true);
            now += OVERLOAD_NANOS - 1;
            assertFalse(hasRoom());
            assertEquals(FULL, takeAll().size());
        }
        assertEquals(0, queue.shed());
    }

    @Test
    void overloadShedsTheOldestRoutineReportsAndKeepsTheOrder() {
        fill(id -> id % 4 != 0);
        now += OVERLOAD_NANOS;
        assertTrue(hasRoom());
        List<Long> kept =
                LongStream.rangeClosed(1, FULL)
                        .filter(id -> id % 4 == 0 || id > FULL / 2)
                        .boxed()
                        .toList();
        assertEquals(kept, takeAll());
        assertEquals(FULL - kept.size(), queue.shed());
    }

    @Test
    void nonRoutineHeartbeatsAreNotDroppedUnderOverload() {
        fill(id -> false);
        now += OVERLOAD_NANOS;
        assertFalse(hasRoom());
        assertEquals(LongStream.rangeClosed(1, FULL).boxed().toList(), takeAll());
    }
}
