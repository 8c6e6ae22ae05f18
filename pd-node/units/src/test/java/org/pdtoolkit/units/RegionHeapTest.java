package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RegionHeapTest {
    @Test
    void theAdviceIsThatOfTheSizingGuide() {
        assertEquals("512MiB", RegionHeap.advised(100_000));
        assertEquals("1792MiB", RegionHeap.advised(1_000_000));
    }

    @Test
    void anAdvisedHeapCausesNoWarning() {
        for (long regions = 1; regions < 30_000_000; regions = regions * 3 / 2 + 1) {
            long heap = Long.parseLong(RegionHeap.advised(regions).replace("MiB", "")) << 20;
            assertTrue(
                    regions < RegionHeap.capacity(heap) * RegionHeap.WARNING_SHARE,
                    regions + " regions");
        }
    }

    @Test
    void aMillionRegionsFitIntoOneAndAHalfGibAndTwoMillionDoNot() {
        assertTrue(RegionHeap.capacity(1_400L << 20) > 1_000_000);
        assertTrue(RegionHeap.capacity(1_536L << 20) < 2_000_000);
    }

    /** Members with 40 MiB have run out of memory at about 40,000 regions. */
    @Test
    void aTinyHeapHoldsFewRegions() {
        long capacity = RegionHeap.capacity(40L << 20);
        assertTrue(capacity > 0 && capacity < 40_000, capacity + " regions");
    }
}
