package org.pdtoolkit.schedule.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

class StoreScoresTest {
    private final Cluster cluster = Fixture.cluster();
    private long lastId;

    /** Adds a store that leads one region of the given size. */
    private Store store(double capacity, double available, double used, long sizeMib) {
        lastId++;
        Store store = new Store(StoreInfo.of(lastId, "store" + lastId, Map.of()));
        store.heartbeat(
                StoreStats.ofSpace((long) capacity, (long) available, (long) used), cluster.now());
        cluster.stores().put(store);
        String start = lastId == 1 ? "" : "" + lastId;
        cluster.regions()
                .put(
                        Fixture.region(lastId, start, "" + (lastId + 1), "{" + lastId + "*}")
                                .toBuilder()
                                .flow(RegionFlow.ofSize(sizeMib, 0))
                                .build());
        return store;
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | VERSION | CAPACITY | AVAILABLE | USED | SIZE   | DELTA | SCORE
                    K1 | v2      | 1000      | 500      | 500  | 512000 | 0     | 737137.258
                    K2 | v2      | 1000      | 250      | 750  | 768000 | 0     | 1384534.853
                    K2 | v2      | 1000      | 100      | 900  | 921600 | 0     | 5002551343.94
                    K3 | v2      | 1000      | 500      | 500  | 512000 | 96    | 737303.690
                    K3 | v2      | 1000      | 500      | 500  | 512000 | -96   | 736970.847
                    K4 | v1      | 1         | 0.5      | 0.5  | 600    | 0     | 600
                    K4 | v1      | 1         | 0.1953125| 0.8  | 900    | 0     | 1073741624
                    # the negative delta exceeds the size
                    -  | v2      | 1000      | 1000     | 0    | 5      | -6    | 5
                    """)
    void aRegionScoreGrowsWithSizeAndShrinkingSpace(
            String id,
            String version,
            double capacityGib,
            double availableGib,
            double usedGib,
            long sizeMib,
            long deltaMib,
            double expected) {
        cluster.settings(cluster.settings().with(Setting.REGION_SCORE_FORMULA_VERSION, version));
        double gib = 1L << 30;
        Store store = store(capacityGib * gib, availableGib * gib, usedGib * gib, sizeMib);
        assertEquals(expected, StoreScores.region(cluster, store, deltaMib), 0.01, id);
        store.weights(1, 2);
        assertEquals(expected / 2, StoreScores.region(cluster, store, deltaMib), 0.01, id);
    }

    /** The columns are free GiB, total GiB, and the MiB of region data per used MiB of disk. */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | FREE_A | ALL_A | FACTOR_A | FREE_B | ALL_B | FACTOR_B | DELTA
                    K5 | 10     | 1000  | 1.4      | 10     | 100   | 1.4      | 0
                    K6 | 60     | 100   | 1        | 80     | 100   | 2        | 0
                    # the same free ratio on a smaller disk
                    -  | 20     | 100   | 1.4      | 200    | 1000  | 1.4      | 0
                    -  | 10     | 100   | 1.5      | 10     | 100   | 1.4      | 0
                    -  | 2      | 100   | 3        | 100    | 10000 | 3        | 0
                    # an old store and a new one whose disk holds hardly any regions yet
                    -  | 2000   | 3000  | 3        | 2900   | 3000  | 0.03     | 80000
                    """)
    void theFullerOfTwoStoresScoresHigher(
            String id,
            double freeA,
            double allA,
            double factorA,
            double freeB,
            double allB,
            double factorB,
            long delta) {
        double gib = 1L << 30;
        double usedA = allA - freeA;
        double usedB = allB - freeB;
        Store a = store(allA * gib, freeA * gib, usedA * gib, (long) (usedA * factorA * 1024));
        Store b = store(allB * gib, freeB * gib, usedB * gib, (long) (usedB * factorB * 1024));
        assertTrue(
                StoreScores.region(cluster, a, -delta) > StoreScores.region(cluster, b, delta), id);
    }

    /** Reports that a disk of 1,000 GiB has so much free space. */
    private void report(Store store, double freeGib) {
        long free = (long) (freeGib * (1L << 30));
        long capacity = 1_000L << 30;
        store.heartbeat(StoreStats.ofSpace(capacity, free, capacity - free), cluster.now());
    }

    private boolean justifiesMove(Store source, Store target) {
        return StoreScores.region(cluster, source, -96) > StoreScores.region(cluster, target, 96);
    }

    @ParameterizedTest
    @CsvSource({"v2, 210", "v2, 170", "v1, 210", "v1, 170"})
    void noiseInTheFreeSpaceJustifiesNoMoveButAFullerDiskDoes(String version, double freeGib) {
        cluster.settings(cluster.settings().with(Setting.REGION_SCORE_FORMULA_VERSION, version));
        double gib = 1L << 30;
        Store one = store(1_000 * gib, freeGib * gib, (1_000 - freeGib) * gib, 800_000);
        Store other = store(1_000 * gib, freeGib * gib, (1_000 - freeGib) * gib, 800_000);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            report(one, freeGib + random.nextDouble(-16, 16));
            report(other, freeGib + random.nextDouble(-16, 16));
            assertFalse(justifiesMove(one, other) || justifiesMove(other, one), "heartbeat " + i);
        }
        // A drop that is as small as the noise counts after ten minutes.
        for (int i = 0; i < 60; i++) {
            report(one, freeGib - 10);
            report(other, freeGib);
        }
        assertTrue(justifiesMove(one, other));
        // A large drop does not wait that long.
        for (int i = 0; i < 12; i++) {
            report(other, freeGib - 100);
        }
        assertTrue(justifiesMove(other, one));
    }

    @Test
    void theV1FormulaIsContinuous() {
        cluster.settings(cluster.settings().with(Setting.REGION_SCORE_FORMULA_VERSION, "v1"));
        double mib = 1L << 20;
        double last = 0;
        for (int free = 1_000; free >= 0; free -= 5) {
            Store store = store(1_000 * mib, free * mib, (1_000 - free) * mib, 1_000 - free);
            double score = StoreScores.region(cluster, store, 0);
            assertTrue(score >= last, "with " + free + " MiB free");
            assertTrue(score - last < (1L << 30) / 10.0, "a jump with " + free + " MiB free");
            last = score;
        }
        assertFalse(Double.isNaN(StoreScores.region(cluster, store(0, 0, 0, 1), 0)));
    }

    @Test
    void leadersAreCountedOrWeighedAsThePolicySays() {
        Store store = store(100, 100, 0, 600);
        assertEquals(3, StoreScores.leader(cluster, store, 2));
        store.weights(0.5, 1);
        assertEquals(6, StoreScores.leader(cluster, store, 2));
        cluster.settings(cluster.settings().with(Setting.LEADER_SCHEDULE_POLICY, "size"));
        assertEquals(1_204, StoreScores.leader(cluster, store, 2));
    }
}
