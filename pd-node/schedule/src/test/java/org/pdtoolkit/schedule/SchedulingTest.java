package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.RuleChange;

class SchedulingTest {
    private static final int HALF_MINUTES_OF_AN_HOUR = 120;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFormerWitnessIsNotSwitchedBackImmediately(boolean joint) {
        Cluster cluster = Fixture.cluster();
        cluster.settings(
                cluster.settings()
                        .with(Setting.ENABLE_WITNESS, true)
                        .with(Setting.ENABLE_JOINT_CONSENSUS, joint));
        Fixture.stores(cluster, 3);
        cluster.regions().put(Fixture.region(1, "1*,2,3w"));
        Scheduling scheduling = new Scheduling(cluster);
        FakeStores stores = new FakeStores(cluster, scheduling.operators());

        pass(scheduling, stores, 2);
        assertFalse(witness(cluster), "no rule asks for a witness");
        assertEquals(
                3, cluster.regions().get(1).peers().stream().filter(p -> !p.isLearner()).count());

        RuleChange change = cluster.rules().change().deleteBundles(group -> true);
        RuleNotation.of("2; 1 witness").forEach(change::set);
        cluster.rules(change.build(0));
        pass(scheduling, stores, HALF_MINUTES_OF_AN_HOUR - 10);
        assertFalse(witness(cluster), "it has only just got its data");
        pass(scheduling, stores, 20);
        assertTrue(witness(cluster), "the rule asks for it");
    }

    @Test
    void aRegionThatNoStoreSplitsGetsItsReplicas() {
        Cluster cluster = Fixture.cluster();
        Fixture.stores(cluster, 3);
        KeySpan some = new KeySpan(Bytes.utf8("b"), Bytes.utf8("c"));
        LabelRule label = LabelRule.of("l", "k", "v", some);
        cluster.labels(RegionLabels.NONE.with(List.of(), List.of(label)));
        cluster.regions().put(Fixture.region(1, "1*"));
        Scheduling scheduling = new Scheduling(cluster);
        FakeStores stores = new FakeStores(cluster, scheduling.operators());
        stores.splitNoMore();
        for (int i = 0; i < 60; i++) {
            pass(scheduling, stores, 10_000L);
        }
        assertEquals(3, cluster.regions().get(1).peers().size());
    }

    @Test
    void aHeartbeatThatChangesOnlyTheLoadKeepsNoNewObject() {
        Cluster cluster = Fixture.cluster();
        Fixture.stores(cluster, 3);
        Scheduling scheduling = new Scheduling(cluster);
        Region first = Fixture.region(1, "1*,2,3").toBuilder().reported(true).build();
        long mib = first.sizeMib();
        scheduling.regionHeartbeat(first);

        RegionChange change =
                scheduling.regionHeartbeat(
                        first.toBuilder().flow(RegionFlow.ofSize(mib + 1, 5)).build());

        assertSame(first, cluster.regions().get(1));
        assertTrue(change.changed());
        assertFalse(change.routingChanged());
        assertEquals(mib, change.before().sizeMib());
        assertEquals(mib + 1, change.region().sizeMib());
    }

    private static boolean witness(Cluster cluster) {
        return cluster.regions().get(1).peers().stream().anyMatch(Peer::witness);
    }

    private static void pass(Scheduling scheduling, FakeStores stores, int halfMinutes) {
        for (int i = 0; i < halfMinutes; i++) {
            pass(scheduling, stores, 30_000L);
        }
    }

    private static void pass(Scheduling scheduling, FakeStores stores, long millis) {
        scheduling.cluster().now(scheduling.cluster().now() + millis);
        stores.report(100_000);
        scheduling.tick(scheduling.cluster().now(), () -> false);
        stores.executeCommands();
    }
}
