package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/** Checks that the work per region is bounded for any set of rules. */
class FitBoundsTest {
    private final Cluster cluster = LabeledStores.cluster();

    private Region region(int peers) {
        String stores =
                cluster.stores().all().stream()
                        .filter(store -> !store.info().tiflash())
                        .limit(peers)
                        .map(store -> Long.toString(store.id()))
                        .collect(Collectors.joining(","));
        return Fixture.region(1, stores.replaceFirst(",", "*,"));
    }

    @ParameterizedTest
    @CsvSource({
        // Columns: rules, count per rule, location labels, peers.
        "1024, 1, 0, 3",
        "1024, 1, 128, 62",
        "1024, 2, 128, 44",
        "30, 30, 128, 500",
        "3, 2147483647, 3, 500",
        "1, 5, 400, 12"
    })
    void aFitIsBounded(int ruleCount, int count, int labelCount, int peers) {
        List<String> labels = new ArrayList<>(List.of("rack", "host", "id"));
        labels.addAll(Collections.nCopies(labelCount, "zone"));
        Rule rule =
                Rule.of("g", "r", Rule.Role.VOTER, 1)
                        .withReplicas(count, labels.subList(0, labelCount), "");
        FitSearch search =
                new FitSearch(
                        cluster.stores(),
                        Collections.nCopies(ruleCount, rule),
                        region(peers),
                        null);
        RegionFit fit = search.best();
        assertTrue(search.steps() < 2_000_000, "steps: " + search.steps());
        int served = fit.rules().stream().mapToInt(one -> one.peers().size()).sum();
        assertEquals(peers, served + fit.orphans().size());
        assertEquals(peers > (long) ruleCount * count, fit.surplus() > 0);
        assertTrue(Double.isFinite(fit.rules().get(0).isolation()));
    }

    @Test
    void theFirstOfManyOverlappingRangesIsFoundWithoutVisitingThem() {
        int count = 10_000;
        for (int slope : new int[] {-1, 0, 1}) {
            int[] visits = {0};
            List<Integer> items = IntStream.range(0, count).boxed().toList();
            SpanIndex<Integer> index =
                    new SpanIndex<Integer>(
                                    i -> {
                                        visits[0]++;
                                        return new KeySpan(
                                                Bytes.ofLong(i),
                                                Bytes.ofLong(3L * count + slope * i));
                                    },
                                    Collections.reverseOrder())
                            .with(List.of(), items);
            for (int key = 0; key < 4 * count; key += 997) {
                visits[0] = 0;
                Integer first = index.firstAt(Bytes.ofLong(key));
                assertTrue(visits[0] < 200, "visits: " + visits[0]);
                assertEquals(index.at(Bytes.ofLong(key)).stream().findFirst().orElse(null), first);
            }
        }
    }
}
