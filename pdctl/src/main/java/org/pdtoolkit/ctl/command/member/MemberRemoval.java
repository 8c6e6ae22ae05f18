package org.pdtoolkit.ctl.command.member;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberStates;

/**
 * {@code member delete}: permanently removes a member. On a terminal, the user must confirm by
 * typing the name or id. Scripts are not prompted, for compatibility with pd-ctl.
 */
final class MemberRemoval {
    private static final String EXAMPLE = "pdctl member delete id 17812345678901234561";

    /**
     * An id in hex without 0x, as tables and logs show it. The minimum length keeps short names
     * from passing as ids.
     */
    private static final String BARE_HEX = "(?=.*[a-fA-F])[0-9a-fA-F]{10,16}";

    static final String IF_EXISTS = "--if-exists";
    private static final String NO_WAIT = "--no-wait";
    private static final long CLIENT_WAIT_SECONDS_MAX = 90;

    /** A server rejects removals until its peers have been connected for 5 seconds. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private MemberRemoval() {}

    static CommandNode node() {
        CommandNode group =
                CommandNode.group("delete", "Permanently removes a member from the cluster.");
        withConfirmation(
                        group.subcommand(
                                "name",
                                "Removes a member by name.",
                                call -> ifExists(call, MemberRemoval::byName)))
                .argument("NAME", "the member name", CompletionSource.MEMBERS)
                .example("pdctl member delete name pd3");
        withConfirmation(
                        group.subcommand(
                                "id",
                                "Removes a member by id, even if it never started.",
                                call -> ifExists(call, MemberRemoval::byId)))
                .argument("ID", "the member id, in decimal or in hex as 'member' shows it")
                .example(EXAMPLE);
        return group;
    }

    private static CommandNode withConfirmation(CommandNode node) {
        return node.confirmable()
                .flag(IF_EXISTS, "succeed if there is no such member")
                .flag(NO_WAIT, "do not wait until TiDB knows another voter")
                .about(
                        "The member's process exits and its data becomes unusable. To"
                                + " add the member again, empty its data directory and join it as"
                                + " a new member.",
                        "PD rejects a removal that could leave the cluster without a quorum.",
                        "If a TiDB runs and all other voters are new, pdctl first waits up to 65 s,"
                                + " until TiDB has read the member list.");
    }

    /** Runs an action, for which a missing member is no error under {@code --if-exists}. */
    static void ifExists(Invocation call, Action action) {
        try {
            action.run(call);
        } catch (CtlException e) {
            if (e.exit() != ExitCode.NOT_FOUND || !call.flag(IF_EXISTS)) {
                throw e;
            }
            WriteWatch.alreadyDone();
            call.note("there is no member " + call.argument(0) + "; nothing was changed");
            call.success(Map.of());
        }
    }

    /** A script that has just started a member would often be refused, so it waits a moment. */
    private static void delete(Invocation call, String what, Route<?> route) {
        long start = System.nanoTime();
        while (true) {
            try {
                call.client().call(what, route);
                return;
            } catch (CtlException e) {
                if (!e.is(Reason.UNHEALTHY_CLUSTER)
                        || System.nanoTime() - start > SETTLE_NANOS
                        || !(call.flag(IF_EXISTS) || allHealthy(call))) {
                    throw e;
                }
            }
            call.client().pause(500);
        }
    }

    private static boolean allHealthy(Invocation call) {
        return Cancellation.orElse(
                () -> ClusterHealth.read(call.client()).unhealthy().isEmpty(), false);
    }

    /** Waits while TiDB may know no other running voter. A failed check delays nothing. */
    private static void awaitClients(Invocation call, Predicate<MemberStates.Member> removed) {
        MemberStates states =
                call.flag(NO_WAIT)
                        ? null
                        : Cancellation.orElse(
                                () -> MemberStates.read(call.settings().connection()), null);
        if (states == null
                || states.voters().stream()
                        .noneMatch(removed.and(MemberStates.Member::reachable))) {
            return;
        }
        List<MemberStates.Member> staying =
                states.voters().stream()
                        .filter(removed.negate().and(MemberStates.Member::reachable))
                        .toList();
        long seconds = Math.min(CLIENT_WAIT_SECONDS_MAX, states.secondsUntilKnown(staying));
        if (seconds > 0) {
            call.note(
                    "%s %d s, because TiDB may not know %s yet; %s skips this"
                            .formatted(
                                    call.isDryRun() ? "would wait" : "waiting",
                                    seconds,
                                    MemberStates.names(staying),
                                    NO_WAIT));
            if (!call.isDryRun()) {
                call.client().pause(TimeUnit.SECONDS.toMillis(seconds));
            }
        }
    }

    private static void byName(Invocation call) {
        String name = call.argument(0);
        if (needsLookup(call)) {
            review(
                    call,
                    call.client().members().members().stream()
                            .filter(member -> !name.isEmpty() && member.name().equals(name))
                            .findFirst()
                            .orElseThrow(() -> unknownName(call, name)),
                    name);
        }
        awaitClients(call, member -> member.name().equals(name));
        try {
            delete(call, "delete member " + name, MemberApi.DELETE_BY_NAME.at(name));
        } catch (CtlException e) {
            throw e.exit() == ExitCode.NOT_FOUND ? unknownName(call, name) : e;
        }
        call.success(Map.of("name", name));
    }

    private static void byId(Invocation call) {
        String typed = call.argument(0);
        String id =
                Ids.decimal(typed.matches(BARE_HEX) ? "0x" + typed : typed, "member id", EXAMPLE);
        if (needsLookup(call)) {
            review(
                    call,
                    call.client().members().members().stream()
                            .filter(m -> m.id().equals(id))
                            .findFirst()
                            .orElseThrow(() -> unknownId(typed)),
                    typed);
        }
        awaitClients(call, member -> member.id().equals(id));
        try {
            delete(call, "delete member " + id, MemberApi.DELETE_BY_ID.at(id));
        } catch (CtlException e) {
            throw e.exit() == ExitCode.NOT_FOUND ? unknownId(typed) : e;
        }
        call.success(Map.of("member_id", id));
    }

    /** Suggests no similar name, because that would be the name of a working member. */
    private static CtlException unknownName(Invocation call, String name) {
        Members members = call.client().members();
        String unstarted =
                members.members().stream()
                        .filter(member -> member.name().isEmpty())
                        .map(member -> "'pdctl member delete id " + member.id() + "'")
                        .collect(Collectors.joining(" or "));
        return LeaderTransfer.unknownMember(
                name,
                members,
                unstarted.isEmpty()
                        ? LeaderTransfer.LISTS_MEMBERS
                        : "a member has no name until it starts; remove such a member with "
                                + unstarted);
    }

    private static CtlException unknownId(String typed) {
        return CtlException.notFound(
                "there is no member with the id " + typed,
                "'pdctl member' lists the members; write a hex id that has no letters"
                        + " with the prefix 0x");
    }

    private static boolean needsLookup(Invocation call) {
        return Confirmation.isRequired(call) || call.isDryRun();
    }

    /** Describes the removal, and then either checks it for a dry run or asks for confirmation. */
    private static void review(Invocation call, MemberApi.Member member, String expected) {
        Members members = call.client().members();
        String who = member.name().isEmpty() ? "a member that never started" : member.name();
        String effect =
                who
                        + (who.equals(members.leader()) ? ", the leader," : "")
                        + " will be removed permanently; "
                        + (members.members().size() - 1)
                        + " of "
                        + members.members().size()
                        + " members will remain";
        if (!call.isDryRun()) {
            Confirmation.require(call, effect, expected);
            return;
        }
        MemberConditions known = MemberConditions.read(call.client());
        if (known.isComplete()) {
            known.membership().checkRemoval(member.id(), known.health().unhealthyIds());
        } else {
            call.note(
                    "the quorum was not checked, because the members' health or roles"
                            + " are unavailable");
        }
        call.note(effect.replace(" will ", " would "));
    }
}
