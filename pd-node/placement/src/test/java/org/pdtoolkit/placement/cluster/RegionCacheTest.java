package org.pdtoolkit.placement.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Tests what happens while an index is being built. The test decides when a build ends. */
class RegionCacheTest {
    private static final int MANY = RegionCache.BULK_MIN;

    private final Queue<Runnable> builds = new ArrayDeque<>();
    private final List<Long> written = new ArrayList<>();
    private final List<Long> deleted = new ArrayList<>();
    private final List<String> applied = new ArrayList<>();
    private RegionCache cache = new RegionCache(Runnable::run, builds::add, new Disk(), 1L << 30);

    private static Region region(int from, int until, long version) {
        return Region.builder(from + 1L)
                .span(new KeySpan(Bytes.ofLong(from), Bytes.ofLong(until)))
                .epoch(version, 2)
                .peers(List.of(Peer.voter(1, 1)))
                .build();
    }

    private static List<Region> regions(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(at -> region(at, at + 1, 2)).toList();
    }

    private CompletableFuture<Void> sync(List<Region> regions, String name) {
        CompletableFuture<Void> room = new CompletableFuture<>();
        cache.addSynced(regions, name == null ? null : () -> applied.add(name), room);
        return room;
    }

    @Test
    void aFullSyncIsBuiltAtItsEndAndLaterChangesFollowInOrder() {
        assertTrue(sync(regions(0, MANY), null).isDone());
        assertTrue(builds.isEmpty());
        sync(List.of(), "end");
        // The leader's history is short, so its stream must not stall during the build.
        assertTrue(sync(List.of(region(0, 2, 3)), "merge").isDone());
        assertEquals(List.of(), applied);

        builds.remove().run();

        assertEquals(List.of("end", "merge"), applied);
        assertEquals(MANY - 1, cache.published().size());
        assertEquals(MANY + 1, written.size());
        assertEquals(List.of(2L), deleted);
        assertTrue(builds.isEmpty());
    }

    @Test
    void theSenderWaitsWhileTooManyRegionsDo() {
        int share = RegionCache.COLLECTED_MIN;
        assertTrue(sync(regions(0, share), null).isDone());
        CompletableFuture<Void> room = sync(regions(share, share), null);
        assertFalse(room.isDone());

        builds.remove().run();

        assertTrue(room.isDone());
        assertEquals(share, cache.published().size());
    }

    @Test
    void aSyncOfStoredRegionsWritesNothing() {
        cache.addStored(regions(0, MANY), () -> applied.add("load"));
        sync(regions(0, MANY), "sync");
        builds.remove().run();
        builds.remove().run();

        assertEquals(List.of("load", "sync"), applied);
        assertEquals(List.of(), written);
    }

    @Test
    void aNewLeaderKeepsItsIndexWhenABuildOfSyncedRegionsEnds() {
        sync(regions(0, MANY), "first");
        CompletableFuture<Void> room = sync(regions(MANY, RegionCache.COLLECTED_MIN), "second");
        cache.dropSynced();
        cache.index().put(region(0, 1, 9));
        cache.publish();

        builds.remove().run();

        assertTrue(room.isDone());
        assertEquals(1, cache.published().size());
        assertEquals(List.of(), applied);
        assertEquals(List.of(), written);
        assertTrue(builds.isEmpty());
    }

    @Test
    void aNewLeaderFinishesItsLoadAndDeletesOverlappedRecords() {
        cache.addStored(List.of(region(0, 2, 3), region(1, 2, 2)), () -> applied.add("load"));
        cache.dropSynced();

        builds.remove().run();

        assertEquals(List.of("load"), applied);
        assertEquals(List.of(2L), deleted);
    }

    @Test
    void aRegionThatIsRemovedDuringABuildStaysRemoved() {
        sync(regions(0, 1), "one");
        sync(regions(1, MANY), "many");
        cache.index().remove(1);
        cache.publish();

        builds.remove().run();
        builds.remove().run();

        assertNull(cache.published().get(1));
        assertEquals(MANY, cache.published().size());
        assertEquals(List.of("one", "many"), applied);
    }

    private static Region withLongKeys(int number) {
        Bytes padding = Bytes.wrap(new byte[4_000]);
        Bytes start = Bytes.ofLong(number).concat(padding);
        KeySpan span = new KeySpan(start, Bytes.ofLong(number + 1L).concat(padding));
        return region(number, number + 1, 2).toBuilder().span(span).build();
    }

    @Test
    void fewRegionsAreCollectedIfTheirKeysAreLong() {
        cache = new RegionCache(Runnable::run, builds::add, new Disk(), 32 << 20);

        sync(IntStream.range(0, 100).mapToObj(RegionCacheTest::withLongKeys).toList(), null);
        assertEquals(0, cache.published().size());
        sync(IntStream.range(100, 200).mapToObj(RegionCacheTest::withLongKeys).toList(), null);

        assertEquals(200, cache.published().size());
    }

    @Test
    void aSyncBuildsNoSecondIndexInASmallHeap() {
        cache = new RegionCache(Runnable::run, builds::add, new Disk(), 1_000L * MANY);
        cache.addStored(regions(0, MANY), () -> {});
        builds.remove().run();

        assertTrue(sync(regions(0, 2 * MANY), null).isDone());

        assertTrue(builds.isEmpty());
        assertEquals(2 * MANY, cache.published().size());
    }

    @Test
    void theChangesForTheHistoryShareTheirKeysWithTheIndex() {
        List<Region> changes = List.of(withLongKeys(1), withLongKeys(3), withLongKeys(2));

        changes.forEach(change -> sync(List.of(change), "change"));

        for (Region change : changes) {
            assertSame(cache.published().get(change.id()).startKey(), change.startKey());
            assertSame(cache.published().get(change.id()).endKey(), change.endKey());
        }
    }

    private final class Disk implements ClusterListener {
        @Override
        public void onRegionSynced(RegionChange change) {
            change.displaced().forEach(this::onRegionRemoved);
            written.add(change.region().id());
        }

        @Override
        public void onRegionRemoved(Region region) {
            deleted.add(region.id());
        }

        @Override
        public void onStart(Scheduling scheduling) {}

        @Override
        public void onStop() {}

        @Override
        public void onHeartbeat(RegionChange change) {}

        @Override
        public void onCommand(Command command) {}
    }
}
