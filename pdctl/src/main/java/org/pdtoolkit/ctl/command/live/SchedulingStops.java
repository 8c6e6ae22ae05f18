package org.pdtoolkit.ctl.command.live;

import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Explanation;
import org.pdtoolkit.ctl.model.SchedulingBlock;
import org.pdtoolkit.ctl.model.SchedulingBlock.Work;
import org.pdtoolkit.ctl.model.SchedulingPause;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.TemporarySettings;

/** Finds the cluster-wide conditions that keep PD from repairing or balancing regions. */
final class SchedulingStops {
    static final String NOT_PREPARED = "not-prepared";

    private SchedulingStops() {}

    /** Returns the settings that stop repairs, which also works on pd-server. */
    static List<Finding> inSettings(PdClient client) {
        return stopping(Work.REPAIR, blocksInSettings(client, TemporarySettings.read(client)));
    }

    /**
     * Returns all stops of repairs. pd-node adds unsafe recovery, invalid records and a new leader
     * that waits for heartbeats, which it lists in the explanation of any store.
     */
    static List<Finding> all(PdClient client, StoreLiveness stores) {
        return all(client, stores, blocksInSettings(client, TemporarySettings.read(client)));
    }

    /** Like {@link #all(PdClient, StoreLiveness)}, with the result of {@link #blocksInSettings}. */
    static List<Finding> all(PdClient client, StoreLiveness stores, List<SchedulingBlock> blocks) {
        List<Finding> stops = stopping(Work.REPAIR, blocks);
        if (stops.isEmpty() && !stores.states().isEmpty()) {
            String id = Long.toUnsignedString(stores.states().keySet().iterator().next());
            return Explanation.read(client, "store", id).withCause("halted", NOT_PREPARED);
        }
        return stops;
    }

    /** Describes the temporary values and the stops of balancing that {@link #all} omits. */
    static List<String> others(List<SchedulingBlock> blocks) {
        return blocks.stream()
                .filter(block -> !block.stops().contains(Work.REPAIR))
                .filter(block -> block.temporary() || !block.stops().isEmpty())
                .map(SchedulingBlock::state)
                .toList();
    }

    /** Returns the blocks among the pauses, which take several requests to read. */
    static List<SchedulingBlock> pauses(PdClient client) {
        return SchedulingPause.read(client).stream().map(SchedulingBlock::of).toList();
    }

    static List<SchedulingBlock> blocksInSettings(PdClient client, TemporarySettings temporary) {
        ConfigApi.Schedule schedule = client.get("get the settings", ConfigApi.SCHEDULE);
        return SchedulingBlock.inSettings(schedule, temporary, true);
    }

    /** Returns a finding for each block that stops the given work. */
    static List<Finding> stopping(Work work, List<SchedulingBlock> blocks) {
        return blocks.stream()
                .filter(block -> block.stops().contains(work))
                .map(block -> Finding.of("settings", block.state(), "", true, step(block)))
                .toList();
    }

    private static String step(SchedulingBlock block) {
        return block.command().isEmpty()
                ? "pdctl doctor"
                : block.arguments().stream()
                        .map(ShellCommands::quoted)
                        .collect(Collectors.joining(" ", "pdctl " + block.command() + " ", ""));
    }
}
