package org.pdtoolkit.schedule.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

class DrAutoSyncTest {
    private static final DrZones PLACES = new DrZones("zone", "z1", "z2", 60_000, 10_000);
    private static final long NOW = 1_000_000;

    private static List<Long> ids(String text) {
        return Arrays.stream(text.split(" "))
                .filter(id -> !id.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    private static String joined(List<Long> ids) {
        return String.join(" ", ids.stream().map(String::valueOf).toList());
    }

    /**
     * Checks each DR state transition. The KNOW column lists the stores that have acknowledged the
     * current state. The HOLDS column lists the conditions that are true, such as a live majority.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    STATE        | NEXT             | STORES | UP    | KNOW  | HOLDS
                    SYNC         | ''               | ''     | 1 2 3 | ''    | both majority
                    SYNC         | ASYNC_WAIT 1 2 3 | ''     | 1 2 3 | ''    | majority
                    # The primary zone could not continue alone.
                    SYNC         | ''               | ''     | 1     | ''    | ''
                    ASYNC_WAIT   | ''               | 1 2 3  | 1 2 3 | 1 2   | majority
                    ASYNC_WAIT   | ASYNC 1 2 3      | 1 2 3  | 1 2 3 | 1 2 3 | majority
                    ASYNC_WAIT   | ASYNC_WAIT 1 2   | 1 2 3  | 1 2   | 1 2 3 | majority
                    ASYNC_WAIT   | SYNC             | 1 2 3  | 1 2 3 | 1 2 3 | both majority
                    ASYNC        | ''               | 1 2 3  | 1 2 3 | 1 2 3 | both majority
                    ASYNC        | SYNC_RECOVER     | 1 2 3  | 1 2 3 | 1 2 3 | both majority old
                    ASYNC        | ''               | 1 2 3  | 1 2   | 1     | majority
                    ASYNC        | ASYNC 1 2        | 1 2 3  | 1 2   | 1 2   | majority
                    SYNC_RECOVER | ''               | ''     | 1 2 3 | ''    | both majority
                    SYNC_RECOVER | SYNC             | ''     | 1 2 3 | ''    | both recovered
                    SYNC_RECOVER | ASYNC 1 2 3      | ''     | 1 2 3 | ''    | majority recovered
                    SYNC_RECOVER | ''               | ''     | 1     | ''    | ''
                    """)
    void followsTheStateTransitionTable(
            DrState state, String next, String stores, String up, String know, String holds) {
        List<String> facts = List.of(holds.split(" "));
        long since = NOW - PLACES.waitRecoverMillis() - (facts.contains("old") ? 1 : 0);
        DrStatus status = new DrStatus(state, 7, since, ids(stores));
        DrAvailability outlook =
                new DrAvailability(facts.contains("both"), facts.contains("majority"), ids(up));
        String move =
                DrAutoSync.next(
                                status,
                                outlook,
                                PLACES,
                                ids(know)::contains,
                                () -> facts.contains("recovered"),
                                NOW)
                        .map(m -> (m.to() + " " + joined(m.availableStores())).strip())
                        .orElse("");
        assertEquals(next, move);
    }

    /** Uses three voters in z1 and two in z2, each on its own store, with some stores down. */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    DOWN  | BOTH  | MAJORITY | PRIMARY UP
                    ''    | true  | true     | 1 2 3
                    4     | true  | true     | 1 2 3
                    4 5   | false | true     | 1 2 3
                    1     | true  | true     | 2 3
                    1 4 5 | false | false    | 2 3
                    1 2 3 | false | false    | ''
                    """)
    void derivesZoneAvailabilityFromStoresAndRules(
            String down, boolean both, boolean majority, String up) {
        Cluster cluster = Fixture.cluster();
        for (long id = 1; id <= 5; id++) {
            Fixture.store(cluster, id, Map.of("zone", id <= 3 ? "z1" : "z2"));
        }
        cluster.now(cluster.now() + 60_000);
        for (Store store : cluster.stores().all()) {
            if (!ids(down).contains(store.id())) {
                store.heartbeat(StoreStats.NONE, cluster.now());
            }
        }
        List<Rule> rules =
                List.of(
                        Rule.of("pd", "a", Rule.Role.VOTER, 3)
                                .withConstraints(LabelConstraint.in("zone", "z1")),
                        Rule.of("pd", "b", Rule.Role.VOTER, 2)
                                .withConstraints(LabelConstraint.in("zone", "z2")),
                        Rule.of("pd", "c", Rule.Role.LEARNER, 9));
        assertEquals(
                new DrAvailability(both, majority, ids(up)),
                DrAvailability.of(cluster.stores().all(), rules, PLACES, cluster.now()));
    }

    @Test
    void countsTheSyncedPrefixAndEstimatesTheRest() {
        Cluster cluster = Fixture.cluster();
        cluster.regions().put(Fixture.region(1, "", "b", "{1*}"));
        cluster.regions().put(Fixture.region(2, "b", "c", "{1*}"));
        cluster.regions().put(Fixture.region(3, "c", "d", "{1*}"));
        cluster.regions().put(Fixture.region(4, "d", "", "{1*}"));
        DrRecovery recovery = new DrRecovery(7);
        assertFalse(recovery.updateProgress(cluster.regions()));
        assertEquals(0, recovery.progress());
        recovery.reported(1, 7, true);
        recovery.reported(2, 6, true);
        recovery.reported(3, 7, true);
        assertFalse(recovery.updateProgress(cluster.regions()));
        assertEquals(1, recovery.synced());
        assertEquals(4, recovery.total());
        assertEquals(0.5, recovery.progress(), 1e-9);
        recovery.reported(2, 7, true);
        recovery.reported(4, 7, false);
        assertFalse(recovery.updateProgress(cluster.regions()));
        assertEquals(3, recovery.synced());
        recovery.reported(4, 7, true);
        assertTrue(recovery.updateProgress(cluster.regions()));
        assertEquals(1, recovery.progress());
    }

    @Test
    void unknownRangesDoNotCountAsRecovered() {
        Cluster cluster = Fixture.cluster();
        DrRecovery recovery = new DrRecovery(7);
        assertFalse(recovery.updateProgress(cluster.regions()));
        cluster.regions().put(Fixture.region(2, "b", "", "{1*}"));
        recovery.reported(2, 7, true);
        assertFalse(recovery.updateProgress(cluster.regions()));
    }
}
