package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RegionHeapTest {
    private static RegionHeap shortKeys(long regions) {
        return new RegionHeap(regions, 64 * regions);
    }

    @Test
    void theRegionsThatAHeapHoldsLeaveAThirdOfItFreeWithAnyKeys() {
        for (long keyBytes = 1; keyBytes <= 1 << 16; keyBytes *= 2) {
            for (long heap = 64L << 20; heap <= 64L << 30; heap *= 2) {
                long capacity = new RegionHeap(1, keyBytes).capacity(heap);
                assertTrue(capacity * (380 + keyBytes) < heap * 2 / 3, keyBytes + " bytes");
            }
        }
    }

    @Test
    void onlyLongKeysAreNamed() {
        assertEquals("10 regions", shortKeys(10).describe());
        assertEquals("10 regions with 900 bytes of keys each", new RegionHeap(10, 9000).describe());
        assertEquals("0 regions", new RegionHeap(0, 0).describe());
    }

    @Test
    void theAdviceIsThatOfTheSizingGuide() {
        assertEquals("512MiB", shortKeys(100_000).advised());
        assertEquals("1792MiB", shortKeys(1_000_000).advised());
        assertEquals("1024MiB", new RegionHeap(100_000, 100_000 * 2_048L).advised());
    }

    @Test
    void anAdvisedHeapCausesNoWarning() {
        for (long regions = 1; regions < 30_000_000; regions = regions * 3 / 2 + 1) {
            for (long keyBytes : new long[] {0, 64, 500, 4_096}) {
                RegionHeap needed = new RegionHeap(regions, regions * keyBytes);
                long heap = Long.parseLong(needed.advised().replace("MiB", "")) << 20;
                assertTrue(
                        regions < needed.capacity(heap) * RegionHeap.WARNING_SHARE,
                        needed.describe());
            }
        }
    }

    @Test
    void aMillionRegionsFitIntoOneAndAHalfGibAndTwoMillionDoNot() {
        assertTrue(shortKeys(1).capacity(1_400L << 20) > 1_000_000);
        assertTrue(shortKeys(1).capacity(1_536L << 20) < 2_000_000);
    }

    /** Members with 40 MiB have run out of memory at about 40,000 regions. */
    @Test
    void aTinyHeapHoldsFewRegions() {
        long capacity = shortKeys(1).capacity(40L << 20);
        assertTrue(capacity > 0 && capacity < 40_000, capacity + " regions");
    }
}
