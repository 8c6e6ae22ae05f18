package org.pdtoolkit.schedule.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

class StoreAssessmentTest {
    private static final long GIB = 1L << 30;
    private static final long MINUTE = 60_000;

    private static StoreAssessment.Builder store() {
        return StoreAssessment.builder(StoreInfo.of(1, "", Map.of()), Settings.DEFAULTS);
    }

    @ParameterizedTest
    @CsvSource({
        "UNREGISTERED, false, false, false",
        "TOMBSTONE, false, false, false",
        "DOWN, false, false, false",
        "SILENT, false, false, false",
        "STALLED, false, false, false",
        "LATE, false, true, true",
        "UNHEARD, false, false, false",
        "LEAVING, true, false, false",
        "MAINTENANCE, false, false, false",
        "STOPPING, false, true, true",
        "FULL, false, true, false",
        "CATCHING_UP, false, false, false",
        "BUSY, true, false, false",
        "LOW_SPACE, true, false, true",
        "SLOW, true, true, true",
        "EVICTED, true, true, false"
    })
    void eachStateAnswersTheQuestions(State state, boolean votes, boolean peer, boolean leader) {
        StoreAssessment known = store().build().with(state);
        assertEquals(votes ? null : state, known.voteObstacle());
        assertEquals(peer ? null : state, known.peerObstacle());
        assertEquals(leader ? null : state, known.leaderObstacle());
        assertTrue(known.without(state).healthy());
    }

    @ParameterizedTest
    @CsvSource({
        "true, 15, up",
        "true, 16, late",
        "false, 16, not yet heard",
        "false, 21, silent",
        "true, 1801, 'down, silent'"
    })
    void silence(boolean heard, long seconds, String text) {
        assertEquals(text, store().heard(heard).silentMillis(1_000 * seconds).build().toString());
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 201, 500, up",
        "1000, 51, 500, low on space",
        "1000, 51, 10, up",
        "1000, 50, 10, 'full, low on space'",
        "50, 5, 10, 'full, low on space'",
        "10, 4, 10, full",
        "4, 3, 10, up",
        "0, 0, 10, up"
    })
    void space(long capacityGib, long freeGib, int regions, String text) {
        StoreAssessment known = store().space(capacityGib * GIB, freeGib * GIB, regions).build();
        assertEquals(text, known.toString());
    }

    @Test
    void isBusyMeansCatchingUpOnlyAfterAStart() {
        StoreAssessment started = store().busy(true, 2 * MINUTE).build();
        assertEquals(List.of(State.CATCHING_UP), started.states());
        assertEquals(OptionalLong.of(190_000), started.endsWithinMillis(State.CATCHING_UP));
        assertNull(store().busy(true, 6 * MINUTE).build().voteObstacle());
    }

    @ParameterizedTest
    @CsvSource({
        "true, 100, 11, 86400, STALLED",
        "true, 100, 300, 86400, STALLED",
        // A region's heartbeat could overrule CATCHING_UP.
        "true, 100, 20, 60, STALLED",
        "true, 100, 10, 86400,",
        "false, 100, 120, 86400,",
        "true, 1, 120, 86400,",
        // The interval of the first heartbeat after a start begins at 0.
        "true, 1, 1700000000, 10, CATCHING_UP"
    })
    void onlyASubstituteHeartbeatTakesTheVoteOfABusyStore(
            boolean busy, long score, long interval, long uptime, State obstacle) {
        Store store =
                new Store(
                        new StoreInfo(
                                1,
                                "",
                                "",
                                "",
                                "",
                                "",
                                "",
                                Map.of(),
                                NodeState.SERVING,
                                false,
                                7,
                                0));
        store.heartbeat(
                new StoreStats(
                        0, 0, 0, 0, 0, 0, busy, false, score, Map.of(), 0, 0, 0, 0, 0, 0, interval),
                0);
        StoreAssessment known = store.assess(Settings.DEFAULTS, 0, (7 + uptime) * 1_000, 0);
        assertEquals(obstacle, known.voteObstacle());
        assertEquals(obstacle == State.STALLED, known.stopped());
        assertEquals(obstacle != State.STALLED, known.connected());
        assertFalse(known.absent(), "its leaders must still be evicted");
    }

    @Test
    void aLateHeartbeatThatReportsWritesIsNoSubstitute() {
        StoreStats slow =
                new StoreStats(0, 0, 0, 0, 0, 0, true, false, 100, Map.of(), 90, 1, 0, 0, 0, 0, 11);
        assertFalse(slow.substitute());
    }

    @Test
    void aRestartedStoreCatchesUpUntilItsFirstHeartbeat() {
        Store store = new Store(StoreInfo.of(1, "", Map.of()));
        store.heartbeat(StoreStats.NONE, 0);
        store.info(
                new StoreInfo(1, "", "", "", "", "", "", Map.of(), NodeState.SERVING, false, 7, 0));
        assertEquals(State.CATCHING_UP, store.assess(Settings.DEFAULTS, 0, 0, 0).voteObstacle());
        store.heartbeat(StoreStats.NONE, 0);
        assertTrue(store.assess(Settings.DEFAULTS, 0, 0, 0).healthy());
    }

    @Test
    void anOldPersistedHeartbeatCountsOnlyOnceTheStoreIsSilent() {
        StoreAssessment.Builder store = store().heard(false).heartbeatAgeMillis(31 * MINUTE);
        assertFalse(store.silentMillis(20_000).build().presumedDown());
        assertTrue(store.silentMillis(21_000).build().presumedDown());
        assertFalse(store.build().is(State.DOWN));
    }
}
