package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unwrapped;

/** The JSON of an event. {@code recorded} is null if pdctl has observed the event itself. */
@Doc("One object per event; -o jsonl prints one per line. Also the output of 'region history'.")
public record EventRecord(
        Instant time,
        @Doc("a human-readable message") String event,
        @Doc(
                        "leader, member, store, operator, split, merge, quorum, change,"
                                + " gap, regions, connection or summary")
                String kind,
        @Doc(value = "the id of the event's main region", type = "integer, null") JsonNumber region,
        @Doc(value = "if it concerns one store", type = "integer, null") JsonNumber store,
        @Doc(value = "of a leader, member or gap event", type = "string, null") String member,
        @Unwrapped @Nullable Recorded recorded) {
    /** The fields that only an event of the history has. */
    public record Recorded(
            @Doc("all regions of a recorded event") List<JsonNumber> regions,
            @Doc("all stores of a recorded event") List<JsonNumber> stores,
            @Doc("1, or the number of events that a summary replaces") long count,
            @Doc("the keys are in hex") List<Range> ranges,
            @Doc("a change has changes; a gap has until and reason") Map<String, ?> details) {}

    /** The keys of a region at the time of the event. */
    public record Range(
            @Doc(value = "null for the keys of a rule", type = "integer, null") JsonNumber region,
            String startKey,
            String endKey) {}
}
