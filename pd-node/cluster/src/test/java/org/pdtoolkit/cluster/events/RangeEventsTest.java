package org.pdtoolkit.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.cluster.events.RecordedCluster.numbered;
import static org.pdtoolkit.cluster.events.RecordedCluster.region;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.Redaction;

class RangeEventsTest {
    private final RecordedCluster pd = new RecordedCluster();

    /** Returns each split and merge with its ranges, as in "split 2[a,z) 7[a,m) 2[m,z)". */
    private static List<String> lineage(RecordedCluster pd) {
        return pd.events(EventKind.SPLIT, EventKind.MERGE).stream()
                .map(event ->
                        event.ranges().stream()
                                .map(RangeEventsTest::text)
                                .collect(Collectors.joining(" ", event.kind().label() + " ", "")))
                .toList();
    }

    private static String text(HistoryEvent.Range range) {
        String keys = range.startKey().toUtf8() + "," + range.endKey().toUtf8();
        return range.regionId() + "[" + keys + ")";
    }

    @ParameterizedTest
    @CsvSource({"7, 8, 2", "2, 7, 8"})
    void aBatchSplitIsOneEventInAnyOrderOfHeartbeats(long left, long middle, long right) {
        Region parent = region(2, "", "", 5);
        List<Region> parts =
                List.of(
                        region(left, "", "g", 7),
                        region(middle, "g", "p", 7),
                        region(right, "p", "", 7));
        for (String order : List.of("012", "021", "102", "120", "201", "210")) {
            RecordedCluster leader = new RecordedCluster();
            leader.heartbeat(parent);
            // A delayed heartbeat of the parent follows each part, and each part reports twice.
            order.chars()
                    .mapToObj(digit -> parts.get(digit - '0'))
                    .forEach(part -> leader.heartbeat(part, parent, part));
            leader.run(10);
            assertEquals(
                    List.of("split 2[,) " + left + "[,g) " + middle + "[g,p) " + right + "[p,)"),
                    lineage(leader),
                    order);
            HistoryEvent split = leader.events(EventKind.SPLIT).get(0);
            assertEquals("region 2 was split; new regions 7, 8", split.text());
            assertEquals(List.of(2L, 7L, 8L), split.regionIds());
        }
    }

    @Test
    void aParentMaySplitAgainBeforeItsFirstChildReports() {
        pd.heartbeat(region(2, "a", "z", 5), region(2, "g", "z", 6), region(2, "p", "z", 7));
        pd.heartbeat(region(8, "g", "p", 7), region(7, "a", "g", 6));
        assertEquals(
                List.of("split 2[g,z) 8[g,p) 2[p,z)", "split 2[a,z) 7[a,g) 2[g,z)"), lineage(pd));
    }

    @Test
    void aLatePartGetsItsOwnEventWithTheSameParent() {
        pd.heartbeat(region(2, "a", "z", 5), region(2, "m", "z", 6));
        pd.run(60);
        pd.heartbeat(region(7, "a", "m", 6));
        assertEquals(List.of("split 2[a,z) 2[m,z)", "split 2[a,z) 7[a,m)"), lineage(pd));
        assertEquals(
                List.of(0L, 60_000L),
                pd.events(EventKind.SPLIT).stream().map(HistoryEvent::timeMillis).toList());
    }

    @Test
    void aLargeBatchNamesEachPartOnce() {
        List<Region> parts = new ArrayList<>();
        for (int id = 1; id <= 1_050; id++) {
            parts.add(numbered(id));
        }
        pd.heartbeat(region(1_050, "k1000001", "k1001051", 1));
        Collections.shuffle(parts, new Random(1));
        parts.forEach(pd::heartbeat);
        List<HistoryEvent> events = pd.events(EventKind.SPLIT);
        assertEquals(11, events.size());
        assertEquals(
                EventParts.ids(parts).stream().sorted().toList(),
                events.stream()
                        .flatMap(event -> event.ranges().stream().skip(1))
                        .map(HistoryEvent.Range::regionId)
                        .sorted()
                        .toList());
    }

    @Test
    void aMergeNamesItsSourceAndARollbackIsNoEvent() {
        pd.heartbeat(region(7, "a", "m", 6), region(2, "m", "z", 6));
        pd.heartbeat(region(7, "a", "m", 7), region(7, "a", "m", 8), region(7, "a", "m", 9));
        pd.heartbeat(region(2, "a", "z", 10), region(7, "a", "m", 9));
        assertEquals(List.of("merge 2[a,z) 7[a,m) 2[m,z)"), lineage(pd));
        assertEquals(List.of("region 7 was merged into region 2"), pd.texts(EventKind.MERGE));
    }

    @Test
    void aMergeWithAnUnknownSourceSaysSo() {
        pd.heartbeat(region(2, "m", "z", 6), region(2, "a", "z", 8));
        assertEquals(
                List.of("a region that had not reported was merged into region 2"),
                pd.texts(EventKind.MERGE, EventKind.SPLIT));
    }

    @Test
    void aNewLeaderInventsNothingFromAnOldOrIncompleteCache() {
        pd.restore(region(2, "a", "m", 5));
        pd.restore(region(3, "m", "p", 5));
        pd.restore(region(4, "p", "t", 5));
        pd.heartbeat(region(7, "a", "c", 9), region(2, "c", "m", 9), region(4, "m", "t", 9));
        pd.heartbeat(region(9, "t", "x", 9), region(10, "x", "", 9));
        pd.run(10);
        pd.recorder.stop();
        assertEquals(List.of(), pd.history.events());
    }

    @Test
    void aSplitThatThisLeaderApprovedCountsWithoutAnEarlierHeartbeat() {
        pd.restore(region(2, "a", "z", 5));
        pd.scheduling.onSplitApproved(2, 5);
        pd.heartbeat(region(7, "a", "m", 6), region(2, "m", "z", 6));
        assertEquals(List.of("split 2[a,z) 7[a,m) 2[m,z)"), lineage(pd));
    }

    @Test
    void aRegionThatUnsafeRecoveryCreatesIsNeitherASplitNorAMerge() {
        pd.heartbeat(region(2, "a", "m", 5), region(3, "m", "z", 5));
        pd.heartbeat(region(9, "a", "p", 1).toBuilder().epoch(new Epoch(1, 1)).build());
        pd.recorder.stop();
        assertEquals(List.of(), pd.history.events());
    }

    @Test
    void logLinesObeyRedaction() {
        pd.heartbeat(region(7, "a", "m", 6), region(2, "m", "p", 6), region(3, "p", "z", 6));
        pd.heartbeat(region(2, "a", "p", 8));
        assertTrue(pd.log.get(0).contains("region-id=7 start_key=61 end_key=6D"), pd.log.get(0));
        Redaction.use(Redaction.ON);
        try {
            pd.heartbeat(region(2, "a", "z", 9));
        } finally {
            Redaction.use(Redaction.OFF);
        }
        assertEquals(
                "INFO region merge: region 3 was merged into region 2;"
                        + " region-id=2 start_key=? end_key=? region-id=2 start_key=? end_key=?"
                        + " region-id=3 start_key=? end_key=? store-id=1 store-id=2 store-id=3"
                        + " sources=3 target=2",
                pd.log.get(1));
    }
}
