package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.RuleNotation;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

class IsolationTest {
    private static final List<String> LABELS = List.of("zone", "rack", "host");

    private static List<Store> stores(String places) {
        return Arrays.stream(places.split(" ", -1))
                .map(place -> StoreInfo.of(place.hashCode(), place, RuleNotation.labels(place)))
                .map(Store::new)
                .toList();
    }

    @ParameterizedTest(name = "{0}: {1} beside {2} by {3}")
    @CsvSource({
        "L6, z1r3, z1r1 z2r2, zone, true",
        "L6, z3, z1r1 z2r2, zone, false",
        "L7, z1r3, z1r1 z1r2 z3r3, rack, false",
        "L7, z2r1, z1r1 z1r2 z3r3, rack, false",
        "L7, z3r3, z1r1 z1r2 z3r3, rack, true"
    })
    void aLocationIsSharedIfAllLabelsDownToTheLevelMatch(
            String id, String candidate, String others, String level, boolean shared) {
        Store store = stores(candidate).get(0);
        Rule rule = Rule.of("pd", "r", Rule.Role.VOTER, 3).withReplicas(3, LABELS, level);
        assertEquals(shared, Isolation.shared(rule, store, stores(others)));
    }

    /** Moving to another host in the same rack does not improve isolation (scheduling rule L8). */
    @Test
    void anotherHostOfTheSameRackIsNoBetter() {
        List<Store> all = stores("z1r1h1 z1r1h2 z1r2h1 z2r1h1");
        List<Store> others = all.subList(2, 4);
        double before = Isolation.towards(all.get(0), others, LABELS);
        assertEquals(before, Isolation.towards(all.get(1), others, LABELS));
        assertTrue(before < Isolation.towards(stores("z3r1h1").get(0), others, LABELS));
    }
}
