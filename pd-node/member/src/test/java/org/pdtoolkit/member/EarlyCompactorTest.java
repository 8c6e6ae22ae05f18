package org.pdtoolkit.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlyCompactorTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Writes one revision a second, after a million that take no space. */
    @ParameterizedTest
    @CsvSource({"0, 0.001, 150", "0, 0.1, 1", "0.6, 0.001, 50", "0.9, 0.0001, 100"})
    void historyNeverFillsTheQuota(double live, double perSecond, long keptSecondsMin) {
        long first = 1_000_000;
        long compacted = 0;
        EarlyCompactor compactor = new EarlyCompactor(0, 0);
        for (long second = 0; second < 10_000; second++) {
            long revision = first + second;
            double usage = live + perSecond * (revision - Math.max(first, compacted));
            assertTrue(usage < 1, "full at " + second);
            compacted =
                    compactor
                            .due(second * SECOND, revision, compacted, usage, true)
                            .orElse(compacted);
            assertTrue(revision - compacted >= keptSecondsMin, "too little kept at " + second);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.49, true, 0", "0.8, true, 1", "1.1, true, 18", "1.1, false, 1"})
    void steadyUsageIsCompactedRepeatedlyOnlyIfFullOfHistory(
            double usage, boolean compactable, int expected) {
        EarlyCompactor compactor = new EarlyCompactor(0, 0);
        long compacted = 0;
        int compactions = 0;
        for (long second = 0; second < 95; second++) {
            OptionalLong due =
                    compactor.due(second * SECOND, 100 + second, compacted, usage, compactable);
            compacted = due.orElse(compacted);
            compactions += due.isPresent() ? 1 : 0;
        }
        assertEquals(expected, compactions);
    }
}
