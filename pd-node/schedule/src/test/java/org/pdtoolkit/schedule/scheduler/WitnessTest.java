package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.scheduler.Schedulers.Entry;
import org.pdtoolkit.schedule.store.Priority;

/** Tests the schedulers for witnesses, which vote but hold no data. */
class WitnessTest {
    private static final int REGIONS = 60;

    private final SchedulerFixture crowd = new SchedulerFixture();

    private void wantWitnesses() {
        crowd.set(Setting.ENABLE_WITNESS, true);
        RuleChange change = crowd.cluster.rules().change().deleteBundles(group -> true);
        change.set(Rule.of("pd", "full", Rule.Role.VOTER, 2));
        change.set(Rule.of("pd", "witness", Rule.Role.VOTER, 1).asWitness());
        crowd.cluster.rules(change.build(0));
    }

    private int witnesses(long store) {
        return crowd.cluster.regions().onStore(store).count(Part.WITNESS);
    }

    @Test
    void witnessesSpreadOverTheStores() {
        wantWitnesses();
        crowd.leading(10, 0, 0, 0);
        for (int i = 10; i < 10 + REGIONS; i++) {
            crowd.put(Fixture.region(i, "a" + i, "a" + (i + 1), "1*,2,3w"), 10);
        }
        assertEquals(REGIONS, witnesses(3));
        Scheduler scheduler = new BalanceWitness(crowd.cluster, crowd.operators, Map.of());
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        for (int i = 0; i < 500; i++) {
            crowd.cluster.now(crowd.cluster.now() + 1_000);
            stores.report(100_000);
            for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                assertTrue(operator.kinds().contains(OperatorKind.WITNESS), operator::toString);
                crowd.operators.offer(operator);
            }
            stores.executeCommands();
        }
        for (long store = 1; store <= 3; store++) {
            int held = witnesses(store);
            assertTrue(Math.abs(held - REGIONS / 3) <= 10, "store " + store + " holds " + held);
        }
        assertEquals(0, stores.peersMoved());
    }

    @Test
    void theBatchHasLimitsOfItsOwn() {
        Scheduler scheduler = new BalanceWitness(crowd.cluster, crowd.operators, Map.of());
        assertEquals("Config is updated.", scheduler.updatedConfig(Map.of("batch", 10L)).message());
        BalanceLeaderTest.refused(
                scheduler,
                "batch",
                11L,
                Problem.INVALID,
                "invalid batch size which should be an integer between 1 and 10");
    }

    @Test
    void transfersLeadershipAwayFromWitness() {
        crowd.leading(10, 0, 0, 0, 0);
        Scheduling scheduling = new Scheduling(crowd.cluster);
        scheduling
                .schedulers()
                .applyPersisted(
                        List.of(new Entry("transfer-witness-leader", List.of(), false)), Map.of());
        Region region = Fixture.region(1, "a", "b", "1w*,2,3p,4L");
        scheduling.regionHeartbeat(region);
        Scheduler scheduler = scheduling.schedulers().get("transfer-witness-leader-scheduler");
        List<Operator> found = scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals(Priority.URGENT, found.get(0).priority());
        assertEquals(List.of(2L), ((TransferLeader) found.get(0).steps().get(0)).any());
        assertEquals(
                List.of(), scheduler.schedule(DiagnosisListener.SILENT), "once for each report");
    }
}
