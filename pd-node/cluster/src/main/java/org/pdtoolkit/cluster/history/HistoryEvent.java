package org.pdtoolkit.cluster.history;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * One event in the history. Region keys appear only in {@code ranges}, never in the text or the
 * fields, so that they can be redacted exactly.
 *
 * @param timeMillis the time in Unix milliseconds
 * @param text one line for people, without the time
 * @param regionIds all regions involved, the main one first
 * @param storeIds all stores involved, the main one first
 * @param ranges the key ranges of the regions involved
 * @param fields details for programs, such as an operator's status; sorted by name
 * @param count 0 for a single event; for a summary, the number of events that it replaces
 */
public record HistoryEvent(
        long timeMillis,
        EventKind kind,
        String text,
        List<Long> regionIds,
        List<Long> storeIds,
        List<Range> ranges,
        Map<String, String> fields,
        long count) {
    public HistoryEvent {
        regionIds = List.copyOf(regionIds);
        storeIds = List.copyOf(storeIds);
        ranges = List.copyOf(ranges);
        fields = Collections.unmodifiableMap(new TreeMap<>(fields));
    }

    /** Returns the event of a member that has "started" or "stopped". */
    public static HistoryEvent ofMember(long timeMillis, String name, String change) {
        Map<String, String> fields = Map.of("member", name, "change", change);
        String text = "member " + name + " " + change;
        return new HistoryEvent(
                timeMillis, EventKind.MEMBER, text, List.of(), List.of(), List.of(), fields, 0);
    }

    /** Returns the event at the end of a period in which the leader served no timestamps. */
    public static HistoryEvent ofOutage(long timeMillis, String name, long millis, String cause) {
        Map<String, String> fields =
                Map.of("member", name, "outage_ms", Long.toString(millis), "cause", cause);
        String text =
                String.format(
                        Locale.ROOT,
                        "leader %s served no timestamps for the last %.1f s: %s",
                        name,
                        millis / 1_000.0,
                        cause);
        return new HistoryEvent(
                timeMillis, EventKind.LEADER, text, List.of(), List.of(), List.of(), fields, 0);
    }

    /** The key range of a region. An empty end key is the end of the key space. */
    public record Range(long regionId, Bytes startKey, Bytes endKey) {}
}
