package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.RuleNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

class RegionFitTest {
    private final Cluster cluster = LabeledStores.cluster();

    private RegionFit fit(String region, String rules) {
        return RegionFit.of(cluster.stores(), RuleNotation.of(rules), Fixture.region(1, region));
    }

    private static String stores(List<Peer> peers) {
        return peers.stream()
                .map(Peer::storeId)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID | PEERS                    | RULES             | SERVED
                    F1 | 1111,1112,1113           | 2                 | 1111 1112
                    F2 | 1111,1112,1113           | 5                 | 1111 1112 1113
                    F3 | 1111,1112,1113,2111,2222,3222,3333 | 3 /zone,rack,host | 1111 2111 3222
                    F4 | 1111,1121,1211,2111,2211 | 3 /zone,rack,host | 1111 1211 2111
                    F5 | 1111L,1112,1113          | 2                 | 1112 1113
                    F6 | 1111L,1112,1113          | 3                 | 1111 1112 1113 (1111)
                    F7 | 1111,1112,1113,1114      | 3; 1 [i1]         | 1112 1113 1114 / 1111
                    F8 | 1111,2211,3111,3112      | 3 /zone; 1 [r2]   | 1111 3111 3112 / 2211
                    F9 | 1111,2211,3111,3112      | 1 [r2]; 3 /zone   | 2211 / 1111 3111 3112
                    F10 | 1111*,2111,3111,4111 | 3; 3 learner [ssd] | 1111 2111 4111 / 3111 (3111)
                    # Peers that are down or pending come last, whatever their ids are.
                    a  | 1111d,1112p,1113,1114    | 1; 1; 1           | 1113 / 1114 / 1112
                    # A TiFlash store matches only rules that name its engine.
                    b | 1111*,2115L | 2; 1 learner [tiflash] | 1111 / 2115
                    # A store that PD does not know matches no rule.
                    c  | 1111*,9999               | 2                 | 1111
                    """)
    void peersServeTheRulesInTheirOrder(String id, String peers, String rules, String served) {
        RegionFit fit = fit(peers, rules);
        String found =
                fit.rules().stream()
                        .map(f ->
                                stores(f.peers())
                                        + (f.otherRole().isEmpty()
                                                ? ""
                                                : " (" + stores(f.otherRole()) + ")"))
                        .collect(Collectors.joining(" / "));
        assertEquals(served, found.strip());
        List<Peer> all = new ArrayList<>(fit.orphans());
        fit.rules().forEach(f -> all.addAll(f.peers()));
        assertEquals(stores(Fixture.region(1, peers).peers()), stores(all));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID  | PEERS           | RULES                           | FROM | TO   | MAY
                    F11 | 1111,2111,3111  | 3 /zone                         | 1111 | 4111 | true
                    F11 | 1111,2111,3111  | 3 /zone                         | 1111 | 2113 | false
                    F12 | 1111,2111,3111  | 3 [z1+z2+z3] /zone              | 1111 | 4111 | false
                    F13 | 1111*,2111,3111 | 1 leader [z1] /zone; 2 /zone    | 1111 | 1112 | true
                    F13 | 1111*,2111,3111 | 1 leader [z1] /zone; 2 /zone    | 1111 | 2112 | false
                    F14 | 1111*,1121,1131 | 1 [h1]; 1 [h2]; 1 [h3]          | 1111 | 1121 | true
                    F15 | 1111*,1121,1131 | 1 leader [h1]; 2 [h2+h3]        | 1111 | 1121 | false
                    a   | 1111*,1121,1131 | 1 leader [h1+h2] /host; 2 /host | 1111 | 1121 | true
                    b | 1111*,2111,1115L | 2 /zone; 1 learner [tiflash] /host | 1115 | 2115 | true
                    b | 1111*,2111,1115L | 2 /zone; 1 learner [tiflash] /host | 1115 | 1112 | false
                    d   | 1111*,2111,1121 | 3 /zone,rack,host !host         | 1121 | 2112 | false
                    e   | 1111*,1121,2111 | 3 /zone !zone                   | 1121 | 1131 | true
                    # An orphan peer cannot be replaced.
                    c   | 1111*,1112      | 1                               | 1112 | 1113 | false
                    """)
    void aStoreReplacesAPeerOnlyIfItFitsTheRule(
            String id, String peers, String rules, long from, long to, boolean may) {
        RuleChange change = cluster.rules().change().deleteBundles(group -> true);
        RuleNotation.of(rules).forEach(change::set);
        cluster.rules(change.build(0));
        Region region = Fixture.region(1, peers);
        Store target = cluster.stores().get(to);
        assertEquals(
                may,
                region.peerOn(to) == null
                        ? Moves.allowPeer(cluster, fit(peers, rules), from, target)
                        : Moves.allowLeader(cluster, region, target));
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "F16, 1111 1112, 0",
        "F16, 1111 1121, 1",
        "F16, 1111 1211, 100",
        "F16, 1111 2111, 10000",
        "sum, 1111 2111 2211, 20100"
    })
    void eachHigherLabelLevelScoresAHundredTimesMore(String id, String stores, double score) {
        RegionFit fit = fit(stores.replace(' ', ','), "5 /zone,rack,host");
        assertEquals(score, fit.rules().get(0).isolation());
    }

    /**
     * A store without the location label is not isolated from any other store (scheduling rule
     * F23).
     */
    @Test
    void aStoreWithoutTheLabelIsNotIsolated() {
        Fixture.store(cluster, 7, Map.of());
        assertEquals(0, fit("1111*,7", "2 /zone").rules().get(0).isolation());
    }

    @Test
    void aRegionWithoutRulesIsNotSatisfied() {
        RegionFit fit = RegionFit.of(cluster.stores(), List.of(), Fixture.region(1, "{1111*}"));
        assertFalse(fit.satisfied());
        assertEquals("1111", stores(fit.orphans()));
    }

    @Test
    void aLeaderNeverServesAsAWitness() {
        Rule witness = Rule.of("pd", "w", Rule.Role.VOTER, 1).asWitness();
        List<Rule> rules = List.of(witness.withReplicas(1, List.of("zone"), ""));
        RegionFit fit =
                RegionFit.withWitnesses(
                        cluster.stores(),
                        rules,
                        Fixture.region(1, "{1111*,1112,1113w,1114w}"),
                        store -> store == 1113 ? 5 : 0);
        assertEquals("1114", stores(fit.rules().get(0).peers()));
        assertTrue(fit.rules().get(0).satisfied());
    }
}
