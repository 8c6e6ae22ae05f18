package org.pdtoolkit.member.start;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreBoundsTest {
    private static final long MIB = 1 << 20;

    /**
     * The startup warning about a small heap recommends a heap size. That size must be large enough
     * to make the warning go away.
     */
    @ParameterizedTest
    @CsvSource({"100, true", "100, false", "8192, true", "8192, false"})
    void theHeapThatIsAdvisedHoldsTheStore(long storeMib, boolean besideRegions) {
        long advised =
                StoreBounds.of(1, false, 64 * MIB, besideRegions).wholeHeapBytes(storeMib * MIB);

        assertTrue(
                StoreBounds.of(1, false, advised, besideRegions).heapBytes() >= storeMib * MIB,
                "advised: " + advised);
    }
}
