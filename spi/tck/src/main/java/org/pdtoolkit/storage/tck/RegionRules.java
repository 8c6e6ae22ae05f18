package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.RegionStore.Write;
import org.pdtoolkit.storage.Storage;

/**
 * Tests the {@link RegionStore} contract (rules RGN-nn), except for the parts that need a simulated
 * crash.
 */
interface RegionRules extends KitSubject {
    /**
     * The disk space that a region store may use in addition to three times its live data (rule
     * RGN-04), when it is opened with {@link #smallOptions}.
     */
    long SPARE_BYTES = 64 << 10;

    /** Skips the test if the backend does not persist regions. */
    default void assumeRegions() {
        assumeTrue(
                provider().capabilities().contains(Capability.REGIONS),
                "the backend lacks the capability " + Capability.REGIONS);
    }

    @Test
    default void RGN_01_aLoadHandsOutEachRegionOnceWithItsLastValue() {
        assumeRegions();
        Random random = new Random(31);
        TreeMap<Long, Bytes> expected = new TreeMap<>();
        for (int opening = 0; opening < 6; opening++) {
            try (Storage storage = open()) {
                RegionStore store = storage.regions();
                assertSame(store, storage.regions());
                if (opening % 2 == 0) { // Odd iterations write without loading first.
                    assertEquals(expected, RegionHistory.load(store));
                }
                for (int i = 0; i < 30; i++) {
                    store.write(writes(random, expected));
                }
                assertEquals(expected, RegionHistory.load(store));
                store.write(writes(random, expected));
                assertEquals(expected, RegionHistory.load(store));
                assertEquals(expected.size(), store.usage().regions());
            }
        }
    }

    private static List<Write> writes(Random random, TreeMap<Long, Bytes> expected) {
        List<Write> writes = new ArrayList<>();
        for (int i = random.nextInt(60); i > 0; i--) {
            long id = random.nextLong(300) * 0x0100_0000_0000_0001L;
            byte[] value = new byte[random.nextInt(100)];
            random.nextBytes(value);
            Write write = new Write(id, random.nextInt(3) == 0 ? null : Bytes.wrap(value));
            writes.add(write);
            RegionHistory.apply(write, expected);
        }
        return writes;
    }

    @Test
    default void RGN_01_aVisitorThatFailsEndsTheLoadAndNothingElse() {
        assumeRegions();
        List<Write> writes = List.of(new Write(1, Bytes.EMPTY), new Write(2, Bytes.utf8("two")));
        try (Storage storage = open()) {
            RegionStore store = storage.regions();
            store.write(writes);
            assertThrows(
                    ArithmeticException.class,
                    () ->
                            store.load((id, value) -> {
                                throw new ArithmeticException("thrown by the test visitor");
                            }));
            store.write(List.of(new Write(3, Bytes.utf8("three"))));
            assertEquals(List.of(1L, 2L, 3L), List.copyOf(RegionHistory.load(store).keySet()));
        }
    }

    @Test
    default void RGN_04_spaceOnDiskFollowsWhatLives() {
        assumeRegions();
        Random random = new Random(34);
        try (Storage storage = open()) {
            RegionStore store = storage.regions();
            // Three phases: overwrite regions, replace old regions with new ones, then reduce their
            // number.
            for (int i = 0; i < 3000; i++) {
                List<Write> writes = new ArrayList<>();
                long id = i < 1000 ? random.nextLong(500) : i;
                writes.add(new Write(id, Bytes.wrap(new byte[200 + random.nextInt(100)])));
                writes.add(new Write(i < 2000 ? i - 500 : i - 2 * (i - 2000) - 500, null));
                store.write(writes);
                assertInProportion(store.usage(), "after write " + i);
            }
            long before = store.usage().regions();
            assertEquals(before, RegionHistory.load(store).size());
            assertTrue(DirectorySize.of(directory()) < 3 * store.usage().liveBytes() + 200_000);
        }
    }

    private static void assertInProportion(RegionStore.Usage usage, String where) {
        assertTrue(usage.totalBytes() <= 3 * usage.liveBytes() + SPARE_BYTES, where + usage);
        assertTrue(usage.liveBytes() <= usage.totalBytes(), where + usage);
    }

    @Test
    default void RGN_05_otherStoresAndRegionsDoNotTouchEachOther() {
        assumeRegions();
        History history = History.random(35, 60);
        RegionHistory regions = new RegionHistory(35, 1);
        try (Storage storage = open()) {
            storage.regions().write(List.of(new Write(7, Bytes.utf8("seven"))));
            history.runOn(storage);
            assertEquals(history.after(history.length()), Picture.of(storage));
            storage.ordered().replace(Collections.emptyIterator(), KitData.applied(9999, 99));
            Picture before = Picture.of(storage);
            storage.regions().write(List.of(new Write(7, null), new Write(8, Bytes.utf8("eight"))));
            assertEquals(before, Picture.of(storage));
            assertEquals(List.of(8L), List.copyOf(RegionHistory.load(storage.regions()).keySet()));
        }
        assertTrue(regions.last().size() < 10);
    }

    @Test
    default void RGN_06_aBackendSaysWhetherItKeepsRegions() {
        boolean keeps = provider().capabilities().contains(Capability.REGIONS);
        try (Storage storage = open()) {
            storage.regions().write(List.of(new Write(1, Bytes.utf8("one"))));
            storage.regions().sync();
        }
        try (Storage storage = open()) {
            assertEquals(keeps ? 1 : 0, RegionHistory.load(storage.regions()).size());
            assertEquals(keeps, storage.regions() != RegionStore.NONE);
        }
    }
}
