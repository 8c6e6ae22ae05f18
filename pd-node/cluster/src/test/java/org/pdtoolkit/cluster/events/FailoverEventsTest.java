package org.pdtoolkit.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.pdtoolkit.cluster.events.RecordedCluster.numbered;
import static org.pdtoolkit.cluster.events.RecordedCluster.stats;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/** A condition that spans PD leaders has one start, one end and its whole duration. */
class FailoverEventsTest {
    private final RecordedCluster first = new RecordedCluster();

    @Test
    void aSilenceCountsFromTheLastHeartbeatToAnyLeader() {
        first.run(1);
        first.stopped.addAll(List.of(3L, 4L));
        first.run(100);
        Store leaving = first.cluster.stores().get(4);
        leaving.info(leaving.info().withState(NodeState.REMOVING));
        first.run(20);

        RecordedCluster second = first.failOver(10);
        second.run(4);
        second.stopped.remove(3L);
        second.run(1_800);
        assertEquals(
                List.of(
                        "store 3 is Up again after 2m15s without a heartbeat",
                        "store 4 is Down: no heartbeat for 32m11s"),
                second.texts(EventKind.STORE));

        RecordedCluster third = second.failOver(10);
        third.run(60);
        third.stopped.clear();
        third.run(1);
        assertEquals(
                List.of("store 4 is Up again after 33m25s without a heartbeat"),
                third.texts(EventKind.STORE));
    }

    @Test
    void aSilenceThatNoLeaderSawBeginIsALowerBound() {
        first.run(1);
        first.stopped.add(3L);
        first.run(10);
        RecordedCluster second = first.failOver(10);
        second.run(30);
        RecordedCluster third = second.failOver(10);
        third.stopped.clear();
        third.run(1);
        assertEquals(
                List.of("store 3 is Up again after at least 41s without a heartbeat"),
                third.texts(EventKind.STORE));
    }

    @Test
    void conditionsContinueUntilTheNewLeaderHearsOtherwise() {
        first.stats.put(2L, stats(90, 100));
        first.stats.put(4L, stats(7, 1));
        first.run(60);

        RecordedCluster second = first.failOver(10);
        second.stats.remove(2L);
        second.run(30);
        second.stats.clear();
        second.run(2);
        assertEquals(
                List.of(
                        "store 2 is no longer slow, after 1m10s",
                        "store 4 is no longer low on space, after 1m40s"),
                second.texts(EventKind.STORE));

        RecordedCluster third = second.failOver(10);
        third.run(30);
        assertEquals(List.of(), third.texts(EventKind.STORE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHibernatedLeadersHeartbeatToTheNewLeaderRegainsNoQuorum(boolean stalled) {
        first.heartbeat(numbered(1));
        if (stalled) {
            first.stats.put(2L, RecordedCluster.SUBSTITUTE);
            first.stats.put(3L, RecordedCluster.SUBSTITUTE);
        } else {
            first.stopped.addAll(List.of(2L, 3L));
        }
        first.run(25);

        RecordedCluster second = first.failOver(10, numbered(1));
        second.stopped.addAll(List.of(2L, 3L));
        second.run(2);
        second.heartbeat(numbered(1));
        second.run(30);
        assertEquals(List.of(), second.texts(EventKind.QUORUM));
    }

    @Test
    void aLostQuorumIsRecordedOnce() {
        first.heartbeat(numbered(1));
        first.stopped.addAll(List.of(2L, 3L));
        first.run(25);

        RecordedCluster second = first.failOver(10, numbered(1));
        second.run(100);
        second.stopped.clear();
        second.run(1);
        second.heartbeat(numbered(1));
        second.run(2);
        assertEquals(List.of("region 1 regained quorum"), second.texts(EventKind.QUORUM));
    }
}
