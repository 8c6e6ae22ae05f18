package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class LoopTurnTest {
    /** Asks before and after a piece of work that takes at least a millisecond. */
    private final Callable<List<Boolean>> work =
            () -> {
                boolean before = LoopTurn.hasTime();
                Thread.sleep(2);
                return List.of(before, LoopTurn.hasTime());
            };

    @Test
    void eachTurnHasTimeForItsFirstPieceOfWorkButNotForOneAfterALongPiece()
            throws InterruptedException, ExecutionException {
        try (EventLoops loops = EventLoops.open(1)) {
            for (int turn = 0; turn < 3; turn++) {
                assertEquals(List.of(true, false), loops.workers().submit(work).get());
            }
        }
    }

    @Test
    void otherThreadsHaveNoLimit() throws Exception {
        assertTrue(work.call().stream().allMatch(Boolean::booleanValue));
    }
}
