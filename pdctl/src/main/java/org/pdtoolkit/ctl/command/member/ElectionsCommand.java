package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;

/** {@code member history}: lists the recent leader elections. */
final class ElectionsCommand {
    private static final String PATH = "/pd/api/v1/members/elections";

    private static final List<String> FIELDS =
            List.of(
                    "time",
                    "leader",
                    "previous_leader",
                    "cause",
                    "leaderless_ms",
                    "claim_ms",
                    "prepare_ms");

    private ElectionsCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "history",
                        "Shows the recent leader elections and their causes.",
                        ElectionsCommand::show)
                .readsBundle()
                .schema("member history")
                .about(
                        "Each election shows three durations: time without a Raft"
                                + " leader, time to claim the PD leadership, and time to prepare"
                                + " for serving. The cause 'stopped' is a clean shutdown of the"
                                + " previous leader, and 'gone' a crash or a lost connection. Any"
                                + " member can report the history. pd-node keeps"
                                + " the last 50 elections; pd-server keeps none.")
                .example("pdctl member history", "pdctl member history -o table");
    }

    private static void show(Invocation call) {
        call.show(
                new TabularResponse(
                        ApiCommands.getPdNodeOnly(call, "elections", PATH),
                        ElectionsCommand::columns));
    }

    /** Returns one row per election, newest first. */
    private static Table columns(Object elections) {
        List<List<String>> rows = new ArrayList<>();
        for (Object election : (List<?>) elections) {
            rows.add(FIELDS.stream().map(field -> Json.text(election, field)).toList());
        }
        return new Table(
                List.of(
                        "TIME",
                        "LEADER",
                        "PREVIOUS",
                        "CAUSE",
                        "LEADERLESS (MS)",
                        "CLAIM (MS)",
                        "PREPARE (MS)"),
                rows);
    }
}
