package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.option.Setting;

/** A failure in one checker or scheduler leaves the rest of scheduling running. */
class ContainmentTest {
    private final Cluster cluster = Fixture.cluster();
    private final Set<String> failed = new TreeSet<>();
    private Scheduling scheduling;
    private FakeStores stores;

    @BeforeEach
    void oneHealthyRegionAndOneThatLacksReplicas() {
        Fixture.stores(cluster, 3);
        cluster.regions().put(Fixture.region(1, "", "m", "1*,2,3"));
        cluster.regions().put(Fixture.region(2, "m", "", "1*"));
        scheduling = new Scheduling(cluster);
        stores = new FakeStores(cluster, scheduling.operators());
    }

    private void contain() {
        cluster.failures().listener((source, cause) -> failed.add(source));
    }

    private void run() {
        for (int i = 0; i < 30; i++) {
            stores.report(100_000);
            scheduling.tick(cluster.now() + 10_000, () -> false);
            stores.executeCommands();
        }
    }

    private void failOnRegionOne() {
        scheduling.diagnosisListener((by, reason, regionId, storeId) -> {
            if (regionId == 1 && by.endsWith("-checker")) {
                throw new ArithmeticException("/ by zero");
            }
        });
    }

    @Test
    void aCheckerThatFailsOnOneRegionStillRepairsTheOthers() {
        contain();
        failOnRegionOne();
        run();
        assertEquals(Set.of("checkers"), failed);
        assertEquals(3, cluster.regions().get(2).peers().size());
    }

    @Test
    void withoutAListenerTheFailureReachesTheCaller() {
        failOnRegionOne();
        assertThrows(ArithmeticException.class, this::run);
    }

    @Test
    void aSchedulerThatFailsDoesNotStopTheOthers() {
        contain();
        Set<String> ran = new TreeSet<>();
        scheduling.diagnosisListener(
                new DiagnosisListener() {
                    @Override
                    public void onSkipped(String by, Reason reason, long region, long store) {}

                    @Override
                    public void onChecked(String by, boolean found) {
                        if (by.equals("balance-leader-scheduler")) {
                            throw new StackOverflowError();
                        }
                        ran.add(by);
                    }
                });
        run();
        assertEquals(Set.of("balance-leader-scheduler"), failed);
        assertTrue(ran.contains("balance-region-scheduler"), ran.toString());
        assertEquals(3, cluster.regions().get(2).peers().size());
    }

    @Test
    void aBlockingRecordStopsSchedulingUntilItIsCorrected() {
        cluster.failures().blockingRecord("rules/a", "not JSON");
        cluster.failures().invalidRecord("rules/a", "another reader's milder verdict");
        run();
        assertEquals(1, cluster.regions().get(2).peers().size());

        cluster.failures().corrected("rules/a");
        cluster.failures().invalidRecord("keyspaces/meta/1", "not a keyspace");
        run();
        assertEquals(3, cluster.regions().get(2).peers().size());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 18, 19, 64, 127})
    void heartbeatsAreHandledWithAnyFlowRounding(long digits) {
        cluster.settings(cluster.settings().with(Setting.FLOW_ROUND_BY_DIGIT, digits));
        for (int i = 0; i < 2; i++) {
            RegionChange change = scheduling.regionHeartbeat(cluster.regions().get(1));
            assertEquals(1, change.region().id());
        }
    }
}
