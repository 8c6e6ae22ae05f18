package org.pdtoolkit.ctl.timeline;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;

/** An entry of {@code member history}. */
record Election(Instant time, String leader, Object json) {
    /** The number of elections that pd-node keeps. */
    static final int KEPT_MAX = 50;

    static Election parse(Object json) {
        return new Election(
                Instant.parse(Json.text(json, "time")), Json.text(json, "leader"), json);
    }

    TimelineEvent event() {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name : List.of("term", "previous_leader", "cause", "leaderless_ms")) {
            fields.put(name, Json.field(json, name));
        }
        String text = leader + " is now the PD leader" + cause();
        return TimelineEvent.of(time, "leader", text, leader, fields);
    }

    private String cause() {
        String previous = Json.text(json, "previous_leader");
        String cause = Json.text(json, "cause");
        if (previous.isEmpty()) {
            return " (the first election after a start)";
        }
        long millis =
                JsonNumbers.unsigned(json, "leaderless_ms")
                        + JsonNumbers.unsigned(json, "claim_ms")
                        + JsonNumbers.unsigned(json, "prepare_ms");
        String what =
                switch (cause) {
                    case "gone" -> previous + " crashed or lost its connection";
                    case "stopped" -> previous + " was stopped";
                    default -> "before: " + previous + ", " + cause;
                };
        return " (" + what + "; the election took " + millis + " ms)";
    }
}
