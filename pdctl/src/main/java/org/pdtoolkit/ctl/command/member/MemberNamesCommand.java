package org.pdtoolkit.ctl.command.member;

import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;

/** {@code __members}: prints the member names, one per line, for the completion scripts. */
public final class MemberNamesCommand {
    public static final String NAME = "__members";

    private MemberNamesCommand() {}

    public static CommandNode node() {
        return CommandNode.command(NAME, "Lists the names of the members.", MemberNamesCommand::run)
                .readsBundle()
                .withoutSchema()
                .hidden();
    }

    private static void run(Invocation call) {
        Members members = call.client().members();
        StringBuilder text = new StringBuilder();
        for (String name : members.names()) {
            text.append(name).append('\n');
        }
        call.session().console().data(text.toString());
    }
}
