package org.pdtoolkit.ctl.command.recover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;

/**
 * Plans the recovery of a lost PD quorum. Prefers what loses the least: starting members, then
 * force-new-cluster on the newest log, then a restore. The last two need the user's decision.
 */
final class QuorumSteps {
    private final Survey survey;
    private final RecoverOptions options;
    private final ShellCommands shell;
    private final Plan plan;

    QuorumSteps(Survey survey, RecoverOptions options, ShellCommands shell, Plan plan) {
        this.survey = survey;
        this.options = options;
        this.shell = shell;
        this.plan = plan;
    }

    /**
     * Adds the steps.
     *
     * @param endpoints the addresses that the user gave, which are all that is known if no member
     *     responds
     */
    void add(List<Endpoint> endpoints) {
        if (survey.reachable().isEmpty()) {
            plan.found(Situation.NO_MEMBER_RESPONDS, "No member responds.");
        } else {
            plan.found(
                    Situation.PD_QUORUM_LOST,
                    "PD has lost its quorum: "
                            + survey.reachableVoters()
                            + " of "
                            + survey.voters().size()
                            + " voters respond, and "
                            + survey.quorum()
                            + " are needed.");
        }
        if (!survey.failure().isEmpty()) {
            plan.warn(survey.failure());
        }
        Optional<Node> survivor = newest(survey.nodes());
        if (survivor.isEmpty()) {
            withoutSurvivor(endpoints);
            return;
        }
        if (options.backup() != null) {
            plan.warn(
                    "--backup is ignored: the data of "
                            + survivor.get().name()
                            + " survives and is probably newer.");
        }
        requireValidLost();
        long possible = survey.voters().stream().filter(node -> !isLost(node)).count();
        if (possible >= survey.quorum()) {
            bringBack(survivor.get());
        } else {
            force(survivor.get());
        }
    }

    /**
     * Returns the member with the most up-to-date log by Raft's rule: the higher last term, then
     * the higher last index. A learner wins only if its log is newer than every voter's.
     */
    static Optional<Node> newest(List<Node> nodes) {
        List<Node> known = nodes.stream().filter(node -> node.log() != null).toList();
        Comparator<Node.Log> byLog =
                known.stream().allMatch(node -> node.log().exact())
                        ? Comparator.comparingLong(Node.Log::lastTerm)
                                .thenComparingLong(Node.Log::lastIndex)
                        : Comparator.comparingLong(Node.Log::commitIndex);
        return known.stream()
                .max(
                        Comparator.comparing(Node::log, byLog)
                                .thenComparing(node -> !node.learner())
                                .thenComparing(Node::reachable)
                                .thenComparing(Node::name, Comparator.reverseOrder()));
    }

    private boolean isLost(Node node) {
        return options.lost().contains(node.name());
    }

    private void requireValidLost() {
        for (String name : options.lost()) {
            if (survey.unreachable().stream().noneMatch(node -> node.name().equals(name))) {
                boolean responds =
                        survey.reachable().stream().anyMatch(node -> node.name().equals(name));
                throw CtlException.usage(
                        "invalid --lost '"
                                + name
                                + "': "
                                + (responds ? "the member responds" : "no such member"),
                        "the members that do not respond are "
                                + Survey.names(survey.unreachable()));
            }
        }
    }

    private void bringBack(Node survivor) {
        List<Node> down = survey.voters().stream().filter(node -> !node.reachable()).toList();
        List<String> commands = new ArrayList<>();
        for (Node node : down) {
            if (!node.problem().isEmpty()) {
                plan.warn(node.name() + ": " + node.problem());
            }
            if (node.started() && !isLost(node)) {
                commands.add(node.unit().systemctl("start"));
                commands.add(node.unit().journal());
            }
        }
        plan.step(
                State.NEXT,
                "Bring back "
                        + (survey.quorum() - survey.reachableVoters())
                        + " of "
                        + Survey.names(down)
                        + ", which loses nothing. Check the hosts and the network, start the"
                        + " members, and read why they stopped:",
                commands);
        String lost = down.stream().map(Node::name).collect(Collectors.joining(","));
        plan.step(
                State.OTHERWISE,
                "Only if they cannot return, declare them lost. The cluster can then continue from "
                        + survivor.name()
                        + ", without the writes that "
                        + survivor.name()
                        + " has not received:",
                shell.pdctl("recover")
                        + RecoverOptions.flag("--lost", lost)
                        + options.inspectedFlags());
    }

    private void force(Node survivor) {
        List<Node> others = survey.nodes().stream().filter(node -> !node.equals(survivor)).toList();
        warnBeforeForce(others);
        plan.step(
                State.NEXT,
                "Make sure that "
                        + Survey.names(others)
                        + " cannot run with the old data. If a host does not respond, power it"
                        + " off or disconnect it:",
                others.stream()
                        .filter(Node::started)
                        .map(node -> node.unit().systemctl("disable --now"))
                        .toList());
        plan.step(
                State.NEXT,
                "Make "
                        + survivor.name()
                        + " the only member, by one start with force-new-cluster. It has the"
                        + " newest known log ("
                        + survivor.log().text()
                        + "):",
                survivor.unit().forceNewCluster());
        List<Unit> rejoin =
                others.stream()
                        .filter(node -> node.started() && !node.learner())
                        .map(Node::unit)
                        .toList();
        plan.step(
                State.LATER,
                "Add the other voters again, one at a time, on repaired or new hosts.");
        plan.step(
                State.LATER,
                "Save a new backup with 'pdctl snapshot save'. Older ones do not cover"
                        + " the ids that are skipped now.");
        plan.check(RecoverCommand.check(shell, rejoin));
    }

    private void warnBeforeForce(List<Node> others) {
        List<Node> silent =
                others.stream().filter(node -> node.log() == null && node.started()).toList();
        if (!silent.isEmpty()) {
            plan.warn(
                    Survey.names(silent)
                            + " may only be cut off from this machine and still serve stores."
                            + " Forcing a new cluster would"
                            + " then leave two PDs that issue conflicting ids and timestamps.");
            List<String> commands = new ArrayList<>();
            StringBuilder again = new StringBuilder(shell.pdctl("recover"));
            again.append(RecoverOptions.flag("--lost", String.join(",", options.lost())));
            again.append(options.inspectedFlags());
            for (Node node : silent) {
                String file = "./" + node.name().replace('/', '_') + ".json";
                commands.add(node.unit().inspect(file));
                again.append(RecoverOptions.flag("--inspected", file));
            }
            commands.add(again.toString());
            plan.step(
                    State.OPTIONAL,
                    "A stopped member may have a newer log. If its disk is readable,"
                            + " compare it first; leave out the other members:",
                    commands);
        }
        if (survey.reachable().stream().anyMatch(node -> !node.log().exact())) {
            plan.warn(
                    "Not every member reports its last log entry, so the logs are"
                            + " compared by commit index. The commands are for"
                            + " pd-node; pd-server needs its own --force-new-cluster and"
                            + " pd-recover.");
        }
        List<Node> learners = others.stream().filter(Node::learner).toList();
        if (!learners.isEmpty()) {
            plan.warn(
                    "Learners are removed too. Afterwards, run 'pd-node storage repair' for "
                            + Survey.names(learners)
                            + ".");
        }
    }

    private void withoutSurvivor(List<Endpoint> endpoints) {
        if (options.backup() != null) {
            restore();
            return;
        }
        List<String> status = new ArrayList<>();
        List<String> guessed = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            String url = endpoint.base();
            if (!ShellCommands.host(url).isEmpty()) {
                status.add(
                        ShellCommands.ssh(
                                ShellCommands.host(url), "systemctl status \"pd-node@*\""));
                guessed.add(
                        "pd"
                                + (guessed.size() + 1)
                                + "="
                                + url.replaceFirst("(:\\d+)?(/[^:]*)?$", "")
                                + ":2380");
            }
        }
        plan.step(
                State.NEXT,
                "Check the addresses and TLS files given to pdctl. Then start every"
                        + " member whose disk survives; one is enough to avoid a restore:",
                status);
        plan.step(
                State.OTHERWISE,
                "If no member's data survives, restore the newest backup. Put in its"
                        + " file name, and the members' real names and peer URLs:",
                shell.pdctl("recover --backup pd.snapshot")
                        + RecoverOptions.flag("--initial-cluster", String.join(",", guessed)));
    }

    private void restore() {
        List<Unit> units = new ArrayList<>();
        List<String> members = new ArrayList<>();
        options.initialCluster()
                .forEach(
                        (name, urls) -> {
                            units.add(new Unit(name, ShellCommands.host(urls.get(0))));
                            urls.forEach(url -> members.add(name + "=" + url));
                        });
        // A new token gives a new Raft cluster id, so that an old member cannot take part.
        String token = "restored-" + Instant.now().getEpochSecond();
        List<String> build = new ArrayList<>();
        for (Unit unit : units) {
            String urls = String.join(",", options.initialCluster().get(unit.name()));
            build.addAll(unit.restore(options.backup(), urls, String.join(",", members), token));
        }
        plan.warn(
                "Rules, settings, keyspaces and GC safe points return to their values"
                        + " in the backup. If they changed since, stop TiKV and its clients"
                        + " first.");
        plan.step(
                State.NEXT,
                "Check the backup:",
                "pd-node snapshot status " + ShellCommands.quoted(options.backup()));
        plan.step(
                State.NEXT,
                "Stop all old members. If a host does not respond, power it off or disconnect it:",
                units.stream().map(unit -> unit.systemctl("stop")).toList());
        plan.step(
                State.NEXT,
                "Build the data directories. Take all commands from this output, because"
                        + " the token must match. Old directories are kept:",
                build);
        plan.step(
                State.NEXT,
                "Start the members:",
                units.stream().map(unit -> unit.systemctl("enable --now")).toList());
    }
}
