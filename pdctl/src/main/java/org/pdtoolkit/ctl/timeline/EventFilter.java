package org.pdtoolkit.ctl.timeline;

import java.util.Collections;
import java.util.List;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.ctl.timeline.TimelineEvent.KeyRange;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Selects events. An event must match every part, and an empty list matches all events. A summary
 * does not list what it replaces, so it matches every store, region and key.
 *
 * @param keys {@code null} for all keys
 * @param table {@code null}, or the table whose keys lie within {@code keys}
 */
public record EventFilter(
        TimeRange period,
        List<String> kinds,
        List<String> stores,
        List<String> regions,
        KeyRange keys,
        TableRanges table) {
    public EventFilter(
            TimeRange period,
            List<String> kinds,
            List<String> stores,
            List<String> regions,
            KeyRange keys) {
        this(period, kinds, stores, regions, keys, null);
    }

    /** The kinds of recorded events. */
    public static final List<String> KINDS =
            List.of("leader", "member", "store", "operator", "split", "merge", "quorum", "change");

    public static EventFilter of(TimeRange period) {
        return new EventFilter(period, List.of(), List.of(), List.of(), null);
    }

    public EventFilter withPeriod(TimeRange other) {
        return new EventFilter(other, kinds, stores, regions, keys, table);
    }

    /** Returns a copy for the regions of a table and the changes that name it, if there is one. */
    public EventFilter withTable(TableRanges only) {
        if (only == null) {
            return this;
        }
        KeyRange hull =
                new KeyRange(
                        "", RegionScan.hex(only.hull().start()), RegionScan.hex(only.hull().end()));
        return new EventFilter(period, kinds, stores, regions, hull, only);
    }

    public boolean includesKind(String kind) {
        return kinds.isEmpty() || kinds.contains(kind);
    }

    public boolean matches(TimelineEvent event) {
        if (!period.contains(event.time()) || !includesKind(event.kind())) {
            return false;
        }
        return event.isSummary()
                || (matchesIds(event.stores(), event.regions()) && matchesKeys(event));
    }

    private boolean matchesKeys(TimelineEvent event) {
        if (table == null) {
            return keys == null || event.ranges().stream().anyMatch(keys::overlaps);
        }
        List<KeySpan> spans = event.ranges().stream().map(KeyRange::span).toList();
        return (spans.stream().anyMatch(table::overlaps) && table.existedAt(event.time(), spans))
                || table.isMentionedIn(event.text());
    }

    /** Returns whether an event with these stores and regions matches. */
    public boolean matchesIds(List<String> eventStores, List<String> eventRegions) {
        return (stores.isEmpty() || !Collections.disjoint(stores, eventStores))
                && (regions.isEmpty() || !Collections.disjoint(regions, eventRegions));
    }

    /** Returns the query string that lets a member skip the other events. */
    String query() {
        return "since="
                + period.since().toEpochMilli()
                + "&until="
                + period.until().toEpochMilli()
                + parameter("kind", String.join(",", kinds))
                + parameter("store_id", String.join(",", stores))
                + parameter("region_id", String.join(",", regions))
                + parameter("start_key", keys == null ? "" : keys.start())
                + parameter("end_key", keys == null ? "" : keys.end());
    }

    private static String parameter(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + value;
    }
}
