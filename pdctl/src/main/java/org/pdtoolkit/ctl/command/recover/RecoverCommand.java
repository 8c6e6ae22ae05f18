package org.pdtoolkit.ctl.command.recover;

import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Durations;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;

/** {@code recover}: finds out what is alive and prints the steps out of an outage. */
public final class RecoverCommand {
    private static final long POLL_MILLIS = 1_000;

    private RecoverCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "recover",
                        "Prints the steps to recover a lost PD or region quorum.",
                        RecoverCommand::run)
                .option("--lost", "NAME,...", "the members that cannot return")
                .option("--inspected", "FILE", "JSON from 'pd-node storage inspect'; repeatable")
                .option("--rejoin", "NAME=HOST,...", "the members to add again")
                .option("--backup", "FILE", "the snapshot to restore if no member is left")
                .option("--initial-cluster", "LIST", "NAME=PEER_URL,... of the restored members")
                .option("--wait", "DURATION", "follow steps that the cluster completes itself")
                .about(
                        "Changes nothing. Run it again after each step to see what is"
                                + " done and what is next. The commands assume the"
                                + " unit pd-node@NAME. Exits with 0 if no step remains, 4 if no"
                                + " member responds, 6 without a PD leader, and otherwise 9.")
                .example("pdctl recover", "pdctl recover --lost pd2,pd3");
    }

    private static void run(Invocation call) {
        RecoverOptions options = RecoverOptions.of(call);
        String wait = call.option("--wait");
        long waitNanos = wait == null ? 0 : Durations.parse("--wait", wait).toNanos();
        long start = System.nanoTime();
        Plan plan = plan(call, options);
        List<Plan.Step> reported = List.of();
        while (!plan.steps(State.WAITING).isEmpty() && System.nanoTime() - start < waitNanos) {
            for (Plan.Step step : plan.steps(State.WAITING)) {
                if (!reported.contains(step)) {
                    call.session().console().note("waiting: " + step.text().split("\\. ", 2)[0]);
                }
            }
            reported = plan.steps(State.WAITING);
            call.failFastClient().pause(POLL_MILLIS);
            plan = plan(call, options);
        }
        call.show(plan);
        if (plan.situation() != Situation.HEALTHY) {
            throw CtlException.alreadyReported(plan.situation().exit());
        }
    }

    static String check(ShellCommands shell, List<Unit> rejoin) {
        return shell.pdctl("recover") + RecoverOptions.rejoinFlag(rejoin) + " --wait 5m";
    }

    private static Plan plan(Invocation call, RecoverOptions options) {
        Connection connection = call.settings().connection();
        ShellCommands shell = new ShellCommands(call);
        Survey survey = Survey.read(connection, options.inspected().values());
        Plan plan = new Plan(survey.nodes());
        plan.check(check(shell, options.rejoin()));
        if (survey.knowsLeader()) {
            withLeader(survey, options, connection, shell, plan);
        } else if (survey.reachableVoters() >= survey.quorum()) {
            plan.found(Situation.NO_LEADER, "Enough members respond, but they have no leader.");
            plan.step(
                    State.WAITING,
                    "An election takes a few seconds. If it fails, the members cannot"
                            + " reach each other's peer URLs, or their disks stall."
                            + " Do not force a new cluster; read their logs:",
                    survey.reachable().stream().map(node -> node.unit().journal()).toList());
        } else {
            new QuorumSteps(survey, options, shell, plan).add(connection.endpoints());
        }
        // After Ctrl-C, the aborted requests would look like unreachable members.
        Cancellation.check();
        return plan;
    }

    private static void withLeader(
            Survey survey,
            RecoverOptions options,
            Connection connection,
            ShellCommands shell,
            Plan plan) {
        List<Endpoint> endpoints =
                survey.voters().stream()
                        .filter(Node::reachable)
                        .flatMap(node -> Endpoint.parseList(node.clientUrl()).stream())
                        .toList();
        RegionSteps regions = null;
        try {
            regions = RegionSteps.read(new PdClient(connection.withEndpoints(endpoints)));
        } catch (CtlException e) {
            Cancellation.check();
            if (e.exit() == ExitCode.PERMISSION) {
                throw e;
            }
            if (!e.hint().contains("not bootstrapped")) {
                plan.found(
                        Situation.NO_LEADER,
                        "Raft has a leader, but no PD leader serves requests.");
                plan.warn(e.getMessage());
                plan.step(
                        State.WAITING,
                        "A PD leader should take over within seconds. Do not force a new"
                                + " cluster while a member knows a leader:"
                                + " members that pdctl cannot reach may still be running. If"
                                + " this lasts:",
                        shell.pdctl("doctor"));
                return;
            }
        }
        plan.step(State.DONE, "PD has a quorum and a leader.");
        new MemberSteps(survey, shell, connection.credentials(), plan).add(options.rejoin());
        if (regions != null) {
            regions.addTo(plan, shell);
        }
    }
}
