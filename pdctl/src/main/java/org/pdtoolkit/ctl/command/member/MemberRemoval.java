package org.pdtoolkit.ctl.command.member;

import java.util.Map;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;

/**
 * {@code member delete}: permanently removes a member. On a terminal, the user must confirm by
 * typing the name or id. Scripts are not prompted, for compatibility with pd-ctl.
 */
final class MemberRemoval {
    private static final String EXAMPLE = "pdctl member delete id 17812345678901234561";

    private MemberRemoval() {}

    static CommandNode node() {
        return CommandNode.group("delete", "Permanently removes a member from the cluster.")
                .with(
                        withConfirmation(
                                CommandNode.command(
                                                "name",
                                                "Removes a member by name.",
                                                MemberRemoval::byName)
                                        .argument(
                                                "NAME", "the member name", CompletionSource.MEMBERS)
                                        .example("pdctl member delete name pd3")))
                .with(
                        withConfirmation(
                                CommandNode.command(
                                                "id",
                                                "Removes a member by id, even if it never started.",
                                                MemberRemoval::byId)
                                        .argument(
                                                "ID",
                                                "the member id, in decimal or as 0x and hex digits")
                                        .example(EXAMPLE)));
    }

    private static CommandNode withConfirmation(CommandNode node) {
        return Confirmation.flag(node)
                .about(
                        "The member's process exits and its data becomes unusable. To"
                                + " add the member again, empty its data directory and join it as"
                                + " a new member.",
                        "PD rejects a removal that could leave the cluster without a quorum.");
    }

    private static void byName(Invocation call) {
        String name = call.argument(0);
        if (Confirmation.isRequired(call)) {
            Members members = members(call);
            Members.Member member =
                    members.members().stream()
                            .filter(m -> m.name().equals(name))
                            .findFirst()
                            .orElseThrow(() -> LeaderTransfer.unknownMember(call, name));
            confirm(call, members, member, name);
        }
        try {
            call.client()
                    .delete(
                            "delete member " + name,
                            "/pd/api/v1/members/name/" + ApiCommands.segment(name));
        } catch (CtlException e) {
            throw e.exit() == ExitCode.NOT_FOUND ? LeaderTransfer.unknownMember(call, name) : e;
        }
        call.success(Map.of("name", name));
    }

    private static void byId(Invocation call) {
        String typed = call.argument(0);
        String id = Ids.decimal(typed, "member id", EXAMPLE);
        if (Confirmation.isRequired(call)) {
            Members members = members(call);
            Members.Member member =
                    members.members().stream()
                            .filter(m -> m.id().equals(id))
                            .findFirst()
                            .orElseThrow(
                                    () ->
                                            new CtlException(
                                                    ExitCode.NOT_FOUND,
                                                    "there is no member with the id " + typed,
                                                    "'pdctl member' lists the members"));
            confirm(call, members, member, typed);
        }
        call.client().delete("delete member " + id, "/pd/api/v1/members/id/" + id);
        call.success(Map.of("member_id", id));
    }

    private static Members members(Invocation call) {
        return Members.parse(call.client().get("get the members", Members.PATH).body());
    }

    private static void confirm(
            Invocation call, Members members, Members.Member member, String expected) {
        String who = member.name().isEmpty() ? "a member that never started" : member.name();
        Confirmation.require(
                call,
                who
                        + (who.equals(members.leader()) ? ", the leader," : "")
                        + " will be removed permanently; "
                        + (members.members().size() - 1)
                        + " of "
                        + members.members().size()
                        + " members will remain",
                expected);
    }
}
