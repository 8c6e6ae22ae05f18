package org.pdtoolkit.tools.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tools.simulator.BalanceCases.Measure;
import org.pdtoolkit.tools.simulator.BalanceTrial.Shape;

/**
 * Runs {@link BalanceCases} in virtual time. The columns are the case, the number of stores,
 * whether there are unequal regions and TiFlash stores, and the seed.
 */
@Tag("long")
class BalanceQualityTest {
    private static Map<String, Measure> run(
            String name, int stores, boolean unequal, boolean tiflash, long seed) {
        try (TrialServer pd = new VirtualServer(seed)) {
            return BalanceCases.run(name, pd, new Shape(stores, unequal, tiflash), seed);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hot-read,  6,  false, false, 1",
        "hot-read,  9,  true,  true,  2",
        "hot-write, 6,  false, false, 3",
        "hot-write, 8,  true,  true,  4"
    })
    void noisyHotLoadEndsWithinTheToleranceAndThenNothingMoves(
            String name, int stores, boolean unequal, boolean tiflash, long seed) {
        Map<String, Measure> result = run(name, stores, unequal, tiflash, seed);

        // The minimum is above 1 if the hottest region alone exceeds the average load of a store.
        Measure skew = result.get(BalanceCases.SKEW);
        assertTrue(skew.value() <= Math.max(1.05, 1.01 * skew.minimum()), result::toString);
        assertEquals(0, result.get(BalanceCases.LATE_CHANGES).value(), result::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "noise-79, 6,  false, false, 1",
        "noise-79, 10, true,  true,  2",
        "noise-83, 7,  true,  false, 3"
    })
    void noisySizesMoveNothing(
            String name, int stores, boolean unequal, boolean tiflash, long seed) {
        assertEquals(0, run(name, stores, unequal, tiflash, seed).get(BalanceCases.MOVED).value());
    }

    @ParameterizedTest
    @CsvSource({"disks, 6, false, false, 1", "disks, 10, true, true, 2"})
    void fullDisksAreRelievedWithLittleMoreThanTheMinimum(
            String name, int stores, boolean unequal, boolean tiflash, long seed) {
        Map<String, Measure> result = run(name, stores, unequal, tiflash, seed);

        Measure moved = result.get(BalanceCases.MOVED);
        assertTrue(result.get(BalanceCases.FULLEST).value() <= 80, result::toString);
        assertTrue(moved.value() <= 1.25 * moved.minimum(), result::toString);
    }

    @ParameterizedTest
    @CsvSource("scale-out-full, 6, true, true, 1")
    void newStoresTakeTheirShareFromNearlyFullOnes(
            String name, int stores, boolean unequal, boolean tiflash, long seed) {
        Map<String, Measure> result = run(name, stores, unequal, tiflash, seed);

        Measure moved = result.get(BalanceCases.MOVED);
        assertTrue(moved.value() <= 1.02 * moved.minimum(), result::toString);
        assertTrue(
                result.get(BalanceCases.LEFT).value() <= 0.03 * moved.minimum(), result::toString);
    }
}
