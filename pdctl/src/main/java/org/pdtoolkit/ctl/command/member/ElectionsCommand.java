package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Pages;
import org.pdtoolkit.ctl.cli.Tabled;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;

/** {@code member history}: the last elections of a leader. */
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

    static Node node() {
        return Node.command(
                        "history",
                        "Shows the last elections of a leader, and why each took place.",
                        ElectionsCommand::show)
                .about(
                        "The times are those of the phases: without a leader of the Raft group,"
                                + " winning the leadership of PD, and getting ready to serve. Any"
                                + " member tells them. pd-node keeps the last 50; PD keeps none.")
                .example("pdctl member history", "pdctl member history -o table");
    }

    private static void show(Invocation call) {
        call.show(new Tabled(Pages.ofPdNode(call, "elections", PATH), ElectionsCommand::columns));
    }

    /** One row an election, newest first. */
    private static Table columns(Object elections) {
        List<List<String>> rows = new ArrayList<>();
        for (Object election : (List<?>) elections) {
            rows.add(FIELDS.stream().map(field -> Json.text(election, field)).toList());
        }
        return new Table(
                List.of(
                        "TIME",
                        "LEADER",
                        "BEFORE",
                        "CAUSE",
                        "LEADERLESS (MS)",
                        "CLAIM (MS)",
                        "PREPARE (MS)"),
                rows);
    }
}
