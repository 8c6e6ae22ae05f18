package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;

class RuleFitCacheTest {
    private final Scenario scenario = new Scenario("1 2 3 4");
    private Region region = Fixture.region(1, "", "m", "1*,2,3");

    /**
     * Checks the region {@code checks} times and returns how often it was matched against the
     * placement rules instead of being found in the cache.
     */
    private int fits(int checks) {
        if (scenario.cluster.regions().get(region.id()) != region) {
            scenario.cluster.regions().put(region);
        }
        int before = scenario.check().fitCount();
        scenario.check().fitCache().refresh();
        for (int i = 0; i < checks; i++) {
            scenario.check().check(region, DiagnosisListener.SILENT);
        }
        return scenario.check().fitCount() - before;
    }

    @Test
    void cachedRegionIsNotFittedAgain() {
        assertEquals(1, fits(5));
        assertEquals(0, fits(5));
        scenario.check().fitCache().disable();
        assertEquals(5, fits(5));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "conf_ver",
                "version",
                "leader",
                "rule",
                "setting",
                "new store",
                "labels",
                "state"
            })
    void relevantChangeInvalidatesTheCache(String what) {
        assertEquals(1, fits(5));
        switch (what) {
            case "conf_ver" -> region = region.toBuilder().epoch(new Epoch(1, 2)).build();
            case "version" -> region = region.toBuilder().epoch(new Epoch(2, 1)).build();
            case "leader" -> region = region.toBuilder().leader(region.peerOn(2)).build();
            case "rule" -> scenario.rules("3 /host");
            case "setting" -> scenario.with(Setting.MAX_STORE_DOWN_TIME, 1L);
            case "new store" -> scenario.store("5");
            case "labels" -> scenario.store("4z1");
            default -> scenario.store("3/removing").store("4/removing");
        }
        assertEquals(1, fits(5), what);
    }

    @Test
    void irrelevantChangeKeepsTheCache() {
        assertEquals(1, fits(5));
        Rule elsewhere = Rule.of("pd", "x", Rule.Role.LEARNER, 1);
        scenario.rule(elsewhere.withSpan(new KeySpan(Bytes.utf8("m"), Bytes.EMPTY)));
        Fixture.store(scenario.cluster, 4, Map.of());
        region = region.toBuilder().term(7).build();
        assertEquals(0, fits(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1*,2,3,4p", "1*,2d,3", "1*,2,3p"})
    void aRegionInTroubleIsFittedAgain(String peers) {
        assertEquals(1, fits(3));
        region = Fixture.region(1, "", "m", peers);
        assertNotEquals(0, fits(3));
    }

    /**
     * A store's recovery invalidates the cache, because that store may now be a better location for
     * the region.
     */
    @Test
    void recoveredStoreInvalidatesTheCache() {
        scenario.store("4/down");
        assertEquals(1, fits(5));
        scenario.store("4");
        assertEquals(1, fits(5));
    }

    @Test
    void aRegionIsFittedWhenItsStoreLeavesOrReturns() {
        assertEquals(1, fits(5));
        scenario.store("2/away");
        assertEquals(1, fits(3));
        scenario.store("2");
        assertEquals(1, fits(3));
    }

    @Test
    void aResultSurvivesAHeartbeatThatReplacesTheRegion() {
        assertEquals(1, fits(5));
        region = region.toBuilder().term(region.term() + 1).build();
        assertEquals(0, fits(5));
    }

    /** The generations of each term's cache begin with the same number. */
    @Test
    void aResultOfAnEarlierTermIsNotUsed() {
        RuleFitCache cache = scenario.check().fitCache();
        cache.add(region, 31);
        assertTrue(cache.isCached(region, 31));
        assertFalse(cache.isCached(region, 33));

        scenario.cluster.regions().startLeadership();
        assertFalse(cache.isCached(region, 31));
    }

    /** A forecast explains the leader's own regions under other settings. */
    @Test
    void anExplanationStoresNoResult() {
        scenario.check().fitCache().refresh();
        scenario.check().explain(region, DiagnosisListener.SILENT);
        assertEquals(1, fits(5));
    }
}
