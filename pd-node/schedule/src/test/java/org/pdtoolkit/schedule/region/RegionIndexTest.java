package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;

class RegionIndexTest {
    private final RegionIndex index = new RegionIndex();

    private static Region region(long id, String start, String end, long version, long confVer) {
        Peer peer = Peer.voter(id * 10, 1);
        return Region.builder(id)
                .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                .epoch(new Epoch(version, confVer))
                .peers(List.of(peer))
                .leader(peer)
                .build();
    }

    @Test
    void aRegionIsFoundByTheKeysItHolds() {
        Region first = region(1, "", "m", 1, 1);
        Region second = region(2, "m", "t", 1, 1);
        index.put(first);
        index.put(second);
        assertSame(first, index.at(Bytes.EMPTY));
        assertSame(second, index.at(Bytes.utf8("m")));
        assertNull(index.at(Bytes.utf8("t")));
        assertSame(second, index.next(first));
        assertSame(first, index.previous(second));
        assertEquals(List.of(new KeySpan(Bytes.utf8("t"), Bytes.EMPTY)), index.holes());
        assertEquals(List.of(first, second), index.scan(KeySpan.ALL, 0));
    }

    @Test
    void theHighestIdOfARegionOrPeerOutlastsItsRegion() {
        index.put(region(7, "", "m", 1, 1));
        index.put(region(2, "m", "t", 1, 1));
        index.remove(7);
        assertEquals(70, index.snapshot().highestId());

        index.put(region(2, "m", "t", 1, 2).toBuilder().peers(List.of(Peer.voter(-2, 1))).build());
        assertEquals(-2, index.snapshot().highestId());
    }

    @Test
    void aNewLeadershipStartsWithNoReportedRegions() {
        Region first = region(1, "", "m", 1, 1).toBuilder().reported(true).build();
        Region second = region(2, "m", "", 1, 1).toBuilder().reported(true).build();
        index.put(first);
        index.put(second);
        RegionReader before = index.snapshot();
        index.startLeadership();
        assertTrue(before.reported(first));
        assertFalse(index.reported(first));
        assertEquals(0, index.reported());
        assertEquals(0, index.onStore(1).reported());
        assertSame(first, index.get(1), "it is still known");

        Region again = region(1, "", "m", 1, 1).toBuilder().reported(true).build();
        assertTrue(index.needsUpdate(again, 1));
        index.put(again);
        index.remove(2);
        assertTrue(index.reported(again));
        assertEquals(1, index.reported());
        assertEquals(1, index.onStore(1).reported());
    }

    @Test
    void aSplitRegionReplacesTheOriginal() {
        index.put(region(1, "", "", 1, 1));
        index.put(region(1, "m", "", 2, 1));
        assertNull(index.at(Bytes.utf8("a")));
        assertEquals(List.of(), index.put(region(2, "", "m", 2, 1)));
        assertEquals(2, index.onStore(1).count(StoreRegions.Part.LEADER));
    }

    @Test
    void aHeartbeatFromBeforeASplitIsStale() {
        index.put(region(2, "", "m", 2, 1));
        assertEquals(2, index.newerThan(region(1, "", "", 1, 5)).id());
        assertNull(index.newerThan(region(1, "", "", 2, 1)));
        assertEquals(2, index.newerThan(region(2, "", "m", 3, 0)).id());
    }

    private Region report(long version, long confVer, long term, long sizeMib) {
        return region(1, "a", "m", version, confVer).toBuilder()
                .term(term)
                .flow(new RegionFlow(sizeMib, 5 * sizeMib, 4_000, 1, 0, 0, 0, 0, 60))
                .build();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    VERSION | CONF_VER | TERM | OUT_OF_DATE
                    5       | 3        | 7    | false
                    5       | 3        | 8    | false
                    5       | 3        | 6    | true
                    # the store does not report terms
                    5       | 3        | 0    | false
                    4       | 3        | 9    | true
                    5       | 2        | 9    | true
                    6       | 2        | 9    | true
                    # recreated by unsafe recovery
                    1       | 1        | 1    | false
                    """)
    void aReportIsComparedWithTheKnownRegion(
            long version, long confVer, long term, boolean outOfDate) {
        index.put(report(5, 3, 7, 10));
        Region known = index.newerThan(report(version, confVer, term, 10));
        assertSame(outOfDate ? index.get(1) : null, known);
    }

    @Test
    void aRecoveredRegionMayReplaceAllRegions() {
        index.put(region(1, "", "m", 2, 1));
        index.put(region(2, "m", "", 2, 1));
        assertNull(index.newerThan(region(3, "", "", 1, 1)));
        assertNotNull(index.newerThan(region(2, "", "", 1, 1)));
    }

    @Test
    void theFirstRegionOfTheClusterIsNotTakenForARecoveredOne() {
        index.put(region(2, "m", "", 2, 1));
        assertSame(index.get(2), index.newerThan(region(1, "", "", 1, 1)));
        assertNull(index.newerThan(region(1, "a", "", 1, 1)));
    }

    @Test
    void anUnmeasuredSizeKeepsTheCachedSize() {
        assertEquals(1, index.complete(report(1, 1, 1, 0)).flow().sizeMib(), "nothing is known");
        index.put(report(1, 1, 1, 20));
        RegionFlow flow = index.complete(report(1, 1, 1, 0)).flow();
        assertEquals(20, flow.sizeMib());
        assertEquals(100, flow.keys());
        assertEquals(4_000, flow.writtenBytes());
        assertEquals(3, index.complete(report(1, 1, 1, 3)).flow().sizeMib());
        assertEquals(List.of(0L, 1L, 1L, 1L, 2L), mib(0, 1, (1 << 20) - 1, 1 << 20, 1 << 21));
    }

    private static List<Long> mib(long... bytes) {
        return LongStream.of(bytes).mapToObj(RegionFlow::mib).toList();
    }

    @Test
    void onlySizeOrLoadChangesOfAReportedRegionAreRoutine() {
        Region known = report(5, 3, 7, 10).toBuilder().reported(true).build();
        assertFalse(index.isRoutine(known));
        index.put(known);
        assertTrue(index.snapshot().isRoutine(report(5, 3, 7, 90)));
        assertFalse(index.isRoutine(report(6, 3, 7, 10)));
        assertFalse(index.isRoutine(report(5, 4, 7, 10)));
        assertFalse(index.isRoutine(report(5, 3, 8, 10)));
        assertFalse(index.isRoutine(known.toBuilder().pending(known.leader()).build()));
        assertFalse(index.isRoutine(known.toBuilder().down(known.leader(), 5).build()));
        index.startLeadership();
        assertFalse(index.snapshot().isRoutine(known), "a new leader has to hear of all");
    }

    @Test
    void aChangedLoadKeepsTheCachedObjectAndUpdatesTheTotals() {
        Region cached = report(5, 3, 7, 10).toBuilder().reported(true).build();
        index.put(cached);
        RegionReader snapshot = index.snapshot();
        RegionFlow flow = new RegionFlow(30, 2, 6_000, 4, 5, 6, 7, 8, 60, 9, 10, 11);

        Region before = index.updateFlow(cached.toBuilder().flow(flow).build());

        assertEquals(10, before.sizeMib());
        assertSame(cached, index.get(cached.id()));
        assertEquals(flow, snapshot.get(cached.id()).flow());
        assertEquals(30, index.sizeMib());
        assertEquals(30, index.onStore(cached.leader().storeId()).sizeMib());
        assertEquals(1, index.reported());
    }

    @Test
    void anyOtherChangeNeedsANewObject() {
        Region cached = report(5, 3, 7, 10).toBuilder().reported(true).build();
        index.put(cached);
        Peer leader = cached.leader();
        List<UnaryOperator<Region.Builder>> changes =
                List.of(
                        next -> next.epoch(6, 3),
                        next -> next.epoch(5, 4),
                        next -> next.term(8),
                        next -> next.leader(null),
                        next -> next.peers(List.of(leader, Peer.voter(99, 9))),
                        next -> next.span(new KeySpan(Bytes.utf8("y"), Bytes.utf8("z"))),
                        next -> next.rest(Bytes.utf8("new field")),
                        next -> next.pending(leader),
                        next -> next.down(leader, 5),
                        next -> next.details(new RegionDetails(3, List.of(), "", 0)),
                        next -> next.reported(false));
        for (UnaryOperator<Region.Builder> change : changes) {
            Region report = change.apply(cached.toBuilder().flow(RegionFlow.ofSize(30, 1))).build();
            assertNull(index.updateFlow(report), "change " + changes.indexOf(change));
        }
        index.startLeadership();
        assertNull(index.updateFlow(report(5, 3, 7, 30).toBuilder().reported(true).build()));
        assertEquals(10, cached.sizeMib());
    }

    @Test
    void theLargestShowTheValuesThatTheyWereRankedByAlthoughTheLoadChanges() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 90; i++) {
            index.put(region(i + 1, "" + (100 + i), "" + (101 + i), 1, 1));
        }
        Runnable heartbeats =
                () ->
                        index.each(region ->
                                region.overwriteFlow(RegionFlow.ofSize(random.nextInt(1_000), 0)));

        List<Region> largest =
                index.largest(
                        region -> {
                            heartbeats.run();
                            return region.sizeMib();
                        },
                        20);
        heartbeats.run();

        List<Long> sizes = largest.stream().map(Region::sizeMib).toList();
        assertEquals(20, largest.stream().map(Region::id).distinct().count());
        assertEquals(sizes.stream().sorted(Comparator.reverseOrder()).toList(), sizes);
    }

    @Test
    void aNewTermAloneNeedsNoUpdate() {
        Region known = report(5, 3, 7, 10);
        assertTrue(index.needsUpdate(known, 1_000));
        index.put(known);
        assertFalse(index.needsUpdate(report(5, 3, 8, 10), 1_000));
        assertTrue(index.needsUpdate(report(5, 3, 7, 11), 1_000));
        assertTrue(index.needsUpdate(report(5, 4, 7, 10), 1_000));
        assertTrue(index.needsUpdate(known.toBuilder().leader(null).build(), 1_000));
        assertTrue(index.needsUpdate(known.toBuilder().pending(known.leader()).build(), 1_000));
        Region down = known.toBuilder().down(known.leader(), 5).build();
        assertTrue(index.needsUpdate(down, 1_000));
        index.put(down);
        assertFalse(index.needsUpdate(known.toBuilder().down(known.leader(), 6).build(), 1_000));
        RegionDetails details = new RegionDetails(3, List.of(), "", 0);
        assertTrue(index.needsUpdate(down.toBuilder().details(details).build(), 1_000));
    }

    @ParameterizedTest
    @CsvSource({
        "3_499, 1_000, true",
        "3_500, 1_000, false",
        "4_499, 1_000, false",
        "4_001, 1, true"
    })
    void bytesAreComparedAsRounded(String written, String unit, boolean news) {
        index.put(report(5, 3, 7, 10));
        long bytes = Long.parseLong(written.replace("_", ""));
        RegionFlow flow = new RegionFlow(10, 50, bytes, 0, 0, 0, 0, 0, 60);
        Region report = report(5, 3, 7, 10).toBuilder().flow(flow).build();
        assertEquals(news, index.needsUpdate(report, Long.parseLong(unit.replace("_", ""))));
    }

    @Test
    void theLargestComeFirst() {
        for (int i = 0; i < 9; i++) {
            Region region = region(i + 1, "" + i, "" + (i + 1), 1 + i % 4, 1);
            index.put(region);
        }
        List<Region> largest = index.snapshot().largest(region -> region.epoch().version(), 4);
        assertEquals(List.of(4L, 8L, 3L, 7L), largest.stream().map(Region::id).toList());
    }

    @Test
    void neighboursShareTheKeyBetweenThem() {
        index.put(region(1, "a", "m", 1, 1));
        index.put(region(3, "t", "", 1, 1));
        index.put(region(2, "m", "t", 1, 1));
        index.put(region(2, "m", "t", 1, 2));
        assertSame(index.get(1).endKey(), index.get(2).startKey());
        assertSame(index.get(3).startKey(), index.get(2).endKey());
    }

    @Test
    void aPagedScanVisitsEveryRegionOnce() {
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 2_000; i++) {
            long id = i % 2 == 0 ? i + 1 : random.nextLong();
            index.put(region(id, "k" + (10_000 + i), "k" + (10_001 + i), 1, 1));
        }
        List<Region> all = new ArrayList<>();
        index.each(all::add);
        List<Region> walked = new ArrayList<>();
        Region last = null;
        while (walked.size() < all.size()) {
            List<Region> part = index.page(last, 1 + random.nextInt(90));
            walked.addAll(part);
            last = part.getLast();
            // Remove the page's last region, to check that the next page still continues after it.
            index.remove(last.id());
        }
        assertEquals(all, walked);
        assertEquals(List.of(), index.page(last, 9));
    }

    @Test
    void replacedRegionsAreNotKeptInTheHeap() {
        index.put(region(1, "a", "b", 1, 1));
        WeakReference<Region> replaced =
                new WeakReference<>(index.put(region(2, "a", "c", 2, 1)).get(0));
        System.gc();
        assertTrue(replaced.refersTo(null));
    }
}
