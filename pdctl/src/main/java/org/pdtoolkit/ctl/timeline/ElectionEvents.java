package org.pdtoolkit.ctl.timeline;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ElectionRecord;

/** Turns an entry of {@code member history} into an event. */
final class ElectionEvents {
    private static final List<String> FIELDS =
            List.of("term", "previous_leader", "cause", "leaderless_ms", "detection_ms", "rounds");

    private ElectionEvents() {}

    static TimelineEvent of(ElectionRecord election) {
        Map<String, Object> fields = new LinkedHashMap<>();
        FIELDS.forEach(name -> fields.put(name, Json.field(election.json(), name)));
        String text = election.leader() + " is now the PD leader (" + election.causeText();
        if (!election.previous().isEmpty()) {
            text += "; the election took " + election.totalMillis() + " ms";
        }
        if (!election.voters().isEmpty()) {
            text += "; elected by " + String.join(", ", election.voters());
        }
        return TimelineEvent.of(election.time(), "leader", text + ")", election.leader(), fields);
    }
}
