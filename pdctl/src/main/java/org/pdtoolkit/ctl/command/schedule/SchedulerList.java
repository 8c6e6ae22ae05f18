package org.pdtoolkit.ctl.command.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.render.ResponseView;
import org.pdtoolkit.ctl.render.Table;

/**
 * The list of schedulers. The table also shows pauses and evicted stores, and only the table sends
 * the further requests for them.
 */
record SchedulerList(PdClient client, String raw) implements ResponseView {

    static SchedulerList read(PdClient client) {
        return new SchedulerList(
                client, client.call("get the schedulers", SchedulingApi.SCHEDULERS).body() + "\n");
    }

    @Override
    public Table table() {
        List<String> names = Json.read(SchedulingApi.SCHEDULERS, raw);
        List<String> paused =
                client.get("get the schedulers", SchedulingApi.SCHEDULERS.query("status=paused"));
        List<String> unknown = new ArrayList<>();
        List<LeaderEvictions.Eviction> evictions =
                LeaderEvictions.read(client, names, unknown::add);
        List<List<String>> rows = new ArrayList<>();
        for (String name : names) {
            String stores =
                    evictions.stream()
                            .filter(eviction -> eviction.scheduler().equals(name))
                            .map(eviction -> eviction.store() + " (" + eviction.cause() + ")")
                            .collect(Collectors.joining(", "));
            rows.add(
                    List.of(
                            name,
                            paused.contains(name) ? "paused" : "running",
                            unknown.contains(name) ? "unknown" : stores));
        }
        return new Table(List.of("SCHEDULER", "STATE", "EVICTED STORES"), rows);
    }
}
