package org.pdtoolkit.schedule.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.store.StoreReadStats;
import org.pdtoolkit.schedule.store.StoreStats;

class HeatSamplerTest {
    private static final long MINUTE = 60_000;
    private static final long HOT = 8 << 20;

    private final RegionIndex regions = new RegionIndex();
    private final HeatSampler sampler = new HeatSampler();
    private Map<Long, StoreStats> stores = Map.of(1L, StoreStats.NONE);
    private Bytes keyPrefix = Bytes.EMPTY;
    private Bytes keySuffix = Bytes.EMPTY;
    private int count = 3;
    private long now;

    private Bytes key(int index) {
        return index == 0 || index == count
                ? Bytes.EMPTY
                : keyPrefix.concat(Bytes.ofLong(index)).concat(keySuffix);
    }

    private void report(int index, long writeRate, long seconds) {
        Peer leader = new Peer(1_000_000_000L + index, 1, PeerRole.VOTER, false);
        regions.put(
                Region.builder(index + 1)
                        .span(new KeySpan(key(index), key(index + 1)))
                        .peers(List.of(leader))
                        .leader(leader)
                        .flow(new RegionFlow(96, 1, writeRate * seconds, 1, 0, 0, 0, 0, seconds))
                        .reported(true)
                        .build());
    }

    private void reportAllIdle() {
        for (int i = 0; i < count; i++) {
            report(i, 0, 60);
        }
    }

    private HeatSample sample() {
        now += MINUTE;
        return sampler.sample(regions.snapshot(), stores, now - MINUTE, now);
    }

    private static List<Boolean> completeness(HeatSample sample) {
        return sample.ranges().stream().map(HeatRange::complete).toList();
    }

    @Test
    void eachHotRegionKeepsARangeOfItsOwnAmongManyBusyOnesAlsoAfterMerging() {
        count = 20_000;
        SplittableRandom random = new SplittableRandom(1);
        List<HeatSample> samples = new ArrayList<>();
        List<Bytes> expected = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < count; i++) {
                boolean hot = i % 2_000 == 100 + 500 * round;
                report(i, hot ? HOT : random.nextInt(50_000), 60);
                if (hot) {
                    expected.add(key(i));
                }
            }
            samples.add(sample());
        }
        assertEquals(count, samples.get(0).ranges().stream().mapToLong(HeatRange::regions).sum());
        HeatSample merged = HeatSample.peak(samples);
        List<HeatRange> ranges = merged.ranges();
        assertEquals(HeatSample.RANGES_MAX, ranges.size());
        assertTrue(merged.complete());
        List<Bytes> found = new ArrayList<>();
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).write() == HOT) {
                found.add(ranges.get(i).start());
                assertEquals(
                        ranges.get(i).start().toLong() + 1, ranges.get(i + 1).start().toLong());
            }
        }
        assertEquals(expected.stream().sorted().toList(), found);
    }

    @Test
    void longKeysAreCut() {
        keySuffix = Bytes.wrap(new byte[4_096]);
        reportAllIdle();
        assertEquals(
                List.of(0, 90, 90), sample().ranges().stream().map(r -> r.start().size()).toList());
    }

    @Test
    void keysThatAreEqualOnceCutShareARangeThatKeepsTheirLoad() {
        keyPrefix = Bytes.wrap(new byte[4_096]);
        reportAllIdle();
        report(2, HOT, 60);
        assertEquals(List.of(0L, HOT), sample().ranges().stream().map(HeatRange::write).toList());
    }

    @Test
    void theLastLoadOfARegionThatStopsReportingExpires() {
        reportAllIdle();
        report(1, HOT, 60);
        List<Long> seen = new ArrayList<>();
        for (int minute = 0; minute < 4; minute++) {
            seen.add(sample().ranges().get(1).write());
        }
        report(1, HOT + 1, 7);
        seen.add(sample().ranges().get(1).write());
        assertEquals(List.of(HOT, HOT, 0L, 0L, HOT + 1), seen);
    }

    @Test
    void theLoadIsUnknownInHolesAfterAnElectionAndOnADisconnectedStore() {
        assertEquals(List.of(false), completeness(sample()));
        report(1, HOT, 60);
        assertEquals(List.of(false, true, false), completeness(sample()));
        reportAllIdle();
        assertTrue(sample().complete());

        regions.startLeadership();
        report(2, 0, 60);
        assertEquals(List.of(false, false, true), completeness(sample()));
        reportAllIdle();
        stores = Map.of();
        assertEquals(List.of(false, false, false), completeness(sample()));
    }

    @Test
    void followerReadsComeFromStoreHeartbeats() {
        reportAllIdle();
        StoreStats follower =
                new StoreStats(0, 0, 0, 0, 0, 0, false, false, 1, Map.of(), 0, 0, 0, 0, 0, 0, 10)
                        .with(
                                new StoreReadStats(
                                        0,
                                        0,
                                        List.of(
                                                new StoreReadStats.PeerReads(
                                                        2, 10 * HOT, 1, 1, 0))));
        stores = Map.of(1L, StoreStats.NONE, 2L, follower, 3L, follower);
        assertEquals(
                List.of(0L, 2 * HOT, 0L), sample().ranges().stream().map(HeatRange::read).toList());
    }

    @Test
    void downsamplingKeepsMissingAndIncompletePeriods() {
        HeatSample unknown = sample();
        reportAllIdle();
        List<HeatSample> samples = new ArrayList<>(List.of(unknown, sample(), sample()));
        now += MINUTE;
        samples.addAll(List.of(sample(), sample()));
        List<HeatSample> coarse = HeatSample.downsample(samples, 10 * MINUTE);
        assertEquals(
                List.of("0-1", "1-3", "4-6"),
                coarse.stream().map(s -> s.since() / MINUTE + "-" + s.until() / MINUTE).toList());
        assertFalse(coarse.get(0).complete());
    }
}
