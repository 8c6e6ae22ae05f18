package org.pdtoolkit.ctl.tidb;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionRuns;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionRun;

/** The key ranges of one table, with which a command selects regions and events. */
public final class TableRanges {
    /** More ranges are read together with the keys between them. */
    private static final int REQUESTS_MAX = 64;

    /** How many ids before and after the table are checked for tables in the same region. */
    private static final int NEIGHBOURS_MAX = 200;

    private static final Pattern MENTION = Pattern.compile("(?:\\btable |TiDB_DDL_)(\\d{1,18})\\b");

    private final TableInfo table;
    private final TreeSet<Long> ids;
    private final LongFunction<KeySpan> keys;

    public TableRanges(TableInfo table) {
        this(table, table.physicalIds(), TableKeys::table);
    }

    /** Selects a part, such as an index, of the keys under each id. */
    TableRanges(TableInfo table, List<Long> ids, LongFunction<KeySpan> keys) {
        this.table = table;
        this.ids = new TreeSet<>(ids);
        this.keys = keys;
    }

    /** Returns whether only the rows or one index are selected. */
    public boolean isRowsOrIndex() {
        return !keys.apply(ids.first()).equals(TableKeys.table(ids.first()));
    }

    /**
     * Returns whether the table is known to have existed when regions had these ranges. TiDB keeps
     * only the time of the last DDL statement. Ids ascend, so before that time a boundary at the
     * table's id or a later one is the evidence.
     */
    public boolean existedAt(Instant time, List<KeySpan> regions) {
        return time.toEpochMilli() >= table.changedMillis()
                || ids.first() > TableKeys.ALLOCATED_ID_MAX
                || regions.stream()
                        .flatMap(span -> Stream.of(span.start(), span.end()))
                        .map(TableKeys::idOf)
                        .anyMatch(id -> id >= ids.first() && id <= TableKeys.ALLOCATED_ID_MAX);
    }

    public TableInfo table() {
        return table;
    }

    /** Returns the range from the table's first key to its last, which may have other tables. */
    public KeySpan hull() {
        return between(ids.first(), ids.last());
    }

    private KeySpan between(long first, long last) {
        return new KeySpan(keys.apply(first).start(), keys.apply(last).end());
    }

    public boolean overlaps(KeySpan span) {
        Long next = ids.ceiling(firstId(span.start()));
        if (next != null && keys.apply(next).end().compareTo(span.start()) <= 0) {
            next = ids.higher(next);
        }
        return next != null && keys.apply(next).overlaps(span);
    }

    /** Returns the keys of the first table or partition in a span that {@link #overlaps}. */
    public KeySpan firstPartIn(KeySpan span) {
        return TableKeys.table(ids.ceiling(firstId(span.start())));
    }

    /** Returns the lowest id whose keys may be at or after a key. */
    private static long firstId(Bytes key) {
        long id = TableKeys.idOf(key);
        return id != TableKeys.NO_TABLE || TableKeys.META.contains(key) ? id : Long.MAX_VALUE;
    }

    /** Returns whether a text names the table by an id, as events about its rules do. */
    public boolean isMentionedIn(String text) {
        return MENTION.matcher(text)
                .results()
                .anyMatch(id -> table.ids().contains(Long.parseLong(id.group(1))));
    }

    /** Returns a few ranges in key order that cover the table. */
    public List<KeySpan> spans() {
        List<Long> gaps = new ArrayList<>();
        ids.tailSet(ids.first(), false).forEach(id -> gaps.add(id - ids.lower(id)));
        gaps.sort(Comparator.reverseOrder());
        long bridged = gaps.size() < REQUESTS_MAX ? 1 : gaps.get(REQUESTS_MAX - 1);
        List<KeySpan> spans = new ArrayList<>();
        long first = ids.first();
        for (long id : ids) {
            Long next = ids.higher(id);
            if (next == null || next - id > bridged) {
                spans.add(between(first, id));
                first = next == null ? id : next;
            }
        }
        return spans;
    }

    /** Passes each region of the table to {@code action} once, in key order. */
    public void scan(PdClient client, Consumer<Region> action) {
        List<KeySpan> previous = new ArrayList<>(1);
        for (KeySpan span : spans()) {
            RegionScan.in(
                    client,
                    span,
                    region -> {
                        if (isNext(previous, region.span())) {
                            action.accept(region);
                        }
                    });
        }
    }

    /** Returns the totals of the table's regions, in runs that lie within one index. */
    public List<RegionRun> runs(PdClient client, Consumer<String> progress) {
        List<RegionRun> runs = new ArrayList<>();
        List<KeySpan> previous = new ArrayList<>(1);
        for (KeySpan span : spans()) {
            for (RegionRun run :
                    RegionRuns.read(client, span, TableKeys.INDEX_PREFIX_BYTES, progress)) {
                if (isNext(previous, run.span())) {
                    runs.add(run);
                }
            }
        }
        return runs;
    }

    /**
     * Returns whether a span has keys of the table and reaches beyond the previous one, which it
     * then replaces. One region can be in the responses for several ranges.
     */
    private boolean isNext(List<KeySpan> previous, KeySpan span) {
        boolean repeated =
                !previous.isEmpty() && new KeySpan(Bytes.EMPTY, previous.get(0).end()).covers(span);
        if (repeated || !overlaps(span)) {
            return false;
        }
        previous.clear();
        return previous.add(span);
    }

    /**
     * Returns the ranges of the other tables in these runs. Most ids between two tables belong to
     * DDL jobs and not to tables, so only TiDB can say whether a region is shared.
     *
     * @param schema {@code null} to assume that every id is a table
     */
    public List<KeySpan> neighbours(List<RegionRun> runs, Schema schema) {
        SortedSet<Long> candidates = new TreeSet<>();
        for (RegionRun run : runs) {
            long own = ids.ceiling(firstId(run.span().start()));
            long id = Math.max(Math.max(0, own - NEIGHBOURS_MAX), firstId(run.span().start()));
            for (int left = 2 * NEIGHBOURS_MAX;
                    left > 0 && TableKeys.table(id).overlaps(run.span());
                    id++) {
                if (!ids.contains(id)) {
                    candidates.add(id);
                    left--;
                }
            }
        }
        Stream<Long> existing =
                schema == null
                        ? candidates.stream()
                        : Catalog.definitions(schema, candidates).stream()
                                .filter(other -> !other.view())
                                .flatMap(other -> other.physicalIds().stream())
                                .filter(candidates::contains);
        return existing.distinct().map(TableKeys::table).toList();
    }
}
