package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;

class RegionRunTest {
    private static Region region(long id, String start, String end, long seconds) {
        return Region.builder(id)
                .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                .flow(new RegionFlow(10, 1, 600, 0, 60, 0, 0, 0, seconds))
                .build();
    }

    @Test
    void joinsOnlyAdjacentRegionsWithinOnePrefix() {
        List<Region> regions =
                List.of(
                        region(1, "", "a1", 0),
                        region(2, "a1", "a2", 0),
                        region(3, "a2", "a3", 10),
                        region(4, "a3", "b1", 0),
                        region(5, "b1", "b2", 0),
                        region(6, "b3", "b4", 0),
                        region(7, "b4", "", 0));
        List<String> runs = new ArrayList<>();
        RegionRun.all(regions.iterator(), region -> region.id() != 2, 1)
                .forEachRemaining(run ->
                        runs.add(
                                run.span().start().toUtf8()
                                        + "-"
                                        + run.span().end().toUtf8()
                                        + " "
                                        + List.of(
                                                run.regions(),
                                                run.unreported(),
                                                run.sizeMib(),
                                                run.write(),
                                                run.read())));
        String single = " [1, 0, 10, 10, 1]";
        assertEquals(
                List.of(
                        "-a1" + single,
                        "a1-a3 [2, 1, 20, 70, 7]",
                        "a3-b1" + single,
                        "b1-b2" + single,
                        "b3-b4" + single,
                        "b4-" + single),
                runs);
    }
}
