package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.Explanation;
import org.pdtoolkit.ctl.client.Explanation.Finding;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.StoreLiveness;

/** Finds the cluster-wide conditions that keep PD from repairing regions. */
final class SchedulingStops {
    static final String NOT_PREPARED = "not-prepared";

    private SchedulingStops() {}

    /** Returns the stops that the settings show, which also works on an original PD. */
    static List<Finding> inSettings(PdClient client) {
        Object config =
                Json.parse(client.get("get the settings", "/pd/api/v1/config/schedule").body());
        List<Finding> stops = new ArrayList<>();
        if (Json.text(config, "halt-scheduling").equals("true")) {
            stops.add(
                    stop(
                            "halted",
                            "scheduling is halted by halt-scheduling",
                            "halt-scheduling false"));
        }
        if (Json.text(config, "replica-schedule-limit").equals("0")) {
            stops.add(
                    stop(
                            "schedule-limit",
                            "replica-schedule-limit is 0",
                            "replica-schedule-limit 64"));
        }
        return stops;
    }

    /**
     * Returns all stops. pd-node adds unsafe recovery, invalid records and a new leader that waits
     * for heartbeats, which it lists in the explanation of any store.
     */
    static List<Finding> all(PdClient client, StoreLiveness stores) {
        List<Finding> stops = inSettings(client);
        if (stops.isEmpty() && !stores.states().isEmpty()) {
            String id = Long.toUnsignedString(stores.states().keySet().iterator().next());
            return Explanation.read(client, "store", id).withCause("halted", NOT_PREPARED);
        }
        return stops;
    }

    private static Finding stop(String cause, String reason, String setting) {
        return new Finding("settings", reason, "", cause, true, "pdctl config set " + setting);
    }
}
