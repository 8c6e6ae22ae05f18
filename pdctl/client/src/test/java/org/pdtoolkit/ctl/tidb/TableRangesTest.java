package org.pdtoolkit.ctl.tidb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/** Compares the range arithmetic with a check of every pair, on random tables and regions. */
class TableRangesTest {
    @Test
    void selectionAndUsageAgreeWithEveryPair() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            List<Long> ids = new ArrayList<>(LongStream.range(200, 700).boxed().toList());
            Collections.shuffle(ids, random);
            List<TableInfo> tables =
                    List.of(
                            table(ids.subList(0, 1)),
                            table(ids.subList(1, 5)),
                            table(ids.subList(5, 6 + random.nextInt(200))));
            List<RegionRun> runs = runs(random);
            List<Usage.Part> parts = new ArrayList<>();
            List<Usage> usages =
                    tables.stream().map(table -> new Usage().own(table, parts)).toList();
            Usage.assign(runs, parts);
            for (int i = 0; i < tables.size(); i++) {
                check(tables, tables.get(i), usages.get(i), runs, "seed " + seed);
            }
        }
    }

    private static void check(
            List<TableInfo> all, TableInfo table, Usage usage, List<RegionRun> runs, String seed) {
        TableRanges ranges = new TableRanges(table);
        List<RegionRun> own = runs.stream().filter(run -> holds(run, table)).toList();
        assertEquals(own, runs.stream().filter(run -> ranges.overlaps(run.span())).toList(), seed);
        assertEquals(own.size(), usage.regions(), seed);
        assertEquals(
                own.stream()
                        .filter(run ->
                                run.span().overlaps(TableKeys.META)
                                        || all.stream().filter(other -> holds(run, other)).count()
                                                > 1)
                        .count(),
                usage.shared(),
                seed);
        List<KeySpan> spans = ranges.spans();
        assertTrue(spans.size() <= 64, seed);
        for (long id : table.physicalIds()) {
            assertTrue(spans.stream().anyMatch(span -> span.covers(TableKeys.table(id))), seed);
        }
    }

    private static boolean holds(RegionRun run, TableInfo table) {
        return table.physicalIds().stream()
                .anyMatch(id -> TableKeys.table(id).overlaps(run.span()));
    }

    /** Returns a table with the first id, and partitions with the others. */
    private static TableInfo table(List<Long> ids) {
        return new TableInfo(
                ids.get(0),
                "d",
                "t",
                List.of(),
                ids.stream().skip(1).map(id -> new TableInfo.Partition(id, "p", "")).toList(),
                "",
                0,
                false,
                false,
                0,
                KeyLayout.UNKNOWN);
    }

    private static List<RegionRun> runs(Random random) {
        TreeSet<Bytes> keys = new TreeSet<>(List.of(Bytes.EMPTY, Bytes.utf8("m"), Bytes.utf8("x")));
        for (int i = random.nextInt(100); i > 0; i--) {
            long id = 190 + random.nextInt(520);
            keys.add(
                    List.of(TableKeys.table(id), TableKeys.rows(id), TableKeys.index(id, 1))
                            .get(random.nextInt(3))
                            .start());
        }
        return keys.stream()
                .map(key ->
                        new RegionRun(
                                new KeySpan(
                                        key,
                                        Objects.requireNonNullElse(keys.higher(key), Bytes.EMPTY)),
                                1,
                                0,
                                1,
                                0,
                                0,
                                0))
                .toList();
    }
}
