package org.pdtoolkit.ctl.command.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.timeline.TimelineEvent;

class AllocatorReasonsTest {
    /** In the events, "+a" is the election of member a, and "-a" is its step-down. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    +a -a +b | b  | -a. +b.
                    +a +b    | b  | +b.
                    +a +b -a | b  | +b.
                    +a -a    | '' | -a. No member has taken over since.
                    +a -a    | b  | There is no record of the last change; see the logs.
                    """)
    void explainsTheCurrentHolder(String changes, String holder, String expected) {
        List<TimelineEvent> events = new ArrayList<>();
        for (String text : changes.split(" ", -1)) {
            String change = text.startsWith("+") ? "allocator-elected" : "allocator-stepped-down";
            for (String datacentre : List.of("dc-1", "dc-2")) {
                Map<String, Object> fields = Map.of("datacentre", datacentre, "change", change);
                events.add(
                        TimelineEvent.of(Instant.EPOCH, "leader", text, text.substring(1), fields));
            }
        }
        String why = String.join(" ", AllocatorReasons.why("dc-1", holder, events));
        assertEquals(expected, why.replace(Instant.EPOCH + ": ", ""));
    }
}
