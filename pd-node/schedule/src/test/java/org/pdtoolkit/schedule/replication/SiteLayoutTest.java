package org.pdtoolkit.schedule.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.StoreInfo;

class SiteLayoutTest {
    @ParameterizedTest
    @CsvSource({
        "east east west, west, ''",
        "east east west, West, no store has the label site=West",
        "east east west, east, two different values",
        "east east west -, west, missing on store 4",
        "east east east west, west, keeps a voter in site=west",
        "east west west, west, majority of the voters in site=east"
    })
    void findsSetUpsThatCannotWork(String sites, String dr, String expected) {
        List<StoreInfo> stores = new ArrayList<>();
        for (String site : sites.split(" ", -1)) {
            stores.add(
                    StoreInfo.of(
                            stores.size() + 1L,
                            "",
                            site.equals("-") ? Map.of() : Map.of("site", site)));
        }
        SiteReplication mode =
                new SiteReplication(
                        true,
                        new DrZones("site", "east", dr, 0, 0),
                        SiteReplication.NO_STATUS,
                        Set.of());

        List<String> problems =
                SiteLayout.problems(
                        mode, stores, List.of(Rule.of("pd", "default", Rule.Role.VOTER, 3)));

        assertEquals(expected.isEmpty() ? 0 : 1, problems.size(), problems::toString);
        assertTrue(problems.toString().contains(expected), problems::toString);
    }
}
