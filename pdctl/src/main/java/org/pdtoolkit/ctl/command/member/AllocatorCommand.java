package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Members;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.units.GoDuration;

/** {@code tso allocators}: shows and transfers the local TSO allocator of each datacentre. */
final class AllocatorCommand {
    private static final String LEADERS = "tso_allocator_leaders";
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 50;

    private AllocatorCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "allocators",
                        "Shows the local TSO allocator of each datacentre.",
                        AllocatorCommand::show)
                .readsBundle()
                .schema("tso allocators")
                .about("Local allocators exist only if enable-local-tso is set on the members.")
                .example("pdctl tso allocators", "pdctl tso allocators -o table")
                .with(
                        CommandNode.command(
                                        "transfer",
                                        "Moves a datacentre's allocator to a member.",
                                        AllocatorCommand::transfer)
                                .needsCluster()
                                .schema("success")
                                .argument("DC", "the datacentre")
                                .argument("NAME", "the target member", CompletionSource.MEMBERS)
                                .option(
                                        "--wait",
                                        "DURATION",
                                        "how long to wait for the transfer, default 10s")
                                .example("pdctl tso allocators transfer dc-1 pd2"));
    }

    private static void show(Invocation call) {
        Object tree = members(call.client());
        Object leaders = Json.field(tree, LEADERS);
        if (leaders == null) {
            call.note("there are no local TSO allocators: enable-local-tso is off");
        }
        call.show(new AllocatorView(tree));
    }

    private static Object members(PdClient client) {
        return client.json("get the members", Members.PATH);
    }

    private static void transfer(Invocation call) {
        String datacentre = call.argument(0);
        String name = call.argument(1);
        Duration wait = Poller.limit(call, DEFAULT_WAIT);
        PdClient client = call.client();
        Object before = members(client);
        if (!leaders(before).containsKey(datacentre)) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "datacentre '" + datacentre + "' has no local TSO allocator",
                    "'pdctl tso allocators' lists the allocators");
        }
        try {
            client.post(
                    "transfer the allocator of " + datacentre + " to " + name,
                    "/pd/api/v1/tso/allocator/transfer/"
                            + ApiCommands.segment(name)
                            + "?dcLocation="
                            + ApiCommands.segment(datacentre),
                    null);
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
                        () -> Json.text(leaders(members(client)).get(datacentre), "name"),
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

    private static Map<?, ?> leaders(Object members) {
        return Json.field(members, LEADERS) instanceof Map<?, ?> leaders ? leaders : Map.of();
    }

    /**
     * The allocators, one row per datacentre.
     *
     * @param members the parsed response of {@link Members#PATH}
     */
    record AllocatorView(Object members) implements TableView {

        @Override
        public Object tree() {
            Map<String, Object> tree = new LinkedHashMap<>();
            leaders(members).forEach((name, leader) -> tree.put(name.toString(), leader));
            return tree;
        }

        @Override
        public Table table() {
            List<List<String>> rows = new ArrayList<>();
            leaders(members)
                    .forEach((name, leader) -> {
                        String served = Json.text(leader, "name");
                        rows.add(
                                List.of(
                                        name.toString(),
                                        served.isEmpty() ? "(none)" : served,
                                        MemberView.urls(Json.list(leader, "client_urls")),
                                        String.join(",", membersIn(name.toString()))));
                    });
            return new Table(List.of("DATACENTRE", "SERVED BY", "CLIENT URLS", "MEMBERS"), rows);
        }

        private List<String> membersIn(String datacentre) {
            List<String> names = new ArrayList<>();
            for (Members.Member member : Members.of(members).members()) {
                if (member.dcLocation().equals(datacentre)) {
                    names.add(member.name());
                }
            }
            Collections.sort(names);
            return names;
        }
    }
}
