package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.RuleNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

class FitSearchTest {
    private static final String[] RULES = {
        "3",
        "1 leader",
        "2 follower /zone",
        "2 /zone,rack,host",
        "1 [z1+z2]",
        "3 [r1+r2] /zone,rack",
        "1 learner",
        "2 learner [ssd] /host",
        "2 learner [tiflash] /zone"
    };

    private final Cluster cluster = LabeledStores.cluster();
    private final List<Store> stores = List.copyOf(cluster.stores().all());

    private Region anyRegion(SplittableRandom random, int peers) {
        List<String> texts = new ArrayList<>();
        List<Store> left = new ArrayList<>(stores);
        for (int i = 0; i < peers; i++) {
            // Use few zones and racks, so that stores share locations.
            Store store = left.remove(random.nextInt(Math.min(left.size(), 260)));
            String marks = List.of("", "", "", "L", "d", "p").get(random.nextInt(6));
            texts.add(store.id() + (i == 0 ? "*" : marks));
        }
        return Fixture.region(1, String.join(",", texts));
    }

    @Test
    void theResultMatchesBruteForce() {
        SplittableRandom random = new SplittableRandom(20);
        for (int round = 0; round < 3_000; round++) {
            Region region = anyRegion(random, 1 + random.nextInt(9));
            String texts =
                    IntStream.range(0, 1 + random.nextInt(3))
                            .mapToObj(i -> RULES[random.nextInt(RULES.length)])
                            .collect(Collectors.joining("; "));
            List<Rule> rules = RuleNotation.of(texts);
            RegionFit fit = new FitSearch(cluster.stores(), rules, region, null).best();
            assertEquals(
                    new EverySubset(region, rules).best(),
                    fit.rules().stream().map(RegionFit.RuleFit::peers).toList(),
                    () -> region.peers() + " for " + texts);
        }
    }

    @Test
    void handlesDozensOfSurplusPeers() {
        SplittableRandom random = new SplittableRandom(21);
        List<Rule> rules = RuleNotation.of("5 /zone,rack,host; 2 learner /zone; 7 /host");

        for (int round = 0; round < 200; round++) {
            Region region = anyRegion(random, 10 + random.nextInt(60));
            RegionFit fit = new FitSearch(cluster.stores(), rules, region, null).best();
            int zones =
                    (int)
                            fit.rules().get(0).stores().stream()
                                    .map(s -> s.info().label("zone"))
                                    .distinct()
                                    .count();
            assertEquals(zones(region), zones, () -> "peers " + region.peers());
        }
    }

    /** Returns the number of distinct zones among the region's voters, excluding TiFlash stores. */
    private int zones(Region region) {
        return (int)
                region.peers().stream()
                        .filter(peer -> !peer.isLearner())
                        .map(peer -> cluster.stores().get(peer.storeId()).info())
                        .filter(info -> !info.tiflash())
                        .map(info -> info.label("zone"))
                        .distinct()
                        .count();
    }

    /**
     * The brute-force reference implementation: tries every subset for every rule, and compares
     * rule by rule.
     */
    private final class EverySubset {
        private final Region region;
        private final List<Rule> rules;
        private final List<Peer> peers;
        private List<List<Peer>> best;
        private List<double[]> bestScores;

        EverySubset(Region region, List<Rule> rules) {
            this.region = region;
            this.rules = rules;
            peers = new ArrayList<>();
            IntStream.of(0, 1, 2)
                    .forEach(illness ->
                            region.peers().stream()
                                    .filter(peer -> illness(peer) == illness)
                                    .sorted((a, b) -> Long.compare(a.id(), b.id()))
                                    .forEach(peers::add));
        }

        private int illness(Peer peer) {
            return region.down(peer.id()) != null ? 2 : region.isPending(peer.id()) ? 1 : 0;
        }

        List<List<Peer>> best() {
            extend(List.of(), List.of());
            return best;
        }

        private void extend(List<List<Peer>> chosen, List<double[]> scores) {
            if (chosen.size() == rules.size()) {
                if (best == null || compare(scores, bestScores) > 0) {
                    best = chosen;
                    bestScores = scores;
                }
                return;
            }
            Rule rule = rules.get(chosen.size());
            List<Peer> free =
                    peers.stream()
                            .filter(peer -> chosen.stream().noneMatch(c -> c.contains(peer)))
                            .filter(peer -> rule.allows(cluster.stores().get(peer.storeId())))
                            .toList();
            int count = Math.min(free.size(), rule.count());
            for (int subset = 0; subset < 1 << free.size(); subset++) {
                if (Integer.bitCount(subset) == count) {
                    int bits = subset;
                    List<Peer> picked =
                            IntStream.range(0, free.size())
                                    .filter(i -> (bits >> i & 1) != 0)
                                    .mapToObj(free::get)
                                    .toList();
                    extend(with(chosen, picked), with(scores, score(rule, picked)));
                }
            }
        }

        private <T> List<T> with(List<T> list, T item) {
            List<T> longer = new ArrayList<>(list);
            longer.add(item);
            return longer;
        }

        private double[] score(Rule rule, List<Peer> picked) {
            long rightRole =
                    picked.stream()
                            .filter(peer -> {
                                boolean leads = peer.equals(region.leader());
                                return switch (rule.role()) {
                                    case VOTER -> !peer.isLearner();
                                    case LEADER -> leads;
                                    case FOLLOWER -> !leads && !peer.isLearner();
                                    case LEARNER -> peer.isLearner();
                                };
                            })
                            .count();
            List<Store> places =
                    picked.stream().map(peer -> cluster.stores().get(peer.storeId())).toList();
            double isolation = Isolation.among(places, rule.locationLabels());
            return new double[] {picked.size(), rightRole - picked.size(), isolation};
        }

        private int compare(List<double[]> one, List<double[]> other) {
            for (int i = 0; i < one.size(); i++) {
                int order = Arrays.compare(one.get(i), other.get(i));
                if (order != 0) {
                    return order;
                }
            }
            return 0;
        }
    }
}
