package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.StoreRegions.Part;

/** Compares an index that is built in bulk with one that is built region by region. */
class BulkLoadTest {
    private static final int STORES = 7;

    private static final Parallel THREADS =
            new Parallel() {
                @Override
                public int threads() {
                    return 4;
                }

                @Override
                public void runAll(List<Runnable> tasks) {
                    tasks.parallelStream().forEach(Runnable::run);
                }
            };

    private final Random random = new Random();

    private static Bytes key(int number, int keys) {
        return number % keys == 0 ? Bytes.EMPTY : Bytes.utf8("t" + (100_000 + number));
    }

    private Region region(long id, int start, int end, int keys) {
        List<Peer> peers = new ArrayList<>();
        int first = random.nextInt(STORES);
        for (int i = random.nextInt(5); i > 0; i--) {
            long store = 1 + (first + i) % STORES;
            PeerRole role = PeerRole.values()[random.nextInt(4)];
            peers.add(new Peer(100 + store, store, role, random.nextInt(8) == 0));
        }
        Region.Builder region =
                Region.builder(id)
                        .span(new KeySpan(key(start, keys), key(end, keys)))
                        .epoch(1 + random.nextInt(3), 1 + random.nextInt(3))
                        .term(random.nextInt(3))
                        .peers(peers)
                        .reported(random.nextInt(3) == 0)
                        .flow(new RegionFlow(random.nextInt(3), 5, 600, 60, 0, 0, 0, 0, 60));
        if (!peers.isEmpty() && random.nextBoolean()) {
            region.leader(peers.get(0)).pending(peers.getLast());
        }
        return region.build();
    }

    /**
     * Returns a region for most keys, in random order. A share of others overlaps them or has their
     * ids.
     */
    private List<Region> regions(int keys, double conflicts) {
        List<Region> regions = new ArrayList<>();
        double holes = random.nextBoolean() ? 0 : random.nextDouble();
        for (int start = 0; start < keys; start++) {
            if (random.nextDouble() >= holes) {
                regions.add(region(start + 1, start, start + 1, keys));
            }
            if (random.nextDouble() < conflicts) {
                int width = 1 + random.nextInt(random.nextInt(50) == 0 ? keys : 3);
                long id = 1 + random.nextInt(2 * keys);
                regions.add(region(id, start, Math.min(keys, start + width), keys));
            }
        }
        Collections.shuffle(regions, random);
        return regions;
    }

    private static List<Region> copies(List<Region> regions) {
        return regions.stream().map(Region::frozen).toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 200", "3, 0.7, 400", "40, 0.2, 100", "1100, 0, 3", "2500, 0.01, 4"})
    void equalsAnIndexBuiltOneByOneAlsoAfterHeartbeats(int keys, double conflicts, int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            random.setSeed(31L * seed + keys);
            RegionIndex expected = new RegionIndex();
            RegionIndex bulk = new RegionIndex();
            for (int round = 0; round < 3; round++) {
                String context = "seed " + seed + ", round " + round;
                RegionSource source = RegionSource.values()[random.nextInt(2)];
                List<Region> regions = regions(keys, conflicts);
                Recorder oneByOne = new Recorder();
                for (Region region : copies(regions)) {
                    source.add(expected, region, oneByOne);
                }
                RegionReader snapshot = bulk.snapshot();
                List<String> before = describe(snapshot);
                Recorder inBulk = new Recorder();
                Parallel parallel = random.nextBoolean() ? THREADS : Parallel.NONE;
                bulk = source.addAll(snapshot, regions, inBulk, parallel);

                assertEquals(oneByOne.byId, inBulk.byId, context);
                assertSameIndex(expected, bulk, context);
                assertEquals(before, describe(snapshot), context);

                sendHeartbeats(regions(keys, conflicts), List.of(expected, bulk));
                assertSameIndex(expected, bulk, context + ", after heartbeats");
            }
        }
    }

    private void sendHeartbeats(List<Region> regions, List<RegionIndex> indexes) {
        if (random.nextBoolean()) {
            indexes.forEach(RegionIndex::startLeadership);
        }
        for (Region region : regions.subList(0, regions.size() / 2)) {
            boolean removes = random.nextInt(4) == 0;
            for (RegionIndex index : indexes) {
                if (removes) {
                    index.remove(region.id());
                } else if (index.newerThan(region) == null) {
                    index.put(index.complete(region.frozen()));
                }
            }
        }
    }

    /** The id map sorts by the first 30 bits of a hash, and these ids share up to 58. */
    @Test
    void findsIdsWhoseHashesBeginAlike() {
        long inverseOfSpread = 0xF1DE83E19937733DL;
        List<Region> regions = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            regions.add(region((i + 1) * inverseOfSpread, i, i + 1, 200));
        }
        RegionIndex index =
                RegionSource.STORED.addAll(
                        new RegionIndex().snapshot(), regions, RegionSource.Listener.NONE, THREADS);

        assertEquals(regions, index.page(null, 500));
        regions.forEach(region -> assertSame(region, index.get(region.id())));
    }

    private static void assertSameIndex(RegionIndex expected, RegionIndex actual, String context) {
        assertEquals(describe(expected), describe(actual), context);
        assertEquals(describeStores(expected), describeStores(actual), context);
    }

    private static List<String> describe(RegionReader index) {
        List<String> lines = new ArrayList<>();
        lines.add(index.size() + " " + index.coversAllKeys() + " " + index.holes());
        lines.add(index.keyBytes() + " bytes of keys");
        for (Region region : index.scan(KeySpan.ALL, 0)) {
            assertSame(region, index.get(region.id()));
            assertSame(region, index.at(region.startKey()));
            lines.add(text(region) + index.reported(region) + idOf(index.previous(region)));
        }
        index.each(region -> lines.add(idOf(region)));
        return lines;
    }

    private static List<String> describeStores(RegionIndex index) {
        List<String> lines = new ArrayList<>();
        lines.add(index.sizeMib() + " " + index.reported() + index.storeIds().sorted().toList());
        lines.add(String.valueOf(index.snapshot().highestId()));
        for (long id = 1; id <= STORES; id++) {
            StoreRegions store = index.onStore(id);
            lines.add(
                    List.of(
                                    store.reported(),
                                    store.writtenBytesPerSecond(),
                                    store.writtenKeysPerSecond())
                            .toString());
            store.sample(Integer.MAX_VALUE).forEach(region -> lines.add(idOf(region)));
            for (Part part : Part.values()) {
                Region drawn = store.random(part, List.of(KeySpan.ALL), new Random(id));
                lines.add(store.count(part) + " " + store.sizeMib(part) + idOf(drawn));
            }
        }
        return lines;
    }

    private static String idOf(Region region) {
        return region == null ? " none" : " " + region.id();
    }

    private static String text(Region region) {
        return region == null
                ? "none"
                : List.of(region.id(), region.span(), region.epoch(), region.term(), region.peers())
                                .toString()
                        + region.leader()
                        + region.pendingPeers()
                        + region.flow();
    }

    /** Keeps what the disk would be told about each region, in order. */
    private static final class Recorder implements RegionSource.Listener {
        final Map<Long, String> byId = new TreeMap<>();

        @Override
        public void onCached(Region region, Region before, List<Region> displaced) {
            byId.merge(region.id(), text(region) + " replaces " + text(before), String::concat);
            displaced.forEach(other -> byId.merge(other.id(), "displaced", String::concat));
        }

        @Override
        public void onObsolete(Region region) {
            byId.merge(region.id(), "obsolete", String::concat);
        }
    }
}
