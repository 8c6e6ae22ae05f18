package org.pdtoolkit.ctl.command.migrate;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.text.Sizes;

/** {@code migrate}: checks, plans and verifies a move between pd-server and pd-node. */
public final class MigrateCommand {
    private static final String DEFAULT_HEAP = "2GiB";

    private static final long POLL_MILLIS = 1_000;

    /** Includes FAILED, because pd-server reports a lost leadership in many forms. */
    private static final Set<ExitCode> FAILOVER_EXITS =
            Set.of(
                    ExitCode.NO_LEADER,
                    ExitCode.CANNOT_CONNECT,
                    ExitCode.UNKNOWN_OUTCOME,
                    ExitCode.FAILED);

    private MigrateCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group("migrate", "Moves a cluster from pd-server to pd-node, and back.")
                        .about(
                                "Start with 'check'. The script from 'plan' makes the move, and"
                                        + " runs 'check', 'record' and 'verify' itself.")
                        .with(checkNode())
                        .with(planNode());
        group.subcommand(
                        "record", "Saves the state that 'verify' compares.", MigrateCommand::record)
                .printsSuccess()
                .argument("FILE", "the JSON file to create or replace")
                .about("Allocates one timestamp and one id.")
                .example("pdctl migrate record before.json");
        group.with(verifyNode());
        group.subcommand(
                        "leader",
                        "Prints the confirmed Raft leader, for the script from 'plan'.",
                        MigrateCommand::leader)
                .needsCluster()
                .schema(Leader.class)
                .hidden();
        return group.with(saveRegionsNode())
                .with(loadRegionsNode())
                .with(checkDiscardNode())
                .with(setPrioritiesNode())
                .with(TiupCommand.pinNode());
    }

    private static CommandNode verifyNode() {
        return CommandNode.command(
                        "verify",
                        "Compares the cluster with its state before a move.",
                        MigrateCommand::verify)
                .needsCluster()
                .schema(CheckReport.Finding[].class)
                .argument("FILE", "the file from 'migrate record'")
                .option("--wait", "DURATION", "repeat while there are differences")
                .about(
                        "The cluster id, members, stores, rules, settings, schedulers, keyspaces"
                                + " and resource groups must be equal. Safe points, timestamps and"
                                + " ids must not have gone back. Every key that had a region with"
                                + " a leader must have one again. Allocates one timestamp and one"
                                + " id. Exits with 9 if anything differs.")
                .example("pdctl migrate verify before.json");
    }

    private static CommandNode saveRegionsNode() {
        return CommandNode.command(
                        "save-regions",
                        "Saves the regions and their leaders, for the script from 'plan'.",
                        RegionTransfer::save)
                .needsCluster()
                .schema(RegionTransfer.Saved.class)
                .argument("FILE", "the file to create or replace")
                .hidden();
    }

    private static CommandNode loadRegionsNode() {
        return CommandNode.command(
                        "load-regions",
                        "Sends saved regions to the leader, for the script from 'plan'.",
                        call -> RegionTransfer.load(call, waitNanos(call)))
                .printsSuccess()
                .argument("FILE", "the file from 'migrate save-regions'")
                .option("--wait", "DURATION", "how long to wait for a leader and for the routes")
                .about("Exits with 9 if the cluster serves, but some of the routes are missing.")
                .hidden();
    }

    private static CommandNode checkDiscardNode() {
        return CommandNode.command(
                        "check-discard",
                        "Checks that new members never had a leader, for the script from 'plan'.",
                        DiscardCheck::run)
                .needsCluster()
                .schema(CheckReport.Finding[].class)
                .argument("DIR", "the directory with the members' data")
                .varargs("NAME", "the names of all members")
                .hidden();
    }

    private static CommandNode setPrioritiesNode() {
        return CommandNode.command(
                        "set-priorities",
                        "Sets recorded leader priorities again, for the script from 'plan'.",
                        call ->
                                throughFailover(
                                        call,
                                        Poller.limit(call, Duration.ZERO),
                                        () -> {
                                            setPriorities(call);
                                            return null;
                                        }))
                .printsSuccess()
                .option("--wait", "DURATION", "how long to repeat while the leader changes")
                .argument("FILE", "the file from 'migrate record'")
                .varargs("NAME", "the members to leave out")
                .hidden();
    }

    /** Priorities are stored by member id, and a restore assigns new ids. */
    private static void setPriorities(Invocation call) {
        String file = UserFiles.expandHome(call, call.argument(0));
        Map<String, ClusterRecord.Member> before =
                ClusterRecord.facts(Json.parse(JsonFile.read(file).text()), file).members();
        WriteWatch.alreadyDone();
        List<String> skipped = call.arguments().subList(1, call.arguments().size());
        for (MemberApi.Member member : call.client().members().members()) {
            String name = member.name();
            int priority = before.containsKey(name) ? before.get(name).leaderPriority() : 0;
            // A priority that has been set since the move wins.
            if (!skipped.contains(name) && priority != 0 && member.leaderPriority() == 0) {
                call.client()
                        .call(
                                "set the leader priority",
                                MemberApi.SET_PRIORITY.at(name),
                                new MemberApi.Priority(priority));
            }
        }
        call.success(Map.of());
    }

    private static long waitNanos(Invocation call) {
        return Poller.limit(call, Duration.ZERO).toNanos();
    }

    private static CommandNode checkNode() {
        return CommandNode.command(
                        "check",
                        "Reports what blocks a move and what would be lost.",
                        MigrateCommand::check)
                .needsCluster()
                .schema(CheckReport.Finding[].class)
                .option(
                        "--heap",
                        "SIZE",
                        "the heap that pd-node will have, default " + DEFAULT_HEAP)
                .option(
                        ReleaseChecks.OPTION,
                        "VERSION",
                        "the version of pd-server that the way back leads to")
                .option(MigrationScript.TIUP, "CLUSTER", "also check this cluster in TiUP")
                .option(MigrationScript.PACKAGE, "FILE", "with --tiup, pd-toolkit's TiUP package")
                .about(
                        "Changes nothing. If pd-node serves the cluster, checks the way back."
                                + " Exits with 7 if the move is blocked, and with 0 if there are"
                                + " only"
                                + " warnings. With --tiup, also reports what 'tiup"
                                + " cluster upgrade' would install after the move.")
                .example("pdctl migrate check", "pdctl migrate check --heap 8GiB");
    }

    private static CommandNode planNode() {
        return CommandNode.command(
                        "plan",
                        "Prints a Bash script that moves this cluster, and moves it back.",
                        MigrationScript::print)
                .needsCluster()
                .schema(MigrationScript.Plan.class)
                .option(
                        MigrationScript.UNIT,
                        "UNIT",
                        "pd-server's systemd unit; may contain {name}")
                .option(MigrationScript.TIUP, "CLUSTER", "the cluster's name in TiUP")
                .option(MigrationScript.PACKAGE, "FILE", "with --tiup, pd-toolkit's TiUP package")
                .about(
                        "Changes nothing. Give --unit or --tiup. The script reaches the members'"
                                + " hosts with ssh and sudo, and can be run again after an"
                                + " interruption.")
                .example(
                        "pdctl migrate plan --unit pd.service",
                        "pdctl migrate plan --tiup tidb --package pd-toolkit-0.11.0-tiup.tar.gz");
    }

    private static void check(Invocation call) {
        String heap = call.option("--heap") == null ? DEFAULT_HEAP : call.option("--heap");
        if (Sizes.bytes(heap) <= 0) {
            throw CtlException.usage(
                    "invalid --heap '" + heap + "': expected a size in MiB or GiB",
                    "for example: --heap 8GiB");
        }
        if ((call.option(MigrationScript.TIUP) == null)
                != (call.option(MigrationScript.PACKAGE) == null)) {
            throw CtlException.usage(
                    "--tiup and --package must be used together",
                    "for example: pdctl migrate check --tiup tidb --package FILE");
        }
        CheckReport report =
                new MigrationChecks(call, new LiveCluster(call)).run(Sizes.bytes(heap));
        call.show(report);
        long failed = report.count(CheckReport.Verdict.FAILED);
        if (failed > 0) {
            throw CtlException.refused(
                    "the move is blocked: " + failed + " of " + report.size() + " checks failed",
                    "follow the next steps, then run 'pdctl migrate check' again");
        }
    }

    private static void record(Invocation call) {
        GrpcDryRun.stopBefore(call, "allocate an id", "pdpb.PD/AllocID", null);
        String json = Json.pretty(ClusterRecord.read(new LiveCluster(call)));
        UserFiles.write(
                call, "cluster records", UserFiles.expandHome(call, call.argument(0)), json);
    }

    private static void verify(Invocation call) {
        String wait = call.option("--wait");
        Duration limit = Poller.limit(call, Duration.ZERO);
        String file = UserFiles.expandHome(call, call.argument(0));
        Object before = Json.parse(JsonFile.read(file).text());
        ClusterRecord.facts(before, file);
        GrpcDryRun.stopBefore(call, "allocate an id", "pdpb.PD/AllocID", null);
        CheckReport report = throughFailover(call, limit, () -> compare(call, before));
        if (report.count(CheckReport.Verdict.FAILED) > 0 && wait != null) {
            call.note(
                    "there are differences; a new leader may still be loading, so waiting up to "
                            + wait);
            report =
                    Poller.until(
                            call.client(),
                            limit,
                            POLL_MILLIS,
                            () -> throughFailover(call, limit, () -> compare(call, before)),
                            last -> last.count(CheckReport.Verdict.FAILED) == 0);
        }
        call.show(report);
        long failed = report.count(CheckReport.Verdict.FAILED);
        if (failed > 0) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    failed + " of " + report.size() + " comparisons with " + file + " failed",
                    "a change that a client made after 'migrate record' also counts as"
                            + " a difference");
        }
    }

    /** Repeats requests while the leader changes, as it does once the priorities are set. */
    private static <T> T throughFailover(Invocation call, Duration limit, Supplier<T> requests) {
        long start = System.nanoTime();
        while (true) {
            try {
                return requests.get();
            } catch (CtlException e) {
                Cancellation.check();
                if (!FAILOVER_EXITS.contains(e.exit())
                        || System.nanoTime() - start >= limit.toNanos()) {
                    throw e;
                }
                call.client().pause(POLL_MILLIS);
            }
        }
    }

    private static CheckReport compare(Invocation call, Object before) {
        LiveCluster cluster = new LiveCluster(call);
        return new RecordComparison(before, ClusterRecord.read(cluster), cluster.version()).run();
    }

    /** Prints the program, the cluster id, the leader, its term and all members on one line. */
    private static void leader(Invocation call) {
        LiveCluster cluster = new LiveCluster(call);
        MemberStates.Member leader = cluster.confirmedLeader();
        String members =
                cluster.members().stream()
                        .map(member -> member.label() + "=" + String.join(",", member.peerUrls()))
                        .collect(Collectors.joining(" "));
        String program = cluster.program().toString();
        long term = leader.status().term();
        String line = String.join(" ", program, cluster.id(), leader.name(), "" + term, members);
        call.show(
                new Summary(
                        line + "\n",
                        new Leader(program, cluster.id(), leader.name(), term, members)));
    }

    @Doc(base = Success.class)
    private record Leader(
            String program,
            String clusterId,
            String leader,
            long term,
            @Doc("NAME=PEER_URLS of each member, separated by spaces") String members) {}
}
