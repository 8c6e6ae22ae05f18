package org.pdtoolkit.cluster.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.region.Peer;

class StoreMovesTest {
    private static final Step ADD = new AddLearner(Peer.learner(14, 4), 0, false);
    private static final Step REMOVE = new RemovePeer(Peer.voter(11, 1), false, false);

    @Test
    void replacingTheLeaderMovesALeaderAndAPeer() {
        assertEquals(
                List.of(new StoreMoves.Move(1, 2, true), new StoreMoves.Move(1, 4, false)),
                StoreMoves.of(List.of(ADD, new TransferLeader(1, 2, List.of()), REMOVE)));
    }

    @Test
    void onlyAddingOrRemovingAPeerIsNoMove() {
        assertEquals(List.of(), StoreMoves.of(List.of(ADD)));
        assertEquals(List.of(), StoreMoves.of(List.of(REMOVE)));
    }
}
