package org.pdtoolkit.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogCompactorTest {
    @ParameterizedTest
    @CsvSource({"8192, 1, 32", "8192, 1000, 500", "132, 132, 33", "40, 40, 10", "1, 1, 4"})
    void theLimitFollowsTheStoreAndTheQuota(long quotaMib, long liveMib, long limitMib) {
        assertEquals(limitMib << 20, LogCompactor.bytesMax(quotaMib << 20, liveMib << 20));
    }

    @Test
    void aCompactionLeavesAtMostTheGivenSize() {
        LogSizes sizes = new LogSizes();
        int entryBytes = LogSizes.SPAN_BYTES / 4;
        for (long index = 1; index <= 10; index++) {
            sizes.add(index, entryBytes - LogSizes.ENTRY_OVERHEAD_BYTES);
        }
        assertEquals(0, sizes.indexLeaving(10L * entryBytes));
        assertEquals(4, sizes.indexLeaving(6L * entryBytes));
        assertEquals(8, sizes.indexLeaving(6L * entryBytes - 1));
        assertEquals(10, sizes.indexLeaving(0));
        sizes.removeThrough(7);
        assertEquals(6L * entryBytes, sizes.bytes());
    }
}
