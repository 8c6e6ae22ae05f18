package org.pdtoolkit.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.pdtoolkit.cluster.events.RecordedCluster.numbered;
import static org.pdtoolkit.cluster.events.RecordedCluster.on;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Region;

class QuorumEventsTest {
    private static final String LOST = " lost quorum: no heartbeat from stores 2, 3";

    private final RecordedCluster pd = new RecordedCluster();

    private void stopTwoStores() {
        pd.stopped.addAll(List.of(2L, 3L));
        pd.run(25);
    }

    private static Region moved(Region region, long... stores) {
        return on(region, stores).toBuilder().epoch(new Epoch(2, 9)).build();
    }

    @Test
    void aQuorumIsLostWithoutAHeartbeatAndRegainedWithOne() {
        pd.heartbeat(numbered(1), numbered(2), on(numbered(3), 1, 2, 4));
        stopTwoStores();
        pd.stopped.remove(3L);
        pd.run(5);
        assertEquals(List.of("regions 1, 2" + LOST), pd.texts(EventKind.QUORUM));
        pd.heartbeat(numbered(2), numbered(1), numbered(1));
        pd.run(100);
        assertEquals(
                List.of("regions 1, 2" + LOST, "regions 1, 2 regained quorum"),
                pd.texts(EventKind.QUORUM));
        assertEquals(List.of(2L, 3L), pd.events(EventKind.QUORUM).get(0).storeIds());
    }

    @Test
    void aHeartbeatCountsOnlyOnceTheStoresAreBack() {
        pd.heartbeat(numbered(1));
        stopTwoStores();
        pd.heartbeat(numbered(1));
        pd.run(5);
        assertEquals(List.of("region 1" + LOST), pd.texts(EventKind.QUORUM));
        pd.stopped.clear();
        pd.run(2);
        assertEquals("region 1 regained quorum", pd.texts(EventKind.QUORUM).get(1));
    }

    @Test
    void unsafeRecoveryEndsTheLoss() {
        pd.heartbeat(numbered(1), numbered(2));
        stopTwoStores();
        pd.heartbeat(moved(numbered(1), 1));
        Region recreated = Region.builder(9).span(numbered(2).span()).reported(true).build();
        pd.heartbeat(on(recreated, 1));
        pd.recorder.stop();
        assertEquals(
                List.of(
                        "regions 1, 2" + LOST,
                        "region 1 regained quorum",
                        "region 2 without a quorum ceased to exist"),
                pd.texts(EventKind.QUORUM));
    }

    @Test
    void aNewLeaderGivesCachedRegionsTimeToReportOtherPeers() {
        pd.restore(numbered(1));
        pd.restore(numbered(2));
        stopTwoStores();
        pd.run(30);
        pd.heartbeat(moved(numbered(1), 1, 4, 5));
        assertEquals(List.of(), pd.texts(EventKind.QUORUM));
        pd.run(25);
        assertEquals(List.of("region 2" + LOST), pd.texts(EventKind.QUORUM));
    }

    @Test
    void aNewLeaderRecordsTheEndOfALossThatBeganBeforeItsTerm() {
        pd.restore(numbered(1));
        stopTwoStores();
        pd.stopped.clear();
        pd.run(1);
        pd.heartbeat(numbered(1));
        pd.run(100);
        assertEquals(List.of("region 1 regained quorum"), pd.texts(EventKind.QUORUM));
    }

    @Test
    void everyRegionOfALargeOutageIsNamedOrCounted() {
        int regions = Budget.QUORUM_REGIONS.burst + 2_500;
        for (int id = 1; id <= regions; id++) {
            pd.heartbeat(numbered(id));
        }
        stopTwoStores();
        pd.run(100);
        List<HistoryEvent> events = pd.events(EventKind.QUORUM);
        assertEquals(
                Budget.QUORUM_REGIONS.burst,
                events.stream().flatMap(event -> event.regionIds().stream()).distinct().count());
        assertEquals(2_500, events.stream().mapToLong(HistoryEvent::count).sum());
    }
}
