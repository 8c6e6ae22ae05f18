package org.pdtoolkit.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.raft.Status;
import org.pdtoolkit.raft.tracker.ProgressState;

class LogCompactorTest {
    private static List<Status.PeerProgress> follower(ProgressState state, long match, long next) {
        long pending = state == ProgressState.SNAPSHOT ? next - 1 : 0;
        return List.of(
                new Status.PeerProgress(2, state, match, next, false, false, true, pending, 0));
    }

    @ParameterizedTest
    @CsvSource({
        "in transfer, SNAPSHOT, 5, 101, 90, 59, 100",
        "being installed, PROBE, 5, 101, 90, 1, 100",
        "catching up, REPLICATE, 150, 180, 90, 1, 150",
        "caught up, REPLICATE, 200, 201, 90, 1,",
        "failed, PROBE, 5, 6, 90, 1,",
        "too large, SNAPSHOT, 5, 101, 110, 1,",
        "too slow, SNAPSHOT, 5, 101, 90, 60,"
    })
    void theLogIsKeptAfterASnapshotWhileThatHelps(
            String name,
            ProgressState state,
            long match,
            long next,
            long compacted,
            long minutes,
            Long kept) {
        CatchUps catchUps = new CatchUps();
        assertEquals(
                CatchUps.NONE, catchUps.update(follower(ProgressState.PROBE, 5, 6), 0, 100, 0));
        assertEquals(100, catchUps.update(follower(ProgressState.SNAPSHOT, 5, 101), 90, 100, 0));
        for (int tick = 0; tick < 2; tick++) {
            assertEquals(
                    kept == null ? CatchUps.NONE : kept,
                    catchUps.update(
                            follower(state, match, next),
                            compacted,
                            200,
                            TimeUnit.MINUTES.toNanos(minutes)),
                    name);
        }
    }

    @ParameterizedTest
    @CsvSource({"8192, 1, 32", "8192, 1000, 500", "132, 132, 33", "40, 40, 10", "1, 1, 4"})
    void theLimitFollowsTheStoreAndTheQuota(long quotaMib, long liveMib, long limitMib) {
        assertEquals(limitMib << 20, LogCompactor.bytesMax(quotaMib << 20, liveMib << 20));
    }

    @Test
    void aCompactionLeavesAtMostTheGivenSize() {
        LogSizes sizes = new LogSizes();
        int entryBytes = LogSizes.SPAN_BYTES / 4;
        for (long index = 1; index <= 10; index++) {
            sizes.add(index, entryBytes - LogSizes.ENTRY_OVERHEAD_BYTES);
        }
        assertEquals(0, sizes.indexLeaving(10L * entryBytes));
        assertEquals(4, sizes.indexLeaving(6L * entryBytes));
        assertEquals(8, sizes.indexLeaving(6L * entryBytes - 1));
        assertEquals(10, sizes.indexLeaving(0));
        sizes.removeThrough(7);
        assertEquals(6L * entryBytes, sizes.bytes());
    }
}
