package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.scheduler.Schedulers;

/** Replays the heartbeats that TiKV sends during a merge, and checks the commands in between. */
class MergeSequenceTest {
    private final Cluster cluster = Fixture.cluster();
    private final Scheduling scheduling;

    MergeSequenceTest() {
        cluster.settings(cluster.settings().with(Setting.SPLIT_MERGE_INTERVAL, 0L));
        Fixture.stores(cluster, 3);
        scheduling = new Scheduling(cluster);
        scheduling.schedulers().pause(Schedulers.ALL, 3_600);
        report(1, "", "b", 5, 5);
        report(2, "b", "c", 5, 5);
        report(3, "c", "", 5, 5);
        RegionIndex regions = cluster.regions();
        scheduling
                .operators()
                .add(
                        OperatorFactory.mergePair(
                                cluster,
                                regions.get(2),
                                regions.get(3),
                                "merge-region",
                                OperatorKind.MERGE));
        assertEquals(List.of("2 into 3"), mergesWithin(100));
    }

    private void report(long id, String start, String end, long version, long confVer) {
        Region region = Fixture.region(id, start, end, "{1*,2,3}");
        scheduling.regionHeartbeat(region.toBuilder().epoch(new Epoch(version, confVer)).build());
    }

    private List<String> mergesWithin(long millis) {
        for (long until = cluster.now() + millis; cluster.now() < until; ) {
            scheduling.tick(cluster.now() + 10, () -> false);
        }
        return scheduling.takeCommands().stream()
                .map(c -> c.region().id() + " into " + ((Command.Merge) c.action()).target().id())
                .toList();
    }

    @Test
    void aSourceThatHasPreparedItsMergeIsNeitherTargetNorSourceOfAnother() {
        report(2, "b", "c", 6, 6);

        assertEquals(List.of(), mergesWithin(12_000));

        report(3, "b", "", 7, 5);
        assertEquals(Operator.Status.SUCCESS, scheduling.operators().record(3).status());
    }

    @Test
    void aRollbackEndsTheMerge() {
        report(2, "b", "c", 6, 6);
        report(2, "b", "c", 7, 6);

        assertNull(scheduling.operators().get(2));
        assertNull(scheduling.operators().get(3));
    }

    @Test
    void theNextMergeWaitsForTheFollowersOfTheTarget() {
        report(3, "b", "", 7, 5);

        assertEquals(List.of(), mergesWithin(900));
        assertEquals(1, mergesWithin(300).size());
    }
}
