package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.units.GoDuration;

/** {@code tso allocators}: shows and transfers the local TSO allocator of each datacentre. */
final class AllocatorCommand {

    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 50;

    private AllocatorCommand() {}

    static CommandNode node() {
        CommandNode command =
                CommandNode.command(
                                "allocators",
                                "Shows the local TSO allocator of each datacenter.",
                                AllocatorCommand::show)
                        .readsBundle()
                        .schema(Allocators.class)
                        .about(
                                "Local allocators exist only if enable-local-tso is set on the"
                                        + " members.")
                        .example("pdctl tso allocators", "pdctl tso allocators -o table");
        command.subcommand(
                        "transfer",
                        "Moves a datacenter's allocator to a member.",
                        AllocatorCommand::transfer)
                .printsSuccess()
                .argument("DC", "the datacenter")
                .argument("NAME", "the target member", CompletionSource.MEMBERS)
                .option("--wait", "DURATION", "how long to wait for the transfer, default 10s")
                .example("pdctl tso allocators transfer dc-1 pd2");
        return command;
    }

    private static void show(Invocation call) {
        Members members = call.client().members();
        if (members.tsoAllocatorLeaders().isEmpty()) {
            call.note("there are no local TSO allocators: enable-local-tso is off");
        }
        call.show(new AllocatorView(members));
    }

    private static void transfer(Invocation call) {
        String datacentre = call.argument(0);
        String name = call.argument(1);
        Duration wait = Poller.limit(call, DEFAULT_WAIT);
        PdClient client = call.client();
        Members before = client.members();
        if (!before.tsoAllocatorLeaders().containsKey(datacentre)) {
            throw CtlException.notFound(
                    "datacentre '" + datacentre + "' has no local TSO allocator",
                    "'pdctl tso allocators' lists the allocators");
        }
        try {
            client.call(
                    "transfer the allocator of " + datacentre + " to " + name,
                    MemberApi.TRANSFER_ALLOCATOR
                            .at(name)
                            .query("dcLocation=" + Route.encode(datacentre)));
        } catch (CtlException e) {
            throw e.exit() == ExitCode.NOT_FOUND ? LeaderTransfer.unknownMember(call, name) : e;
        }
        await(client, datacentre, name, wait);
        if (!new AllocatorView(before).membersIn(datacentre).contains(name)) {
            call.note(
                    name
                            + " is not in datacentre "
                            + datacentre
                            + ": a member in that datacentre will take the allocator back after"
                            + " ten seconds");
        }
        call.success(Map.of("datacentre", datacentre, "member", name));
    }

    /**
     * Polls until the transfer is complete, because PD responds before it performs the transfer.
     */
    private static void await(PdClient client, String datacentre, String name, Duration wait) {
        String seen =
                Poller.until(
                        client,
                        wait,
                        POLL_MILLIS,
                        () ->
                                Optional.ofNullable(
                                                client.members()
                                                        .tsoAllocatorLeaders()
                                                        .get(datacentre))
                                        .map(MemberApi.Member::name)
                                        .orElse(""),
                        name::equals);
        if (seen.equals(name)) {
            return;
        }
        throw new CtlException(
                ExitCode.UNKNOWN_OUTCOME,
                "PD accepted the request, but "
                        + name
                        + " did not become the allocator of "
                        + datacentre
                        + " within "
                        + GoDuration.formatNanos(wait.toNanos())
                        + ": "
                        + (seen.isEmpty() ? "there is no allocator" : seen + " is the allocator"),
                "the transfer may still complete; check with 'pdctl tso allocators'");
    }

    /**
     * The allocators, one row per datacentre.
     *
     * @param members the parsed response of {@link Members#PATH}
     */
    record AllocatorView(Members members) implements TableView {

        @Override
        public Object tree() {
            return Json.tree(members.tsoAllocatorLeaders());
        }

        @Override
        public Table table() {
            List<List<String>> rows = new ArrayList<>();
            members.tsoAllocatorLeaders()
                    .forEach((name, leader) -> {
                        String served = leader.name();
                        rows.add(
                                List.of(
                                        name,
                                        served.isEmpty() ? "(none)" : served,
                                        MemberView.urls(leader.clientUrls()),
                                        String.join(",", membersIn(name))));
                    });
            return new Table(List.of("DATACENTRE", "SERVED BY", "CLIENT URLS", "MEMBERS"), rows);
        }

        private List<String> membersIn(String datacentre) {
            return members.members().stream()
                    .filter(member -> member.dcLocation().equals(datacentre))
                    .map(MemberApi.Member::name)
                    .sorted()
                    .toList();
        }
    }

    @Doc("The local TSO allocator of each datacentre.")
    private interface Allocators extends Map<String, MemberApi.Member> {}
}
