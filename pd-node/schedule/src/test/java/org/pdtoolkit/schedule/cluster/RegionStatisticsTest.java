package org.pdtoolkit.schedule.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.RegionStateCounts.Condition;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionTraits;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

class RegionStatisticsTest {
    private final Cluster cluster = Fixture.cluster();

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    PEERS       | MIB | KEYS    | CONDITIONS
                    {1*,2,3}    | 100 | 1       |
                    {1*,2}      | 100 | 1       | miss-peer
                    {1*,2,3,5}  | 100 | 1       | extra-peer
                    {1*,2d,3p}  | 100 | 1       | down-peer pending-peer
                    {1*,2,4}    | 100 | 1       | offline-peer
                    {1*,2,3L}   | 100 | 1       | learner-peer
                    {1*w,2,3}   | 100 | 1       | witness-leader
                    {1*,2,3}    | 1   | 1       | empty-region undersized-region
                    {1*,2,3}    | 54  | 540000  | undersized-region
                    {1*,2,3}    | 54  | 540001  |
                    {1*,2,3}    | 143 | 1439999 |
                    {1*,2,3}    | 144 | 1       | oversized-region
                    {1*,2,3}    | 100 | 1440000 | oversized-region
                    """)
    void listsRegionsByCondition(String peers, long mib, long keys, String conditions) {
        Fixture.stores(cluster, 5);
        Store store = cluster.stores().get(4);
        store.info(store.info().withState(NodeState.REMOVING));
        RegionFlow flow = RegionFlow.ofSize(mib, keys);
        cluster.regions().put(Fixture.region(1, peers).toBuilder().flow(flow).build());
        RegionStateCounts survey = RegionStateCounts.of(cluster);
        TreeSet<String> found = new TreeSet<>();
        for (Condition condition : Condition.values()) {
            int count = survey.counts().all().get(condition);
            assertEquals(count, survey.regions(condition).size());
            if (count > 0) {
                found.add(condition.text());
            }
        }
        assertEquals(conditions == null ? "" : conditions, String.join(" ", found));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    PEERS     | LEVEL
                    {1*}      | zone
                    {1*,5}    | zone
                    {1*,2}    | host
                    {1*,2,5}  | host
                    {1*,3}    | none
                    {1*,3,5}  | none
                    {1*,2,9L} | host
                    """)
    void aRegionIsAsIsolatedAsItsTwoClosestPeers(String peers, String level) {
        Fixture.store(cluster, 1, Map.of("zone", "a", "host", "x"));
        Fixture.store(cluster, 2, Map.of("zone", "a", "host", "y"));
        Fixture.store(cluster, 3, Map.of("zone", "a", "host", "x"));
        Fixture.store(cluster, 5, Map.of("zone", "b", "host", "x"));
        Fixture.store(cluster, 9, Map.of("zone", "a", "host", "x", "engine", "tiflash"));
        cluster.settings(cluster.settings().with(Setting.LOCATION_LABELS, List.of("zone", "host")));
        cluster.regions().put(Fixture.region(1, peers));
        Map<String, Integer> expected = new TreeMap<>(Map.of("zone", 0, "host", 0, "none", 0));
        expected.put(level, 1);
        assertEquals(expected, RegionStateCounts.of(cluster).counts().isolation());
    }

    private static Region numbered(int id, String peers, long mib) {
        return Fixture.region(id, "k" + (100_000 + id), "k" + (100_001 + id), peers).toBuilder()
                .flow(RegionFlow.ofSize(mib, 1))
                .build();
    }

    private int count(Condition condition) {
        return RegionStateCounts.of(cluster).regions(condition).size();
    }

    @Test
    void aRepeatedQuerySeesEveryKindOfChange() {
        Fixture.stores(cluster, 3);
        Scheduling pd = new Scheduling(cluster);
        IntStream.rangeClosed(1, 500).forEach(id -> pd.regionHeartbeat(numbered(id, "1*,2,3", 96)));
        assertEquals(0, count(Condition.EMPTY_REGION));

        pd.regionHeartbeat(numbered(7, "1*,2,3", 1));
        assertEquals(1, count(Condition.EMPTY_REGION));
        pd.regionHeartbeat(numbered(8, "1*,2,3", 200));
        assertEquals(1, count(Condition.OVERSIZED_REGION));
        pd.regionHeartbeat(numbered(9, "1*,2,3d", 96));
        assertEquals(1, count(Condition.DOWN_PEER));
        cluster.settings(cluster.settings().with(Setting.MAX_REPLICAS, 2L));
        assertEquals(500, count(Condition.EXTRA_PEER));
        cluster.rules(
                cluster.rules().change().set(Rule.of("a", "b", Rule.Role.LEARNER, 2)).build(0));
        assertEquals(500, count(Condition.MISS_PEER));
        Store store = cluster.stores().get(3);
        store.info(store.info().withState(NodeState.REMOVING));
        assertEquals(500, count(Condition.OFFLINE_PEER));
    }

    @Test
    void aRepeatedQueryReadsOnlyTheNeighbourhoodOfItsAnswerAndOfChanges() {
        IntStream.rangeClosed(1, 50_000)
                .forEach(id -> cluster.regions().put(numbered(id, "1*", 96)));
        AtomicInteger read = new AtomicInteger();
        RegionTraits large =
                new RegionTraits(
                        1, region -> read.incrementAndGet() > 0 && region.sizeMib() > 100 ? 1 : 0);
        List<Region> found = new ArrayList<>();
        cluster.regions().snapshot().each(large, 1, found::add);
        assertEquals(50_000, read.getAndSet(0));

        cluster.regions().put(numbered(7, "1*", 200));
        cluster.regions().snapshot().each(large, 1, found::add);
        assertEquals(1, found.size());
        assertTrue(read.get() <= 64, read + " regions were read");
    }

    @Test
    void ignoresRegionsWithoutAHeartbeat() {
        cluster.regions().put(Fixture.region(1, "{1*}").toBuilder().reported(false).build());
        assertEquals(List.of(), RegionStateCounts.of(cluster).regions(Condition.MISS_PEER));
    }
}
