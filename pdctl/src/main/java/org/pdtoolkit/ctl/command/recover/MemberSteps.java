package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Credentials;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;

/** Plans the return of members that are down or were removed, while PD has a quorum. */
final class MemberSteps {
    private final Survey survey;
    private final ShellCommands shell;
    private final Credentials login;
    private final Plan plan;

    MemberSteps(Survey survey, ShellCommands shell, Credentials login, Plan plan) {
        this.survey = survey;
        this.shell = shell;
        this.login = login;
        this.plan = plan;
    }

    void add(List<Unit> rejoin) {
        List<Node> down = new ArrayList<>(survey.unreachable());
        boolean blocked = false;
        for (Unit unit : rejoin) {
            Optional<Node> member = find(unit);
            if (member.filter(node -> node.started() && !node.learner()).isPresent()) {
                plan.step(State.DONE, unit.name() + " is a voter again.");
            } else {
                plan.found(
                        Situation.MEMBERS_MISSING,
                        "PD has a quorum, but " + unit.name() + " has not rejoined yet.");
                if (blocked) {
                    plan.step(State.LATER, "Add " + unit.name() + " again.");
                } else {
                    rejoin(unit, member);
                    member.ifPresent(down::remove);
                }
                blocked = true;
            }
        }
        down.forEach(this::bringBack);
        if (rejoin.isEmpty() && survey.voters().size() < 3) {
            plan.warn(
                    "With fewer than three voters, PD tolerates no failure. For the"
                            + " steps to add a removed member again, pass --rejoin NAME=HOST.");
        }
    }

    /** Finds a member by name, or by host if it was added and has not yet published its name. */
    private Optional<Node> find(Unit unit) {
        return survey.nodes().stream()
                .filter(node -> node.name().equals(unit.name()))
                .findFirst()
                .or(
                        () ->
                                survey.nodes().stream()
                                        .filter(
                                                node ->
                                                        !node.started()
                                                                && node.host().equals(unit.host()))
                                        .findFirst());
    }

    private void rejoin(Unit unit, Optional<Node> member) {
        if (member.isEmpty()) {
            plan.step(
                    State.NEXT,
                    "Add " + unit.name() + " again. Its old data, if any, is set aside:",
                    repair(unit));
        } else {
            plan.step(
                    State.WAITING,
                    unit.name()
                            + " was added, and becomes a voter when it has started and caught"
                            + " up. If this takes long:",
                    unit.systemctl("start"),
                    unit.journal());
        }
    }

    private void bringBack(Node node) {
        plan.found(
                Situation.MEMBERS_MISSING,
                "PD has a quorum, but " + node.name() + " does not respond.");
        if (!node.started()) {
            plan.step(
                    State.WAITING,
                    "Member "
                            + node.name()
                            + " on "
                            + node.host()
                            + " was added but has not joined yet. Start it if it is not running.");
            plan.step(
                    State.OTHERWISE,
                    "If it was added by mistake, remove it:",
                    shell.pdctl("member delete id", node.name()));
            return;
        }
        plan.warn(node.name() + ": " + node.problem());
        plan.step(
                State.NEXT,
                "Start " + node.name() + ", and read why it stopped:",
                node.unit().systemctl("start"),
                node.unit().journal());
        plan.step(
                State.OTHERWISE,
                "If the data of " + node.name() + " is damaged or lost, repair it from the others:",
                repair(node.unit()));
    }

    private List<String> repair(Unit unit) {
        String endpoints =
                survey.voters().stream()
                        .filter(Node::reachable)
                        .map(Node::clientUrl)
                        .collect(Collectors.joining(","));
        return unit.repair(endpoints, login);
    }
}
