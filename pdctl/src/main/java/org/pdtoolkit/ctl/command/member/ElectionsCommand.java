package org.pdtoolkit.ctl.command.member;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Election;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Times;

/** {@code member history}: lists the recent leader elections. */
final class ElectionsCommand {
    private ElectionsCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "history",
                        "Shows the recent leader elections and their causes.",
                        ElectionsCommand::show)
                .readsBundle()
                .schema(Election[].class)
                .about(
                        "TOTAL is the time from the last contact with the previous leader until the"
                                + " new one served. It has four parts: the time to detect the loss,"
                                + " without a candidate, to claim the PD leadership, and to prepare"
                                + " for serving. A terminal shows the total, and -o table"
                                + " the parts.",
                        "The cause 'stopped' is a clean shutdown of the previous leader, and 'gone'"
                                + " a crash or a lost connection. The JSON has each pre-vote and"
                                + " vote, which 'explain leader --term N' draws. Any member can"
                                + " report the history. pd-node keeps the last 50 elections;"
                                + " pd-server keeps none.")
                .example("pdctl member history", "pdctl member history -o table");
    }

    private static void show(Invocation call) {
        call.show(
                new TabularResponse(
                        ApiCommands.getPdNodeOnly(call, "elections", RaftApi.ELECTIONS),
                        call.settings().format() == null
                                ? ElectionsCommand::summary
                                : ElectionsCommand::columns));
    }

    private static Stream<Election> parse(Object elections) {
        return Json.read(RaftApi.ELECTIONS, Json.compact(elections)).stream();
    }

    private static List<String> row(Object... cells) {
        return Stream.of(cells).map(String::valueOf).toList();
    }

    /** Returns the columns that fit a terminal. */
    private static Table summary(Object elections) {
        return new Table(
                List.of("TIME", "TERM", "LEADER", "PREVIOUS", "TOTAL (MS)", "CAUSE"),
                parse(elections)
                        .map(one ->
                                row(
                                        Times.utc(one.time().truncatedTo(ChronoUnit.SECONDS)),
                                        one.term(),
                                        one.leader(),
                                        one.previousLeader(),
                                        one.totalMillis(),
                                        one.cause()))
                        .toList());
    }

    /** Returns one row per election, newest first. */
    private static Table columns(Object elections) {
        return new Table(
                List.of(
                        "TIME",
                        "LEADER",
                        "PREVIOUS",
                        "CAUSE",
                        "LEADERLESS (MS)",
                        "CLAIM (MS)",
                        "PREPARE (MS)",
                        "DETECTION (MS)",
                        "TOTAL (MS)",
                        "TERM"),
                parse(elections).map(ElectionsCommand::details).toList());
    }

    private static List<String> details(Election election) {
        return row(
                election.time(),
                election.leader(),
                election.previousLeader(),
                election.cause(),
                election.leaderlessMs(),
                election.claimMs(),
                election.prepareMs(),
                election.detectionMs(),
                election.totalMillis(),
                election.term());
    }
}
