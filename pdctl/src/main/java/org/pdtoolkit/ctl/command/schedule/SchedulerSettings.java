package org.pdtoolkit.ctl.command.schedule;

import java.util.Map;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** A scheduler's settings. The table adds the evicted stores that pd-server's response omits. */
record SchedulerSettings(PdClient client, String name, String raw) implements View {
    @Override
    public Object tree() {
        Object shown = ClusterConfig.parse(raw);
        return shown != null
                ? shown
                : LeaderEvictions.state(client, name).orElseThrow(this::unreported);
    }

    private CtlException unreported() {
        return CtlException.failed(
                "this server reports no settings for " + name,
                "the scheduler has none, or showing them needs pd-node or a newer server");
    }

    @Override
    public Table table() {
        Object settings = LeaderEvictions.state(client, name).orElseGet(this::tree);
        return settings instanceof Map ? Table.ofFields(settings) : Table.of(settings);
    }
}
