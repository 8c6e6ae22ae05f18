package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.Rule;

class MergeCheckerTest {
    private static final long HOUR = 3_600_000;

    private final Scenario scenario =
            new Scenario("1 2 4 5 6")
                    .with(Setting.ENABLE_JOINT_CONSENSUS, false)
                    .with(Setting.MAX_MERGE_REGION_SIZE, 2L)
                    .with(Setting.MAX_MERGE_REGION_KEYS, 2L)
                    .with(Setting.SPLIT_MERGE_INTERVAL, 0L);

    MergeCheckerTest() {
        put(1, "", "a", "1*,2", 1);
        put(2, "a", "t", "1,4*,5", 200);
        put(3, "t", "x", "2,5,6*", 1);
        put(4, "x", "", "4*", 1);
    }

    private void put(long id, String start, String end, String peers, long mib) {
        Region region = Fixture.region(id, start, end, peers);
        RegionFlow flow = RegionFlow.ofSize(mib, mib);
        scenario.cluster.regions().put(region.toBuilder().flow(flow).build());
    }

    /** Returns the region's merge target, or {@code none} if it is not merged. */
    private String target(long id) {
        List<Operator> found =
                scenario.check()
                        .check(scenario.cluster.regions().get(id), DiagnosisListener.SILENT);
        return found.isEmpty() || !found.get(0).description().equals("merge-region")
                ? "none"
                : found.stream()
                        .map(operator -> "r" + operator.regionId())
                        .collect(Collectors.joining(" into "));
    }

    private static KeySpan span(String start, String end) {
        return new KeySpan(Bytes.utf8(start), Bytes.utf8(end));
    }

    /**
     * A small region is merged into its neighbour; a large or under-replicated region is not (cases
     * M1 and M2).
     */
    @Test
    void aSmallRegionGoesIntoItsNeighbour() {
        assertEquals("none", target(1));
        assertEquals("none", target(2));
        assertEquals("r3 into r2", target(3));
    }

    /** A region is not merged into a neighbour that is too large (case M3). */
    @Test
    void aNeighbourMayBeTooLarge() {
        put(2, "a", "t", "1,4*,5", 574);
        assertEquals("r3 into r2", target(3));
        put(2, "a", "t", "1,4*,5", 600);
        assertEquals("none", target(3));
    }

    /**
     * No merge happens if a store of the target region is being removed or is unknown (cases M4 and
     * M5). Store 5 holds a peer of both regions.
     */
    @ParameterizedTest
    @CsvSource({"1/removing, none", "1/gone, none", "5/removing, none"})
    void movesNoPeerToARemovingStore(String store, String done) {
        scenario.store(store);
        assertEquals(done, target(3));
    }

    /**
     * With {@code enable-one-way-merge}, a region is not merged into the previous region (case M6).
     */
    @Test
    void regionsMayBeMergedInOneDirectionOnly() {
        scenario.with(Setting.ENABLE_ONE_WAY_MERGE, true);
        assertEquals("none", target(3));
    }

    /**
     * A region is merged into its smaller neighbour, unless a placement rule boundary lies between
     * them (cases M7 to M9).
     */
    @Test
    void theSmallerNeighbourIsTakenUnlessThereIsABorder() {
        put(4, "x", "", "1,2,4*", 1);
        assertEquals("r3 into r4", target(3));
        LabelRule deny = LabelRule.of("r", "merge_option", "deny", span("a", "t"));
        scenario.cluster.labels(scenario.cluster.labels().with(List.of(), List.of(deny)));
        assertEquals("r3 into r4", target(3));
        scenario.cluster.labels(scenario.cluster.labels().with(List.of("r"), List.of()));
        scenario.rule(Rule.of("pd", "z", Rule.Role.LEARNER, 1).withSpan(span("x", "z")));
        assertEquals("r3 into r2", target(3));
    }

    /**
     * A region is not merged within {@code split-merge-interval} after PD starts or after the
     * region is split (cases M10 and M11).
     */
    @Test
    void splitRegionIsNotMergedForAnHour() {
        put(4, "x", "", "1,2,4*", 1);
        scenario.with(Setting.SPLIT_MERGE_INTERVAL, HOUR);
        assertEquals("none", target(3));
        scenario.cluster.now(scenario.cluster.now() + HOUR);
        scenario.cluster
                .stores()
                .all()
                .forEach(s -> s.heartbeat(s.stats(), scenario.cluster.now()));
        assertEquals("r4 into r3", target(4));
        scenario.check().split(List.of(3L));
        assertEquals("none", target(3));
        assertEquals("none", target(4));
        scenario.with(Setting.SPLIT_MERGE_INTERVAL, 0L);
        assertEquals("r3 into r4", target(3));
    }

    /**
     * Regions are not merged if splitting the merged region by size would leave a small region
     * again (case M13).
     */
    @ParameterizedTest
    @CsvSource({"40, 110, none", "40, 111, r3 into r4", "54, 80, r3 into r4", "55, 20, none"})
    void aMergedRegionIsNotSplitIntoASmallPartAgain(long mib, long targetMib, String done) {
        scenario.with(Setting.MAX_MERGE_REGION_SIZE, 54L).with(Setting.MAX_MERGE_REGION_KEYS, 0L);
        put(3, "t", "x", "2,5,6*", mib);
        put(4, "x", "", "1,2,4*", targetMib);
        assertEquals(done, target(3));
    }

    @Test
    void aNewLeaderMergesOnlyRegionsThatBothHaveSentItAHeartbeat() {
        scenario.cluster.regions().startLeadership();
        assertEquals("none", target(3));
        put(3, "t", "x", "2,5,6*", 1);
        assertEquals("none", target(3));
        put(2, "a", "t", "1,4*,5", 200);
        assertEquals("r3 into r2", target(3));
    }

    @Test
    void aNewLeaderRemovesNoPeerOfARegionThatHasSentItNoHeartbeat() {
        put(2, "a", "t", "1,4*,5,6", 200);
        Supplier<List<Operator>> check =
                () ->
                        scenario.check()
                                .check(scenario.cluster.regions().get(2), DiagnosisListener.SILENT);
        assertEquals("remove-orphan-peer", check.get().get(0).description());

        scenario.cluster.regions().startLeadership();

        assertEquals(List.of(), check.get());
    }

    @Test
    void splitsBeyondTheLimitOfMemoryStillHoldMergesBack() {
        RecentRegions splits = new RecentRegions(scenario.cluster, () -> HOUR);
        LongStream.rangeClosed(1, RecentRegions.REGIONS_MAX).forEach(splits::add);
        assertFalse(splits.contains(-1));

        splits.add(-2);
        assertTrue(splits.contains(1));
        scenario.cluster.now(scenario.cluster.now() + HOUR);
        assertFalse(splits.contains(1));
    }

    @Test
    void hotRegionsStay() {
        Fixture.writes(scenario.cluster, 2, 1, 3);
        assertEquals("none", target(3));
    }
}
