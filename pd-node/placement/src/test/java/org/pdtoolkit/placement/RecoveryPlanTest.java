package org.pdtoolkit.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryPlanTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long SAVE = 3_000;
    private static final long DAY = 86_400_000;

    private static StoredLimits data(long id, long keyspaceId, long savedAt) {
        return new StoredLimits(50, id, keyspaceId, savedAt + SAVE, Optional.empty());
    }

    private static RecoveryPlan plan(StoredLimits data, long now) {
        return RecoveryPlan.of(data, RecoveryMargins.DEFAULT, now, SAVE);
    }

    /** Returns the data of a recovered cluster that has run for {@code millis} under load. */
    private static StoredLimits run(RecoveryPlan plan, long now, long millis) {
        long clock = Math.max(now + millis, plan.timestampMillis() + millis * 9 / 10);
        Recovery record =
                new Recovery(
                        Recovery.Cause.RESTORE,
                        1,
                        plan.timestampMillis() - plan.leadMillis(),
                        plan.leadMillis(),
                        0,
                        0,
                        0);
        return new StoredLimits(
                plan.revision() + 100 * millis,
                plan.id() + 100 * millis,
                plan.keyspaceId() + millis / 1_000,
                clock + SAVE,
                Optional.of(record));
    }

    @Test
    void anySequenceOfRestoresContinuesAboveAllEarlierClusters() {
        for (long seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            long now = NOW;
            List<StoredLimits> backups = new ArrayList<>(List.of(data(4_000, 7, now)));
            StoredLimits last = backups.get(0);
            for (int restore = 0; restore < 8; restore++) {
                now += SAVE + random.nextLong(10L << random.nextInt(20));
                RecoveryPlan plan = plan(backups.get(random.nextInt(backups.size())), now);
                String context = "seed " + seed + ": " + plan + " after " + last;
                assertTrue(plan.timestampMillis() > last.timestampMillis() - SAVE, context);
                assertTrue(plan.id() > last.id() && plan.id() < 1L << 53, context);
                assertTrue(plan.revision() > last.revision(), context);
                assertEquals(now + RecoveryPlan.LEAD_MILLIS, plan.timestampMillis(), context);
                assertFalse(plan.clockBehind(), context);
                long millis = 1 + random.nextLong(100L << random.nextInt(20));
                backups.add(run(plan, now, random.nextLong(millis)));
                last = run(plan, now, millis);
                now += millis;
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 250", "3600, 16", "86400, 3", "2592000, 0.6"})
    void keyspaceIdsOutrunTheirCreationAfterAnEarlierRestore(long ageSeconds, double perSecond) {
        StoredLimits backup = data(1, 7, NOW - ageSeconds * 1_000);
        long skipped = plan(backup, NOW + 10_000).keyspaceId() - plan(backup, NOW).keyspaceId();
        assertTrue(skipped >= 10 * perSecond, "skipped " + skipped);
    }

    @ParameterizedTest
    @CsvSource({
        "7, 365, -1, 8388611",
        "7, 365, 500, 507",
        "16777205, 0, -1, 16777210",
        "16777205, 0, 500, 16777215",
        "16777216, 0, -1, 16777216",
        "-1, 0, -1, -1"
    })
    void keyspaceIdsStayWithinThreeBytes(long last, long days, long margin, long expected) {
        RecoveryPlan plan =
                RecoveryPlan.of(
                        data(1, last, NOW - days * DAY),
                        new RecoveryMargins(0, margin, 0),
                        NOW,
                        SAVE);
        assertEquals(expected, plan.keyspaceId());
        assertTrue(plan.keyspaceIdsScarce());
    }

    @Test
    void idsThatWereMovedAheadStillFollowTheClock() {
        StoredLimits backup = data(1L << 60, 0, NOW);
        assertTrue(plan(backup, NOW).id() > backup.id() + 1_000_000_000);
        assertEquals(2_000_000, plan(backup, NOW + 1_000).id() - plan(backup, NOW).id());
        assertEquals(-1, plan(data(-4_000, 0, NOW), NOW).id());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, NOW - DAY, NOW - 61_000})
    void aClockBehindTheDataIsReportedAndIgnored(long now) {
        StoredLimits backup = data(9, 0, NOW);
        RecoveryPlan plan = plan(backup, now);
        assertTrue(plan.clockBehind());
        assertEquals(backup.timestampMillis() + RecoveryPlan.LEAD_MILLIS, plan.timestampMillis());
    }

    @Test
    void marginsAreLowerBoundsThatLaterRestoresRespect() {
        StoredLimits backup = data(9, 0, NOW);
        RecoveryPlan plan =
                RecoveryPlan.of(backup, new RecoveryMargins(1L << 55, 0, 86_400), NOW, SAVE);
        assertTrue(plan.id() >= 9 + (1L << 55));
        assertTrue(plan.timestampMillis() >= backup.timestampMillis() + DAY);
        RecoveryPlan next = plan(run(plan, NOW, 1_000), NOW + 2 * DAY);
        assertTrue(next.timestampMillis() > run(plan, NOW, 2 * DAY).timestampMillis());
    }
}
