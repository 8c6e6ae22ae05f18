package org.pdtoolkit.cluster.events;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementEvent.AllocatorElected;

/**
 * Records when this member becomes the Local TSO allocator of a datacentre, and when it steps down.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class AllocatorEvents {
    private final History history;
    private final String member;
    private final LongFunction<String> memberNames;
    private final LongSupplier wallMillis;

    public AllocatorEvents(
            History history,
            String member,
            LongFunction<String> memberNames,
            LongSupplier wallMillis) {
        this.history = history;
        this.member = member;
        this.memberNames = memberNames;
        this.wallMillis = wallMillis;
    }

    /** Records the event if it is a change of an allocator. */
    public void onEvent(PlacementEvent event) {
        if (event instanceof AllocatorElected elected) {
            onElected(elected);
        } else if (event instanceof PlacementEvent.AllocatorSteppedDown ended) {
            String reason = ended.reason().text();
            record(
                    ended.datacentre(),
                    "stepped down as the TSO allocator of " + ended.datacentre() + ": " + reason,
                    Map.of("change", "allocator-stepped-down", "cause", reason));
        }
    }

    private void onElected(AllocatorElected elected) {
        String previous = elected.previous() == 0 ? "" : memberNames.apply(elected.previous());
        String before = previous.isEmpty() ? "the previous allocator" : previous;
        String why =
                switch (elected.cause()) {
                    case FIRST -> "the first election after a start";
                    case GONE -> before + " stopped or lost its lease";
                    case TRANSFER -> before + " handed over on request";
                    case RETURN -> before + " handed it back to its own datacentre";
                };
        if (elected.remote() && elected.cause() != AllocatorElected.Cause.TRANSFER) {
            why += "; no member of " + elected.datacentre() + " took over";
        }
        why += "; the election took " + elected.leaderlessMillis() + " ms";
        record(
                elected.datacentre(),
                "is now the TSO allocator of " + elected.datacentre() + " (" + why + ")",
                Map.of(
                        "change",
                        "allocator-elected",
                        "cause",
                        elected.cause().name().toLowerCase(Locale.ROOT),
                        "previous_leader",
                        previous,
                        "leaderless_ms",
                        Long.toString(elected.leaderlessMillis())));
    }

    private void record(String datacentre, String phrase, Map<String, String> more) {
        Map<String, String> fields = new HashMap<>(more);
        fields.put("datacentre", datacentre);
        fields.put("member", member);
        history.record(
                new HistoryEvent(
                        wallMillis.getAsLong(),
                        EventKind.LEADER,
                        member + " " + phrase,
                        List.of(),
                        List.of(),
                        List.of(),
                        fields,
                        0));
    }
}
