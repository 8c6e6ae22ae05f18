package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.SplitRegion;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.Rule;

class CheckerControllerTest {
    private static KeySpan span(String start, String end) {
        return new KeySpan(Bytes.utf8(start), Bytes.utf8(end));
    }

    /**
     * A region in the joint consensus state leaves that state before any other repair (case R15).
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1*,2D,3I | leave-joint-state HIGH LEAVE{+3 -2}",
                "1D*,2,3 | leave-joint-state HIGH TL1>2 LEAVE{-1}",
                "1*,2,3 | none"
            })
    void aJointStateIsLeftFirst(String peers, String done) {
        assertEquals(done, new Scenario("1 2 3").nextOperator(peers));
    }

    /**
     * A region is split at placement rule boundaries, but region label boundaries take precedence
     * (case R16).
     */
    @Test
    void aRegionIsSplitWhereLabelsEndAndThenWhereRulesDo() {
        Scenario scenario = new Scenario("1 2 3");
        scenario.rule(Rule.of("pd", "r", Rule.Role.LEARNER, 1).withSpan(span("aa", "cc")));
        assertEquals("rule-split-region [aa, cc]", split(scenario));
        LabelRule label = LabelRule.of("l", "k", "v", span("bb", "dd"));
        scenario.cluster.labels(RegionLabels.NONE.with(List.of(), List.of(label)));
        assertEquals("labeler-split-region [bb, dd]", split(scenario));
    }

    @Test
    void aRegionThatItsStoreDoesNotSplitIsRepairedFirst() {
        Scenario scenario = new Scenario("1 2 3");
        LabelRule label = LabelRule.of("l", "k", "v", span("bb", "dd"));
        scenario.cluster.labels(RegionLabels.NONE.with(List.of(), List.of(label)));
        Region region = Fixture.region(1, "1*");
        assertTrue(scenario.nextOperator(region).startsWith("labeler-split-region"));
        scenario.check().recordSplitTimeout(1);
        assertEquals("add-rule-peer HIGH AL2 PL2", scenario.nextOperator(region));
        assertTrue(
                scenario.nextOperator(Fixture.region(2, "1*")).startsWith("labeler-split-region"));
        scenario.cluster.now(scenario.cluster.now() + 600_000);
        assertTrue(scenario.nextOperator(region).startsWith("labeler-split-region"));
    }

    private static String split(Scenario scenario) {
        Operator operator =
                scenario.check()
                        .check(Fixture.region(1, "1*,2,3"), DiagnosisListener.SILENT)
                        .get(0);
        return operator.description() + " " + ((SplitRegion) operator.steps().get(0)).keys();
    }

    /** Regions are repaired in the order of their risk, and without a quorum last (case R17). */
    @Test
    void regionsNearestToAnOutageComeFirst() {
        Scenario scenario = new Scenario("1 2 3 4 5 6/down 7/down 8/removing 9/away");
        scenario.with(Setting.MAX_REPLICAS, 5L);
        List<String> order =
                List.of(
                        "1*",
                        "1*,2,6d",
                        "1*,2,3,6d,9",
                        "1*,2,3",
                        "1*,2,3,4,6d",
                        "1*,2,3,4,5,6Ld",
                        "1*,2,3,4,8",
                        "1*,2,3,4,9",
                        "1*,2,6d,7d,9");
        List<String> sorted = new ArrayList<>(order);
        Collections.reverse(sorted);
        sorted.sort(Comparator.comparing(p -> Urgency.of(scenario.cluster, Fixture.region(1, p))));
        assertEquals(order, sorted);
    }

    @Test
    void atTheLimitARegionThatNeedsRepairIsRemembered() {
        Scenario scenario = new Scenario("1 2 3").with(Setting.REPLICA_SCHEDULE_LIMIT, 2L);
        scenario.running.put(OperatorKind.REPLICA, 2);
        assertEquals("none", scenario.nextOperator(Fixture.region(1, "1*,2")));
        assertEquals("none", scenario.nextOperator(Fixture.region(2, "1*,2,3")));
        assertTrue(scenario.check().pending().isQueued(1));
        assertFalse(scenario.check().pending().isQueued(2));
        scenario.running.put(OperatorKind.REPLICA, 1);
        assertEquals("add-rule-peer HIGH AL3 PL3", scenario.nextOperator("1*,2"));
    }

    @Test
    void skipsPausedChecker() {
        Scenario scenario = new Scenario("1 2 3");
        scenario.check().pause(Checker.RULE, 1_000);
        assertEquals("none", scenario.nextOperator("1*,2"));
        assertTrue(scenario.check().isPaused(Checker.RULE));
        scenario.cluster.now(scenario.cluster.now() + 1_000);
        assertEquals("add-rule-peer HIGH AL3 PL3", scenario.nextOperator("1*,2"));
        scenario.check().pause(Checker.RULE, 1_000);
        scenario.check().pause(Checker.RULE, 0);
        assertFalse(scenario.check().isPaused(Checker.RULE));
    }

    /** Every region that gets no operator has a recorded reason. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 2 3 | 1*,2,3 | rule-checker RegionFitsRules 0",
                "1 2 3/busy | 1*,2 | rule-checker StoreBusy 3",
                "1 2 3/down | 1*,2 | rule-checker StoreDown 3",
                "1 2 | 1*,2 | rule-checker StoreAlreadyHasPeer 2",
                "1 2 3 | 1,2,3 | rule-checker RegionNoLeader 0",
                "1 2 3 4 | 1*,2,3p,4p | rule-checker RegionUnhealthy 4",
                "1 2 3 | 1*,2,3 | merge-checker RegionTooLargeToMerge 0"
            })
    void everySkippedRegionHasAReason(String stores, String peers, String reason) {
        Scenario scenario = new Scenario(stores).with(Setting.SPLIT_MERGE_INTERVAL, 0L);
        scenario.with(Setting.MAX_MERGE_REGION_SIZE, 1L);
        List<String> reasons = new ArrayList<>();
        Region region = Fixture.region(1, peers);
        DiagnosisListener trail =
                (by, why, id, store) -> reasons.add(by + " " + why.text() + " " + store);
        assertEquals(List.of(), scenario.check().check(region, DiagnosisListener.SILENT));
        assertEquals(List.of(), scenario.check().explain(region, trail));
        assertTrue(reasons.contains(reason), reasons::toString);
    }

    @Test
    void denyLabelBlocksMergeButNotRepair() {
        Scenario scenario = new Scenario("1 2 3").with(Setting.SPLIT_MERGE_INTERVAL, 0L);
        Region small = Fixture.region(1, "", "m", "1*,2,3");
        scenario.cluster.regions().put(small);
        scenario.cluster.regions().put(Fixture.region(2, "m", "", "1*,2,3"));
        assertEquals("merge-region MERGE; merge-region PASSIVE", scenario.nextOperator(small));
        LabelRule deny = LabelRule.of("l", "schedule", "deny", span("", ""));
        scenario.cluster.labels(RegionLabels.NONE.with(List.of(), List.of(deny)));
        assertEquals("none", scenario.nextOperator(small));
        assertEquals(
                "add-rule-peer HIGH AL3 PL3",
                scenario.nextOperator(Fixture.region(3, "", "m", "1*,2")));
    }
}
