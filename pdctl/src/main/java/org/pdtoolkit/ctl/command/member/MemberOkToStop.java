package org.pdtoolkit.ctl.command.member;

import java.util.List;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.MemberStopCheck;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.MemberStates;

/** {@code member ok-to-stop}: checks that PD keeps its quorum if some members stop. */
final class MemberOkToStop {
    private static final String EXAMPLE = "pdctl member ok-to-stop pd1";

    private MemberOkToStop() {}

    static CommandNode node() {
        return CommandNode.command(
                        "ok-to-stop",
                        "Checks that PD keeps its quorum if members stop.",
                        MemberOkToStop::run)
                .readsBundle()
                .schema(MemberStopCheck.Output.class)
                .varargs("NAME...", "the member names")
                .about(
                        "Exits with 0 if a majority of the voters remains healthy and connected,"
                                + " and otherwise with 7. Changes nothing, and reserves nothing.",
                        "pdctl asks each member directly. A voter counts if it follows the current"
                                + " leader and is at most 1,000 log entries behind. Learners do not"
                                + " count, nor do members that pdctl cannot reach.",
                        "While a TiDB runs, one of the remaining voters must have been a voter for"
                                + " 65 s. The answer is also no if a certificate would be"
                                + " refused when the member or its clients connect again,"
                                + " or if its storage is damaged and"
                                + " its memory may hold the only copy.")
                .example(EXAMPLE, "pdctl member ok-to-stop pd4 pd5");
    }

    private static void run(Invocation call) {
        if (call.arguments().isEmpty()) {
            throw CtlException.usage(
                    "no member is given; expected member names", "for example: " + EXAMPLE);
        }
        MemberStates states = MemberStates.read(call.settings().connection());
        for (String name : call.arguments()) {
            if (states.members().stream().noneMatch(member -> member.label().equals(name))) {
                List<MemberApi.Member> known =
                        states.members().stream()
                                .map(m -> MemberApi.Member.of(m.name(), m.id(), m.clientUrls()))
                                .toList();
                throw LeaderTransfer.unknownMember(name, Members.of(known));
            }
        }
        MemberStopCheck check = MemberStopCheck.read(call, states, call.arguments());
        call.show(check);
        check.noteUnknownLinks(call);
        if (!check.safe()) {
            throw CtlException.refused(check.message(), check.hint());
        }
        if (states.raftLeader().filter(check::stops).isPresent()) {
            call.note(
                    states.raftLeader().orElseThrow().label()
                            + " is the leader; to avoid an election, first run 'pdctl member leader"
                            + " transfer NAME'");
        }
    }
}
