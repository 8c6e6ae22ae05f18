package org.pdtoolkit.ctl.command.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

class RegionSorterTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 7, 400, Long.MAX_VALUE})
    void runsInTheTemporaryFileMergeToOneOrder(long limit) throws IOException {
        Random random = new Random(limit);
        List<Region> regions =
                LongStream.rangeClosed(1, 1_000)
                        .mapToObj(id ->
                                Region.builder(id)
                                        .flow(RegionFlow.ofSize(random.nextInt(50), 0))
                                        .build())
                        .toList();
        List<String> sorted = new ArrayList<>();

        try (RegionSorter sorter = new RegionSorter(RegionOrder.SIZE, limit, 10_000)) {
            regions.stream()
                    .filter(sorter::offer)
                    .forEach(region ->
                            sorter.add(new RegionLists.Listed(region, "r" + region.id())));
            sorter.finish().forEachRemaining(sorted::add);
        }

        assertEquals(
                regions.stream()
                        .sorted(Comparator.comparing(region -> -region.flow().sizeMib()))
                        .limit(limit)
                        .map(region -> "r" + region.id())
                        .toList(),
                sorted);
    }
}
