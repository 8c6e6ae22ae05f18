package org.pdtoolkit.ctl.timeline;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.ElectionText;

/** Turns an entry of {@code member history} into an event. */
final class ElectionEvents {
    private static final List<String> FIELDS =
            List.of("term", "previous_leader", "cause", "leaderless_ms", "detection_ms", "rounds");

    private ElectionEvents() {}

    static TimelineEvent of(Election election) {
        Map<String, Object> fields = new LinkedHashMap<>();
        FIELDS.forEach(name -> fields.put(name, Json.fields(Json.tree(election)).get(name)));
        String text = election.leader() + " is now the PD leader (" + ElectionText.cause(election);
        if (!election.previousLeader().isEmpty()) {
            text += "; the election took " + election.totalMillis() + " ms";
        }
        if (!ElectionText.voters(election).isEmpty()) {
            text += "; elected by " + String.join(", ", ElectionText.voters(election));
        }
        return TimelineEvent.of(election.time(), "leader", text + ")", election.leader(), fields);
    }
}
