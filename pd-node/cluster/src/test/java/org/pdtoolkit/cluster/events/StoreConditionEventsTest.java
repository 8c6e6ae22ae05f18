package org.pdtoolkit.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.cluster.events.RecordedCluster.stats;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.schedule.store.StoreStats;

class StoreConditionEventsTest {
    private final RecordedCluster pd = new RecordedCluster();

    @Test
    void eachConditionIsRecordedWithItsEnd() {
        pd.stats.put(2L, stats(90, 100));
        pd.run(5);
        pd.cluster.stores().get(2).pauseLeaderIn();
        pd.stats.put(4L, stats(7, 1));
        pd.run(10);
        pd.stats.put(4L, stats(0, 1));
        pd.run(60);
        pd.stats.clear();
        pd.run(20);
        pd.cluster.stores().get(2).resumeLeaderIn();
        pd.run(1);
        assertEquals(
                List.of(
                        "store 2 is slow: its slow score is 100",
                        "store 2 is evicted: evict-leader-scheduler keeps leaders off it",
                        "store 4 is low on space: 7.0 of 100.0 GiB of its disk are free",
                        "store 4 is full: 0.0 of 100.0 GiB of its disk are free",
                        "store 2 is no longer slow, after 1m15s",
                        "store 4 is no longer low on space, after 1m10s",
                        "store 4 is no longer full, after 1m0s",
                        "store 2 is no longer evicted, after 1m30s"),
                pd.texts(EventKind.STORE));
    }

    @ParameterizedTest
    @CsvSource({"90, 100, slow", "7, 1, low on space"})
    void aFlappingConditionBecomesOnePeriod(long freeGib, long slowScore, String adjective) {
        for (int i = 0; i < 200; i++) {
            pd.stats.put(2L, stats(freeGib, slowScore));
            pd.run(10);
            pd.stats.clear();
            pd.run(10);
        }
        assertEquals(5, pd.texts(EventKind.STORE).size());
        assertTrue(pd.texts(EventKind.STORE).get(4).contains("keeps changing"));
        pd.run(300);
        assertEquals(
                "store 2 has not been " + adjective + " for 5m0s, after 1h5m50s on and off",
                pd.texts(EventKind.STORE).get(5));

        pd.stats.put(2L, stats(freeGib, slowScore));
        pd.run(10);
        pd.stats.clear();
        pd.run(2);
        assertEquals(
                "store 2 is no longer " + adjective + ", after 10s",
                pd.texts(EventKind.STORE).get(7));
    }

    @Test
    void stalledStoresCostTheirRegionsTheQuorum() {
        pd.heartbeat(RecordedCluster.numbered(1));
        pd.stats.put(2L, RecordedCluster.SUBSTITUTE);
        pd.stats.put(3L, RecordedCluster.SUBSTITUTE);
        pd.run(60);
        pd.stats.clear();
        pd.run(2);
        pd.heartbeat(RecordedCluster.numbered(1));
        pd.run(2);
        assertEquals(
                List.of(
                        "region 1 lost quorum: no regular heartbeat from stores 2, 3",
                        "region 1 regained quorum"),
                pd.texts(EventKind.QUORUM));
        assertEquals(
                List.of(
                        "store 2 is stalled: its Raft loop has missed a heartbeat",
                        "store 2 is no longer stalled, after 1m0s"),
                pd.texts(EventKind.STORE).stream()
                        .filter(text -> text.matches("store 2 .*stalled.*"))
                        .toList());
    }

    @Test
    void aHeartbeatWithoutDiskSpaceDoesNotEndAFullDisk() {
        pd.stats.put(4L, stats(0, 1));
        pd.run(5);
        pd.stats.put(4L, StoreStats.NONE);
        pd.run(5);
        assertEquals(2, pd.texts(EventKind.STORE).size());
    }
}
