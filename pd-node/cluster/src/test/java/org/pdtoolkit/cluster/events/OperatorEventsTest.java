package org.pdtoolkit.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.cluster.events.RecordedCluster.on;
import static org.pdtoolkit.cluster.events.RecordedCluster.region;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

class OperatorEventsTest {
    private static final Region LEFT = region(7, "a", "m", 6);
    private static final Region RIGHT = region(8, "m", "z", 6);

    private final RecordedCluster pd = new RecordedCluster();

    @BeforeEach
    void reportRegions() {
        pd.run(1);
        pd.heartbeat(LEFT, RIGHT);
    }

    private void transfer(String creator, OperatorKind... kinds) {
        Operator operator = OperatorFactory.transferLeader(pd.cluster, LEFT, creator, 2, kinds);
        assertTrue(pd.scheduling.operators().add(operator));
        pd.scheduling.takeCommands();
    }

    private void merge() {
        assertTrue(
                pd.scheduling
                        .operators()
                        .add(OperatorFactory.mergePair(pd.cluster, LEFT, RIGHT, "merge-region")));
    }

    private List<String> outcomes() {
        return pd.texts(EventKind.OPERATOR).stream()
                .map(text -> text.substring(text.indexOf("} ") + 2))
                .toList();
    }

    @Test
    void anOperatorIsRecordedAndLoggedWithItsCreatorAndSteps() {
        transfer("balance-leader");
        pd.run(2);
        pd.heartbeat(LEFT.toBuilder().leader(LEFT.peerOn(2)).build());
        String operator = "region 7: balance-leader {transfer leader: store 1 to 2}";
        String ids = "; region-id=7 store-id=1 store-id=2 creator=balance-leader ";
        assertEquals(
                List.of(
                        "INFO add operator: "
                                + (operator + " started" + ids)
                                + "kinds=leader status=started"
                                + " steps=[transfer leader from store 1 to store 2]",
                        "INFO operator finish: "
                                + (operator + " finished after 2s" + ids)
                                + "duration_ms=2000 status=finished"),
                pd.log);
        assertEquals(
                List.of(EventParts.range(LEFT)), pd.events(EventKind.OPERATOR).get(1).ranges());
    }

    @Test
    void everyEndHasItsReason() {
        transfer("balance-leader");
        transfer("admin-transfer-leader", OperatorKind.ADMIN);
        pd.scheduling.operators().cancel(7, CancelReason.ADMIN_STOP);
        transfer("balance-leader");
        pd.run(61);
        pd.heartbeat(LEFT);
        transfer("balance-leader");
        pd.heartbeat(on(LEFT, 1, 3));
        pd.heartbeat(LEFT);
        transfer("balance-leader");
        pd.recorder.stop();
        List<String> ends = outcomes().stream().filter(text -> !text.equals("started")).toList();
        assertEquals(
                List.of(
                        "replaced after 0s: an operator with a higher priority started",
                        "canceled after 0s: admin stop",
                        "timed out after 1m1s: this step did not finish: transfer leader from"
                                + " store 1 to store 2",
                        "canceled after 0s: stale status (cannot transfer the leader: the region"
                                + " has no peer on store 2)",
                        "abandoned after 0s: the PD leader stepped down"),
                ends);
    }

    @Test
    void aMergeIsOneOperatorThatFinishesWhenItsSourceIsGone() {
        merge();
        pd.scheduling.operators().cancel(8, CancelReason.ADMIN_STOP);
        merge();
        pd.heartbeat(region(8, "a", "z", 8));
        assertEquals(
                List.of(
                        "started",
                        "canceled after 0s: target region: admin stop",
                        "started",
                        "finished after 0s"),
                outcomes());
        assertEquals(List.of(7L, 8L), pd.events(EventKind.OPERATOR).get(3).regionIds());
    }

    @Test
    void splitKeysAppearNeitherInTheTextNorInTheLog() {
        List<Bytes> keys = List.of(Bytes.utf8("hidden"));
        pd.scheduling
                .operators()
                .add(
                        OperatorFactory.split(
                                pd.cluster, LEFT, "split", Command.SplitPolicy.USE_KEY, keys));
        pd.recorder.stop();
        assertEquals(2, pd.log.size());
        String all = pd.log + " " + pd.history.events();
        assertFalse(all.contains("68696464") || all.contains("hidden"), all);
    }

    @Test
    void aStoreChangeIsRecordedBeforeTheOperatorThatItCauses() {
        Store store = pd.cluster.stores().get(1);
        store.info(store.info().withState(NodeState.REMOVING));
        pd.records = Records.of(Map.of("changed", Bytes.EMPTY));
        transfer("replace-offline-replica");
        assertEquals("store 1 is Offline (was Serving)", pd.history.events().get(0).text());
    }

    @Test
    @Tag("slow")
    void aStormIsCountedAndDisplacesNothingElseEvenIfTheLogIsBlocked() {
        int burst = Budget.OPERATORS.burst;
        for (int i = 0; i < burst + 500; i++) {
            transfer("shuffle-leader");
            pd.scheduling.operators().cancel(7, CancelReason.ADMIN_STOP);
        }
        transfer("admin-transfer-leader");
        pd.stopped.add(5L);
        pd.run(21);
        pd.run(1);

        List<HistoryEvent> events = pd.history.events();
        assertEquals(2 * burst + 4, events.size());
        List<String> last = events.stream().skip(2L * burst).map(HistoryEvent::text).toList();
        assertEquals(
                List.of(
                        "region 7: admin-transfer-leader {transfer leader: store 1 to 2} started",
                        "500 more shuffle-leader operators started (too many to record one by one)",
                        "500 more shuffle-leader operators canceled (too many to record one by"
                                + " one)",
                        "store 5 is Disconnected: no heartbeat for 21s"),
                last);
        assertEquals(500, events.get(2 * burst + 1).count());

        assertEquals(events.size(), pd.log.size());
        assertEquals(3, pd.rareLog.size(), "the summaries and the store's state");
        assertTrue(pd.rareLog.get(2).startsWith("WARN store state: store 5 is Disconnected"));
    }
}
