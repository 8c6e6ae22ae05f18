package org.pdtoolkit.ctl.command.recover;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.ServerProgram;

/** {@code recover}: finds out what is alive and prints the steps out of an outage. */
public final class RecoverCommand {
    private static final long POLL_MILLIS = 1_000;

    private RecoverCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "recover",
                        "Prints the steps to recover a lost PD or region quorum.",
                        RecoverCommand::run)
                .needsCluster()
                .schema(Plan.Output.class)
                .option("--lost", "NAME,...", "the members or hosts that cannot return")
                .option("--inspected", "FILE", "JSON from 'pd-node storage inspect'; repeatable")
                .option("--rejoin", "NAME=HOST,...", "the members to add again")
                .option("--backup", "FILE", "the snapshot to restore if no member is left")
                .option("--initial-cluster", "LIST", "NAME=PEER_URL,... of the restored members")
                .option("--wait", "DURATION", "follow steps that the cluster completes itself")
                .about(
                        "Changes nothing. Run it again after each step to see what is"
                                + " done and what is next. The commands assume the"
                                + " unit pd-node@NAME; for pd-server, the steps on a"
                                + " host are comments."
                                + " Exits with 0 if no step remains, 4 if no"
                                + " member responds, 6 without a PD leader, and otherwise 9.",
                        "Asks the given addresses and those in the member lists, and groups the"
                                + " members by history. Prints no command that stops a serving"
                                + " cluster with stores. A member that times out counts as gone"
                                + " only if --lost names it, and one that fails TLS or refuses"
                                + " the credentials never does.")
                .example("pdctl recover", "pdctl recover --lost pd2,pd3");
    }

    private static void run(Invocation call) {
        RecoverOptions options = RecoverOptions.of(call);
        Duration wait = Poller.limit(call, Duration.ZERO);
        List<Observed> inspected = options.readInspected(call);
        Set<Plan.Step> reported = new HashSet<>();
        Plan plan =
                Poller.until(
                        call.failFastClient(),
                        wait,
                        POLL_MILLIS,
                        () -> plan(call, options, inspected),
                        latest -> {
                            for (Plan.Step step : latest.steps(State.WAITING)) {
                                if (!wait.isZero() && reported.add(step)) {
                                    call.session()
                                            .console()
                                            .note("waiting: " + step.text().split("\\. ", 2)[0]);
                                }
                            }
                            return latest.steps(State.WAITING).isEmpty();
                        });
        call.show(plan);
        if (plan.situation() != Situation.HEALTHY) {
            throw CtlException.alreadyReported(plan.situation().exit());
        }
    }

    private static Plan plan(Invocation call, RecoverOptions options, List<Observed> inspected) {
        Connection connection = call.settings().connection();
        ShellCommands shell = new ShellCommands(call);
        Survey survey = new Survey(connection);
        Observations seen = survey.read(options, inspected);
        Map<ServerProgram, List<String>> programs = survey.programs(seen);
        ServerProgram program =
                programs.keySet().equals(Set.of(ServerProgram.PD_SERVER))
                        ? ServerProgram.PD_SERVER
                        : ServerProgram.PD_NODE;
        Plan plan =
                Verdict.of(
                        seen,
                        options,
                        new ActionCommands(shell::pdctl, connection.credentials(), program));
        if (programs.isEmpty()) {
            plan.warn(
                    "No member reports its program. The commands are for pd-node, not"
                            + " for pd-server."
                            + " Start pd-server with the tool that deployed it; if no member's data"
                            + " survives, it needs pd-recover.");
        } else if (programs.size() > 1) {
            plan.warn(
                    "The commands are for pd-node, but pd-server responds at "
                            + String.join(", ", programs.get(ServerProgram.PD_SERVER))
                            + ". One cluster cannot mix the two programs.");
        }
        survey.failures().stream().sorted().forEach(plan::warn);
        if (!plan.findings().contains(Plan.Finding.DECISION_NEEDED)) {
            survey.regions(plan.addresses()).ifPresent(regions -> regions.addTo(plan, shell));
            survey.addSites(plan, seen);
        }
        return plan;
    }
}
