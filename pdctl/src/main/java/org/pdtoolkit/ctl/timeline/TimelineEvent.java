package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * A recorded event, an election or an audited request.
 *
 * @param member the member that recorded the event
 * @param regions the ids of the regions involved, the main one first
 * @param stores the ids of the stores involved, the main one first
 * @param fields details that depend on the kind, as {@link Json} values
 * @param count 0 for a single event; for a summary, the number of events that it replaces
 */
public record TimelineEvent(
        Instant time,
        String kind,
        String text,
        String member,
        List<String> regions,
        List<String> stores,
        List<KeyRange> ranges,
        Map<String, ?> fields,
        long count) {

    /** The keys of a region, in upper-case hex. An empty end is the end of the key space. */
    public record KeyRange(String region, String start, String end) {
        /** Returns the range that contains only this key. */
        public static KeyRange ofKey(String hex) {
            return new KeyRange("", hex, hex + "00");
        }

        KeySpan span() {
            return new KeySpan(
                    Bytes.wrap(HexFormat.of().parseHex(start)),
                    Bytes.wrap(HexFormat.of().parseHex(end)));
        }

        boolean overlaps(KeyRange other) {
            return (end.isEmpty() || other.start.compareTo(end) < 0)
                    && (other.end.isEmpty() || start.compareTo(other.end) < 0);
        }
    }

    /** Creates an event that concerns no region or store. */
    public static TimelineEvent of(
            Instant time, String kind, String text, String member, Map<String, ?> fields) {
        return new TimelineEvent(
                time, kind, text, member, List.of(), List.of(), List.of(), fields, 0);
    }

    /** Converts an event in a member's response. A replicated event names its own member. */
    static TimelineEvent of(String member, HistoryApi.Event event) {
        return new TimelineEvent(
                Instant.ofEpochMilli(event.time()),
                event.kind(),
                event.text(),
                event.member().isEmpty() ? member : event.member(),
                event.regionIds().stream().map(Long::toUnsignedString).toList(),
                event.storeIds().stream().map(Long::toUnsignedString).toList(),
                event.ranges().stream()
                        .map(one ->
                                new KeyRange(
                                        Long.toUnsignedString(one.regionId()),
                                        one.startKey(),
                                        one.endKey()))
                        .toList(),
                event.fields(),
                event.count());
    }

    /** Returns the fields that commands interpret. */
    public HistoryApi.EventDetails details() {
        return Json.convert(HistoryApi.EventDetails.class, fields);
    }

    /** Returns whether the event replaces several events of a storm. */
    public boolean isSummary() {
        return count > 0;
    }
}
