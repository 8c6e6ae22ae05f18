package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.AffinityGroup;
import org.pdtoolkit.schedule.cluster.AffinityGroups;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.store.Store;

/** Tests the placement of affinity groups, including when their stores fail. */
class AffinityCheckerTest {
    private static final long MINUTE = 60_000;

    private final Scenario scenario = new Scenario("1 2 3 4 5");
    private final AffinityGroups groups = scenario.cluster.affinity();
    private final Region first = region(1, "b", "c", "{1*,2,3}");
    private final Region second = region(2, "c", "d", "{2*,3,4}");
    private final Region outside = region(3, "d", "e", "{3*,4,5}");

    private Region region(long id, String start, String end, String peers) {
        Region region = Fixture.region(id, start, end, peers);
        scenario.cluster.regions().put(region);
        return region;
    }

    @BeforeEach
    void group() {
        scenario.with(Setting.AFFINITY_SCHEDULE_LIMIT, 4L).with(Setting.KEY_TYPE, "raw");
        LabelRule keys =
                LabelRule.of(
                        AffinityGroups.ruleId("g"),
                        AffinityGroups.LABEL,
                        "g",
                        new KeySpan(Bytes.utf8("b"), Bytes.utf8("d")));
        scenario.cluster.labels(scenario.cluster.labels().with(List.of(), List.of(keys)));
        groups.applyStored("g", new AffinityGroup("g", 1, 0, List.of()));
    }

    private void later(long millis) {
        scenario.cluster.now(scenario.cluster.now() + millis);
        for (Store store : scenario.cluster.stores().all()) {
            if (store.id() != 3) {
                store.heartbeat(store.stats(), scenario.cluster.now());
            }
        }
        groups.tick();
    }

    @Test
    void firstFullyReplicatedRegionSetsTheGroupPlacement() {
        assertFalse(
                groups.excludesFromBalancing(first),
                "until the group has a place, balance is free");
        assertEquals("none", scenario.nextOperator(first));
        assertEquals(List.of(new AffinityGroup("g", 1, 1, List.of(1L, 2L, 3L))), groups.unstored());
        assertTrue(groups.excludesFromBalancing(second));
        assertFalse(groups.excludesFromBalancing(outside));
        assertEquals(
                "affinity-move-region AL1 ENTER{+1 -4} LEAVE TL2>1 RP4",
                scenario.nextOperator(second));
        assertEquals("none", scenario.nextOperator(outside));
        AffinityGroups.View view = groups.get("g");
        assertEquals(List.of(1, 2, 1), List.of(view.ranges(), view.regions(), view.fitting()));
    }

    @Test
    void underReplicatedRegionDoesNotSetThePlacement() {
        scenario.nextOperator(region(1, "b", "c", "{1*,2}"));
        assertEquals(List.of(), groups.unstored());
    }

    @Test
    void disconnectedStoreBlocksTheGroupAndDownStoreReleasesIt() {
        scenario.nextOperator(first);
        later(MINUTE);
        assertTrue(groups.excludesFromBalancing(second), "the store may be back soon");
        assertEquals("none", scenario.nextOperator(second));
        later(10 * MINUTE);
        later(10_000);
        assertFalse(groups.excludesFromBalancing(second));
        region(1, "b", "c", "{1*,2,4}");
        assertEquals("none", scenario.nextOperator(scenario.cluster.regions().get(1)));
        assertEquals(List.of(new AffinityGroup("g", 1, 1, List.of(1L, 2L, 4L))), groups.unstored());
    }

    @Test
    void mergesColocatedRegions() {
        scenario.nextOperator(first);
        Region beside = region(2, "c", "d", "{1*,2,3}");
        assertEquals("none", scenario.nextOperator(beside), "sizes are not known yet");
        later(MINUTE - 1);
        later(1);
        scenario.cluster
                .stores()
                .get(3)
                .heartbeat(scenario.cluster.stores().get(3).stats(), scenario.cluster.now());
        later(10_000);
        assertTrue(
                scenario.nextOperator(first).startsWith("affinity-merge-region"), "now they are");
        assertEquals("none", scenario.nextOperator(beside), "one merge a minute");
        assertTrue(groups.blocksAutoSplit(first));
    }
}
