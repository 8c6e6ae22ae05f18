package org.pdtoolkit.cluster.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionIndex;

class WarmUpTest {
    @Test
    void onlyFollowersOfALargeClusterWarmUp() {
        assertTrue(WarmUp.isUseful(false, 10_000));
        assertFalse(WarmUp.isUseful(false, 9_999));
        assertFalse(WarmUp.isUseful(true, 1_000_000));
    }

    @Test
    void itTakesItsReportsInAndEnds() {
        WarmUp warmUp = new WarmUp(() -> false, new RegionIndex()::snapshot, 0);
        warmUp.run();
        assertEquals(5_000, warmUp.regions().size());
        assertEquals(5_000, warmUp.regions().reported());
        assertEquals(2, warmUp.regions().holes().size(), "before the first and after the last");
        long changed =
                warmUp.regions().scan(KeySpan.ALL, 0).stream()
                        .filter(region -> region.epoch().version() > 1)
                        .count();
        assertTrue(changed > 100, "also metadata changes: " + changed);
    }

    @Test
    void itEndsWithTheNode() {
        WarmUp warmUp = new WarmUp(() -> true, new RegionIndex()::snapshot, 10_000);
        warmUp.run();
        assertEquals(0, warmUp.regions().size());
    }
}
