package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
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
        Map<String, Object> fields,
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
            Instant time, String kind, String text, String member, Map<String, Object> fields) {
        return new TimelineEvent(
                time, kind, text, member, List.of(), List.of(), List.of(), fields, 0);
    }

    /** Parses an event in a member's response. A replicated event names its own member. */
    static TimelineEvent parse(String member, Object json) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (Json.field(json, "fields") instanceof Map<?, ?> given) {
            given.forEach((name, value) -> fields.put(name.toString(), value));
        }
        return new TimelineEvent(
                Instant.ofEpochMilli(JsonNumbers.unsigned(json, "time")),
                Json.text(json, "kind"),
                Json.text(json, "text"),
                Json.field(json, "member") instanceof String recorder ? recorder : member,
                Json.list(json, "region_ids").stream().map(String::valueOf).toList(),
                Json.list(json, "store_ids").stream().map(String::valueOf).toList(),
                Json.list(json, "ranges").stream().map(TimelineEvent::range).toList(),
                fields,
                JsonNumbers.unsigned(json, "count"));
    }

    static KeyRange range(Object json) {
        return new KeyRange(
                Json.text(json, "region_id"),
                Json.text(json, "start_key"),
                Json.text(json, "end_key"));
    }

    /** Returns a field as a string, which is empty if the field is absent. */
    public String field(String name) {
        return Json.text(fields, name);
    }

    /** Returns whether the event replaces several events of a storm. */
    public boolean isSummary() {
        return count > 0;
    }
}
