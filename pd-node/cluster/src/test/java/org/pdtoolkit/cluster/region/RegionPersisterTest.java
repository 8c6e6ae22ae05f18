package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.RegionStore.Write;
import org.pdtoolkit.storage.StorageException;

class RegionPersisterTest {
    private static Region region(long id, String start, String end, long version) {
        return Region.builder(id)
                .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                .epoch(new Epoch(version, 1))
                .peers(List.of(Peer.voter(10 * id, 1)))
                .leader(Peer.voter(10 * id, 1))
                .reported(true)
                .build();
    }

    /** An in-memory region store. */
    private static class MemoryRegionStore implements RegionStore {
        final TreeMap<Long, Bytes> regions = new TreeMap<>();
        int written;

        @Override
        public Loaded load(Visitor visitor) {
            regions.forEach(visitor::region);
            return new Loaded(regions.size(), java.util.Optional.empty());
        }

        @Override
        public void write(List<Write> writes) {
            written += writes.size();
            for (Write write : writes) {
                if (write.value() == null) {
                    regions.remove(write.id());
                } else {
                    regions.put(write.id(), write.value());
                }
            }
        }

        @Override
        public void sync() {
            // An in-memory store has nothing to sync.
        }

        @Override
        public Usage usage() {
            return new Usage(regions.size(), 0, 0);
        }
    }

    private static List<Region> stored(RegionStore shelf) throws Exception {
        List<Region> found = new ArrayList<>();
        RegionPersister disk = new RegionPersister(shelf);
        disk.start(found::addAll);
        disk.loaded().get();
        disk.stop(10_000);
        return found;
    }

    /** The regions are enough for several threads, and some are decoded as they are read. */
    @Test
    void theLoadReturnsRegionsInKeyOrderThatShareTheirKeys() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        TreeSet<String> keys = new TreeSet<>(List.of("", "1".repeat(300_000), "1".repeat(300_001)));
        while (keys.size() < 45_000) {
            keys.add(Long.toString(random.nextLong() >>> random.nextInt(1, 60), 3));
        }
        MemoryRegionStore shelf = new MemoryRegionStore();
        for (String start : keys) {
            String end = Objects.requireNonNullElse(keys.higher(start), "");
            Region region = region(random.nextLong(1, 1L << 50), start, end, 1);
            shelf.regions.put(region.id(), Bytes.wrap(RegionCodec.encode(region)));
        }

        List<Region> found = stored(shelf);

        assertEquals(
                List.copyOf(keys), found.stream().map(one -> one.startKey().toUtf8()).toList());
        long copies =
                IntStream.range(1, found.size())
                        .filter(at -> found.get(at - 1).endKey() != found.get(at).startKey())
                        .count();
        assertTrue(copies <= 2, copies + " keys are not shared; one per further thread may be");
    }

    @Test
    void longKeysAreWrittenInSmallBatchesAndSharedAfterALoad() throws Exception {
        MemoryRegionStore shelf =
                new MemoryRegionStore() {
                    @Override
                    public void write(List<Write> writes) {
                        assertTrue(writes.size() < 200, writes.size() + " records of 8 kB");
                        super.write(writes);
                    }
                };
        RegionPersister disk = new RegionPersister(shelf);
        String prefix = "k".repeat(4_000);
        for (int at = 1_000; at < 2_000; at++) {
            disk.put(region(1 + at * 7_919L % 1_000, prefix + at, prefix + (at + 1), 1));
        }
        assertTrue(disk.flush());

        List<Region> found = stored(shelf);

        assertEquals(1_000, found.size());
        for (int at = 1; at < found.size(); at++) {
            assertSame(found.get(at - 1).endKey(), found.get(at).startKey());
        }
    }

    @Test
    void onlyChangesOfKeysAndPeersReachTheDisk() throws Exception {
        MemoryRegionStore shelf = new MemoryRegionStore();
        RegionPersister disk = new RegionPersister(shelf);
        disk.start(regions -> {});
        disk.loaded().get();
        ScriptedScheduling cluster = new ScriptedScheduling();
        cluster.listener = disk::onChange;
        cluster.submitHeartbeat(region(1, "", "", 1));
        cluster.submitHeartbeat(region(2, "", "m", 2));
        cluster.submitHeartbeat(region(3, "m", "", 2));
        for (int i = 0; i < 10_000; i++) {
            cluster.submitHeartbeat(region(3, "m", "", 2));
        }
        disk.stop(10_000);
        assertEquals(List.of(2L, 3L), List.copyOf(shelf.regions.keySet()));
        assertTrue(shelf.written <= 4, "writes: " + shelf.written);
        Region back = stored(shelf).get(0);
        assertEquals(region(2, "", "m", 2).span(), back.span());
        assertEquals(new Epoch(2, 1), back.epoch());
        assertEquals(List.of(Peer.voter(20, 1)), back.peers());
    }

    @Test
    void changesThatAFullDiskRefusedAreWrittenWhenThereIsRoom() throws Exception {
        CountDownLatch refused = new CountDownLatch(1);
        CountDownLatch room = new CountDownLatch(1);
        MemoryRegionStore shelf =
                new MemoryRegionStore() {
                    @Override
                    public void write(List<Write> writes) {
                        if (room.getCount() > 0) {
                            super.write(writes.subList(0, writes.size() / 2));
                            refused.countDown();
                            throw new StorageException.Full("no space left on device", null);
                        }
                        super.write(writes);
                    }
                };
        RegionPersister disk = new RegionPersister(shelf);
        for (int id = 1; id <= 10_000; id++) {
            disk.put(region(id, "k" + id, "k" + id + "z", 1));
        }
        disk.start(regions -> {});
        assertTrue(refused.await(4, TimeUnit.MINUTES));
        disk.put(region(1, "k1", "k1z", 2));
        disk.delete(region(2, "k2", "k2z", 1));
        room.countDown();
        disk.stop(60_000);
        assertEquals(9_999, shelf.regions.size());
        assertEquals(new Epoch(2, 1), stored(shelf).get(0).epoch(), "the later change wins");
    }

    @Test
    void malformedRegionsOnDiskAreDroppedAndDeleted() throws Exception {
        MemoryRegionStore shelf = new MemoryRegionStore();
        for (Region region :
                List.of(region(1, "", "a", 3), region(2, "c", "a", 3), region(3, "d", "d", 3))) {
            shelf.regions.put(region.id(), Bytes.wrap(RegionCodec.encode(region)));
        }
        Region longKeys = region(5, "f".repeat(1_000), "e", 3);
        shelf.regions.put(5L, Bytes.wrap(RegionCodec.encode(longKeys)));
        shelf.regions.put(4L, Bytes.wrap(new byte[] {0x08, 4, 0x32, 1, 0x0a}));
        assertEquals(List.of(1L), stored(shelf).stream().map(Region::id).toList());
        assertEquals(List.of(1L), List.copyOf(shelf.regions.keySet()));
    }

    @Test
    void aBrokenDiskDoesNotBlockCallers() throws Exception {
        MemoryRegionStore broken =
                new MemoryRegionStore() {
                    @Override
                    public Loaded load(Visitor visitor) {
                        throw new StorageException.Failed("regions.log: broken", null);
                    }
                };
        RegionPersister disk = new RegionPersister(broken);
        disk.start(regions -> {});
        disk.loaded().get();
        disk.put(region(1, "", "", 1));
        disk.stop(10_000);
        assertEquals(0, broken.written);
    }
}
