package org.pdtoolkit.ctl.command.member;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.render.Table;

/** {@code member}: lists and changes the members, and manages the leadership. */
public final class MemberCommand {
    private MemberCommand() {}

    public static CommandNode node() {
        CommandNode command =
                CommandNode.command(
                                "member", "Shows the members and the leader.", MemberCommand::show)
                        .collected()
                        .example("pdctl member", "pdctl member -o table");
        command.subgroup("leader", "Shows or transfers the leadership.")
                .with(showLeader())
                .with(LeaderTransfer.resignNode())
                .with(LeaderTransfer.transferNode());
        return command.with(ElectionsCommand.node())
                .with(MemberRemoval.node())
                .with(priority())
                .with(MemberList.node())
                .with(MemberStatus.node())
                .with(MemberOkToStop.node())
                .with(MemberAddition.node())
                .with(MemberPromotion.node())
                .with(MemberUpdate.node())
                .with(MemberReload.node());
    }

    private static CommandNode showLeader() {
        return CommandNode.command("show", "Shows the leader.", MemberCommand::leader)
                .collected()
                .example("pdctl member leader show");
    }

    private static CommandNode priority() {
        return CommandNode.command(
                        "leader_priority",
                        "Sets a member's leader priority.",
                        call -> MemberRemoval.ifExists(call, MemberCommand::setPriority))
                .flag(MemberRemoval.IF_EXISTS, "succeed if there is no such member")
                .argument("NAME", "the member name", CompletionSource.MEMBERS)
                .argument("N", "the priority; higher is preferred, default 0")
                .dashedArguments()
                .about(
                        "PD transfers the leadership to a member with a higher priority"
                                + " within about a minute. Equal priorities cause no transfer."
                                + " On a terminal, the command says who will lead, and by when.",
                        "On pd-node, a later member with the same name inherits the priority.")
                .example("pdctl member leader_priority pd1 10");
    }

    private static void show(Invocation call) {
        call.show(MemberView.read(call.client()));
    }

    private static void leader(Invocation call) {
        Response response = call.client().call("get the leader", MemberApi.LEADER);
        if (call.isForPeople() && call.settings().format() == null) {
            call.show(new TabularResponse(response.body(), MemberCommand::leaderTable));
        } else {
            ApiCommands.show(call, response);
        }
    }

    private static Table leaderTable(Object tree) {
        MemberApi.Member leader = Json.convert(MemberApi.Member.class, tree);
        return new Table(
                List.of("NAME", "ID (HEX)", "CLIENT URLS"),
                List.of(
                        List.of(
                                leader.name(),
                                MemberView.hex(leader.id()),
                                MemberView.urls(leader.clientUrls()))));
    }

    private static void setPriority(Invocation call) {
        String name = call.argument(0);
        BigDecimal priority = number(call.argument(1));
        if (call.isDryRun()) {
            LeaderTransfer.requireMember(call, name);
        }
        try {
            call.client()
                    .call(
                            "set the leader priority",
                            MemberApi.SET_PRIORITY.at(name),
                            new MemberApi.Priority(new JsonNumber(priority.toPlainString())));
        } catch (CtlException e) {
            throw e.exit() == ExitCode.NOT_FOUND ? LeaderTransfer.unknownMember(call, name) : e;
        }
        if (priority.stripTrailingZeros().scale() > 0) {
            call.note(
                    "PD truncates the priority to an integer; it is now "
                            + priority.toBigInteger());
        }
        call.success(
                Map.of("name", name, "leader_priority", priority.toBigInteger()),
                () -> LeaderForecast.read(call.client()));
    }

    private static BigDecimal number(String text) {
        try {
            BigDecimal number = new BigDecimal(text);
            if (number.abs().compareTo(BigDecimal.valueOf(Integer.MAX_VALUE)) <= 0
                    && number.scale() <= 9) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Fall through to the usage error below, which quotes the user's input.
        }
        throw CtlException.invalid(
                text,
                "leader priority",
                "a number, such as 10 or -1",
                "pdctl member leader_priority pd1 10");
    }

    /** Returns the names of the learners that have started. */
    public static List<String> learnerNames(PdClient client) {
        return Membership.read(client, false).members().stream()
                .filter(member -> member.learner() && member.started())
                .map(MemberReport.Listed::name)
                .toList();
    }
}
