package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.StoreRegions.Part;

/**
 * Applies thousands of random heartbeats and compares the index with a naive reference
 * implementation.
 */
class RegionIndexPropertyTest {
    private static final int STORES = 6;

    private final RegionIndex index = new RegionIndex();
    private final SlowIndex slow = new SlowIndex();

    /**
     * The regions that have sent no heartbeat since the last simulated PD leader election, compared
     * by identity.
     */
    private final Set<Region> forgotten = new HashSet<>();

    private boolean reported(Region region) {
        return region.reported() && !forgotten.contains(region);
    }

    private static Bytes key(int number) {
        return number == 0 ? Bytes.EMPTY : Bytes.utf8(String.format("%04d", number));
    }

    /** Returns a region with a random key range, epoch, peers and size. */
    private static Region any(SplittableRandom chance, int ids, int keys) {
        int start = chance.nextInt(keys);
        int end = start + 1 + chance.nextInt(chance.nextInt(20) == 0 ? keys : 1 + keys / 20);
        List<Peer> peers = new ArrayList<>();
        int firstStore = chance.nextInt(STORES);
        for (int i = 0; i < 3; i++) {
            PeerRole role = PeerRole.values()[i == 0 ? 0 : chance.nextInt(4)];
            long store = 1 + (firstStore + i) % STORES;
            peers.add(new Peer(100 + store, store, role, i > 0 && chance.nextInt(8) == 0));
        }
        Region.Builder region =
                Region.builder(1 + chance.nextInt(ids))
                        .span(new KeySpan(key(start), end >= keys ? Bytes.EMPTY : key(end)))
                        .epoch(new Epoch(1 + chance.nextInt(4), 1 + chance.nextInt(3)))
                        .term(chance.nextInt(3))
                        .peers(peers)
                        .reported(chance.nextInt(4) > 0)
                        .flow(RegionFlow.ofSize(chance.nextInt(100), chance.nextInt(1_000)));
        if (chance.nextInt(10) > 0) {
            region.leader(peers.get(0));
        }
        if (chance.nextInt(4) == 0) {
            region.pending(peers.get(2));
        }
        if (chance.nextInt(4) == 0) {
            region.down(peers.get(1), 60);
        }
        return region.build();
    }

    private void compare(
            RegionReader reads, SlowIndex expected, SplittableRandom chance, int keys) {
        List<Region> all = expected.all();
        assertEquals(all, reads.scan(KeySpan.ALL, 0));
        assertEquals(all.size(), reads.size());
        assertEquals(expected.holes(), reads.holes());
        assertEquals(
                all.stream()
                        .flatMap(region -> Stream.of(region.startKey(), region.endKey()))
                        .distinct()
                        .mapToLong(Bytes::size)
                        .sum(),
                reads.keyBytes());
        for (int i = 0; i < 10; i++) {
            Bytes key = key(chance.nextInt(keys));
            assertSame(expected.at(key), reads.at(key));
            KeySpan span = new KeySpan(key, key(chance.nextInt(keys)));
            if (span.end().isEmpty() || span.start().compareTo(span.end()) < 0) {
                List<Region> found = expected.scan(span);
                assertEquals(found, reads.scan(span, 0));
                assertEquals(found, reads.scan(span, Integer.MAX_VALUE));
                assertEquals(found.size(), reads.count(span));
                assertEquals(found.stream().limit(3).toList(), reads.scan(span, 3));
            }
        }
        for (int i = 0; i < all.size(); i++) {
            Region region = all.get(i);
            assertSame(region, reads.get(region.id()));
            Region next = i + 1 < all.size() ? all.get(i + 1) : null;
            boolean touches = next != null && next.startKey().equals(region.endKey());
            assertSame(touches ? next : null, reads.next(region));
            if (next != null) {
                assertSame(touches ? region : null, reads.previous(next));
            }
        }
    }

    /** Each call finds the summaries that the earlier ones left in the index's shared nodes. */
    private void compareTraits() {
        RegionTraits traits =
                new RegionTraits(
                        index.traitsVersion("peers"),
                        region ->
                                (region.downPeers().isEmpty() ? 0 : 1)
                                        | (region.pendingPeers().isEmpty() ? 0 : 2));
        for (int wanted : new int[] {1, 2}) {
            Set<Long> found = new TreeSet<>();
            index.snapshot().each(traits, wanted, region -> found.add(region.id()));
            assertEquals(
                    slow.all().stream()
                            .filter(region -> (traits.bits().applyAsInt(region) & wanted) != 0)
                            .map(Region::id)
                            .collect(Collectors.toSet()),
                    found);
        }
    }

    private void compareStores(SplittableRandom chance, int keys) {
        for (long id = 1; id <= STORES; id++) {
            StoreRegions store = index.onStore(id);
            int reported = 0;
            for (Part part : Part.values()) {
                List<Region> expected = slow.on(id, part);
                assertEquals(expected.size(), store.count(part), "" + part);
                long size = expected.stream().mapToLong(r -> r.flow().sizeMib()).sum();
                assertEquals(size, store.sizeMib(part), "" + part);
                if (part.ordinal() < Part.WITNESS.ordinal()) {
                    reported += (int) expected.stream().filter(this::reported).count();
                }
                KeySpan span = new KeySpan(key(chance.nextInt(keys)), Bytes.EMPTY);
                KeySpan below = new KeySpan(Bytes.EMPTY, key(1 + chance.nextInt(keys - 1)));
                List<Region> inside =
                        expected.stream()
                                .filter(r -> span.covers(r.span()) || below.covers(r.span()))
                                .toList();
                Region any = store.random(part, List.of(span, below), chance);
                assertTrue(inside.isEmpty() ? any == null : inside.contains(any));
                long overlapping = expected.stream().filter(r -> r.span().overlaps(span)).count();
                assertEquals(overlapping, store.count(part, span));
            }
            assertEquals(reported, store.reported());
        }
    }

    /**
     * Runs with key spaces of different sizes: a small one causes many overlapping regions, and a
     * large one causes deep trees.
     */
    @ParameterizedTest
    @ValueSource(ints = {8, 100, 5_000})
    void everyQueryMatchesTheReferenceIndex(int keys) {
        SplittableRandom chance = new SplittableRandom(keys);
        int ids = Math.max(8, keys / 2);
        List<RegionReader> snapshots = new ArrayList<>();
        List<List<Region>> contents = new ArrayList<>();
        for (int step = 0; step < 6_000; step++) {
            Region region = any(chance, ids, keys);
            assertSame(slow.newerThan(region), index.newerThan(region));
            if (chance.nextInt(500) == 0) {
                index.startLeadership();
                forgotten.addAll(slow.all());
            }
            if (chance.nextInt(20) == 0) {
                index.remove(region.id());
                slow.remove(region.id());
            } else {
                assertEquals(slow.put(region), index.put(region));
            }
            if (step % 300 == 0) {
                compare(index, slow, chance, keys);
                compareStores(chance, keys);
                compareTraits();
                snapshots.add(index.snapshot());
                contents.add(slow.all());
            }
        }
        for (int i = 0; i < snapshots.size(); i++) {
            SlowIndex then = new SlowIndex();
            contents.get(i).forEach(then::put);
            compare(snapshots.get(i), then, chance, keys);
        }
    }

    @Test
    void longScansStartAndEndAnywhere() {
        SplittableRandom chance = new SplittableRandom(3);
        List<Region> all = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            KeySpan span = new KeySpan(key(i), key(i + 1));
            all.add(Region.builder(chance.nextLong()).span(span).build());
        }
        List<Region> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, new Random(3));
        shuffled.forEach(index::put);
        for (int from = 0; from < all.size(); from++) {
            int limit = 1 + chance.nextInt(600);
            assertEquals(
                    all.subList(from, Math.min(all.size(), from + limit)),
                    index.scan(new KeySpan(key(from), Bytes.EMPTY), limit));
        }
    }

    @Test
    void removingAllRegionsLeavesAnEmptyIndex() {
        SplittableRandom chance = new SplittableRandom(7);
        for (int i = 0; i < 3_000; i++) {
            index.put(any(chance, 3_000, 9_000));
        }
        for (long id = 3_000; id > 0; id--) {
            index.remove(id);
        }
        assertEquals(0, index.size());
        assertEquals(0, index.sizeMib());
        assertEquals(0, index.reported());
        assertNull(index.at(Bytes.EMPTY));
        for (long store = 1; store <= STORES; store++) {
            assertEquals(0, index.onStore(store).count());
            assertEquals(0, index.onStore(store).sizeMib());
            assertEquals(0, index.onStore(store).writtenBytesPerSecond());
        }
    }

    /**
     * The writer splits and merges regions. Every snapshot that it publishes must cover all keys.
     */
    @Test
    void aReaderNeverSeesAHalfDoneChange() {
        SplittableRandom chance = new SplittableRandom(3);
        AtomicReference<RegionReader> shown = new AtomicReference<>();
        Peer peer = Peer.voter(1, 1);
        Region.Builder first = Region.builder(1).peers(List.of(peer)).leader(peer);
        index.put(first.build());
        shown.set(index.snapshot());
        CompletableFuture<Integer> reader =
                CompletableFuture.supplyAsync(() -> {
                    int largest = 0;
                    for (RegionReader now = shown.get(); now != null; now = shown.get()) {
                        assertEquals(List.of(), now.holes());
                        int[] counted = new int[1];
                        now.each(region -> counted[0]++);
                        assertEquals(now.size(), counted[0]);
                        largest = Math.max(largest, counted[0]);
                    }
                    return largest;
                });
        try {
            for (int step = 2; step < 30_000; step++) {
                Region region = index.at(key(chance.nextInt(10_000)));
                Region next = index.next(region);
                Bytes middle = key(1 + chance.nextInt(9_999));
                Epoch epoch = new Epoch(region.epoch().version() + 1, 1);
                if (chance.nextInt(4) == 0 && next != null) {
                    KeySpan both = new KeySpan(region.startKey(), next.endKey());
                    index.put(region.toBuilder().span(both).epoch(epoch).build());
                } else if (region.contains(middle) && !middle.equals(region.startKey())) {
                    KeySpan left = new KeySpan(region.startKey(), middle);
                    KeySpan right = new KeySpan(middle, region.endKey());
                    index.put(region.toBuilder().span(right).epoch(epoch).build());
                    index.put(
                            Region.builder(step)
                                    .span(left)
                                    .epoch(epoch)
                                    .peers(region.peers())
                                    .leader(region.leader())
                                    .build());
                }
                shown.set(index.snapshot());
            }
        } finally {
            shown.set(null);
        }
        assertTrue(reader.join() > 0);
    }
}
