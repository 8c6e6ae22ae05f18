package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorListener;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** No region may make the scheduler create and cancel operators in a loop. */
class OperatorLoopTest {
    private final Cluster cluster = Fixture.cluster();
    private final List<Operator> canceled = new ArrayList<>();
    private final Scheduling pd = new Scheduling(cluster);

    OperatorLoopTest() {
        Fixture.stores(cluster, 5);
        set(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0);
        set(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0);
        pd.operators()
                .watch(
                        new OperatorListener() {
                            @Override
                            public void onEvent(Operator operator, OperatorEvent event) {
                                if (event == OperatorEvent.CANCEL) {
                                    canceled.add(operator);
                                }
                            }
                        });
    }

    private void set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
    }

    private void run(int seconds) {
        for (int tick = 0; tick < 20 * seconds; tick++) {
            cluster.stores().all().forEach(s -> s.heartbeat(s.stats(), cluster.now()));
            pd.tick(cluster.now() + 50, () -> false);
        }
    }

    /** The leader has an unknown peer id, is on another store, or is a learner. */
    @ParameterizedTest
    @CsvSource({
        "'1,2', 9, 1, true",
        "'1,2', 9, 1, false",
        "'1,2,3', 9, 1, true",
        "'1,2', 1, 2, true",
        "'1L,2', 1, 1, true"
    })
    void aRegionWhoseLeaderIsNoVoterOfItIsNotScheduled(
            String peers, long leader, long store, boolean rules) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        for (int id = 10; id < 30; id++) {
            Region region = Fixture.region(id, "k" + id, "k" + (id + 1), peers);
            pd.regionHeartbeat(region.toBuilder().leader(Peer.voter(leader, store)).build());
        }
        run(5);
        assertEquals(List.of(), canceled);
        assertEquals(List.of(), pd.takeCommands());
        assertEquals(1_001, cluster.ids().next());

        pd.regionHeartbeat(Fixture.region(10, "k10", "k11", "1*,2"));
        run(2);
        assertNotNull(pd.operators().get(10), "a valid heartbeat ends the wait");
    }

    @Test
    void anOperatorThatIsAlwaysCanceledIsRetriedLessAndLessOften() {
        pd.regionHeartbeat(Fixture.region(1, "1*,2"));
        for (int second = 0; second < 120; second++) {
            run(1);
            pd.operators().cancel(1, CancelReason.STALE_STATUS);
        }
        assertTrue(canceled.size() >= 5 && canceled.size() <= 9, canceled.size() + " canceled");

        run(62);
        assertNotNull(pd.operators().get(1), "the delay is at most a minute");
    }

    @Test
    void aFailingOperatorDoesNotDelayARepair() {
        Region region = Fixture.region(1, "1*,2");
        pd.regionHeartbeat(region);
        for (int i = 0; i < 3; i++) {
            pd.operators().offer(OperatorFactory.transferLeader(cluster, region, "balance", 2));
            assertEquals(i < 2, pd.operators().cancel(1, CancelReason.STALE_STATUS));
        }
        assertNull(pd.operators().get(1));
        pd.tick(cluster.now() + 10, () -> false);
        assertEquals("add-rule-peer", pd.operators().get(1).description());
    }

    @Test
    void aMergeIntoABusyRegionIsNotOfferedAgainAndAgain() {
        set(Setting.SPLIT_MERGE_INTERVAL, 0L);
        set(Setting.REGION_SCHEDULE_LIMIT, 0L);
        Region target = Fixture.region(2, "m", "", "1*,2,4");
        pd.regionHeartbeat(Fixture.region(1, "", "m", "1*,2,3"));
        pd.regionHeartbeat(target);
        pd.operators().add(OperatorFactory.transferLeader(cluster, target, "slow", 2));
        run(5);
        assertEquals(List.of(), canceled);
        assertEquals(1_001, cluster.ids().next());
    }
}
