package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TickPaceTest {
    private static int afterAQuietTime(TickPace pace, boolean serving) {
        for (int i = 1; i < TickPace.TICKS_UNTIL_IDLE; i++) {
            pace.next(serving, 0);
        }
        return pace.next(serving, 0);
    }

    @Test
    void anIdleLeaderSlowsDownUntilItIsAskedOrStopsServing() {
        TickPace pace = new TickPace(false);
        assertEquals(TickPace.IDLE_MILLIS, afterAQuietTime(pace, true));
        assertEquals(TickPace.USUAL_MILLIS, pace.next(false, 0));
        assertEquals(TickPace.IDLE_MILLIS, afterAQuietTime(pace, true));
        assertEquals(TickPace.USUAL_MILLIS, pace.next(true, 1));
        assertEquals(TickPace.USUAL_MILLIS, pace.next(true, 1), "one quiet tick is not enough");
    }

    @Test
    void followersAndAllocatorsKeepTheirPace() {
        assertEquals(TickPace.USUAL_MILLIS, afterAQuietTime(new TickPace(false), false));
        assertEquals(TickPace.LOCAL_TSO_MILLIS, afterAQuietTime(new TickPace(true), true));
    }
}
