package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.ctl.command.recover.Plan.Finding;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.MemberStates.Role;

/**
 * Plans the return of members that are down or were removed, while PD has a quorum.
 *
 * @param outdated the running members that have no data or that of a replaced history
 */
record MemberSteps(Cluster cluster, List<Unit> outdated, Plan plan) {

    void add(List<Unit> rejoin) {
        List<Node> down = new ArrayList<>(cluster.unreachable());
        boolean blocked = false;
        for (Unit unit : rejoin) {
            Optional<Node> member = find(unit);
            if (member.filter(node -> node.started() && !node.learner()).isPresent()) {
                if (member.get().reachable()) {
                    plan.step(State.DONE, unit.name() + " is a voter again.");
                }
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
        List<Node> damaged = cluster.damaged();
        damaged.forEach(this::replaceData);
        cluster.voters().stream()
                .filter(n -> n.role() == Role.LEADERLESS && !damaged.contains(n))
                .forEach(this::reconnect);
        if (cluster.isNew()) {
            plan.warn(
                    "No store has ever joined this cluster. If it should have stores, its members"
                            + " have lost their data: repair nothing, start every member whose"
                            + " disk survives, and run recover again, or else with --backup.");
        }
        if (cluster.service() == Observations.Service.EMPTY && cluster.history().isRecovery()) {
            plan.warn(
                    "The recovered data has no stores. If the cluster had any, stop the members and"
                            + " restore a backup that has them.");
        }
        if (rejoin.isEmpty() && cluster.voters().size() < 3) {
            plan.warn(
                    "With fewer than three voters, PD tolerates no failure. For the"
                            + " steps to add a removed member again, pass --rejoin NAME=HOST.");
        }
    }

    /** Finds a member by name, or by host if it was added and has not yet published its name. */
    private Optional<Node> find(Unit unit) {
        return cluster.nodes().stream()
                .filter(node -> node.name().equals(unit.name()))
                .findFirst()
                .or(() ->
                        cluster.nodes().stream()
                                .filter(node -> !node.started())
                                .filter(node -> node.unit().host().equals(unit.host()))
                                .findFirst());
    }

    private void rejoin(Unit unit, Optional<Node> member) {
        if (member.isEmpty()) {
            repair(State.NEXT, "Add " + unit.name() + " again. Its old data is set aside:", unit);
            return;
        }
        plan.act(
                State.WAITING,
                unit.name()
                        + " was added, and becomes a voter when it has started and caught"
                        + " up. If this takes long:",
                List.of(new Action.Start(unit, false), new Action.ReadLog(unit)));
        if (member.get().reachable() && member.get().started()) {
            plan.act(
                    State.OTHERWISE,
                    "If its log says that it joined as a learner, promote it:",
                    List.of(new Action.Promote(unit)));
        } else if (!member.get().reachable() && !member.get().unverified()) {
            repair(State.OTHERWISE, "If its repair was interrupted, repeat it:", unit);
        }
    }

    private void replaceData(Node node) {
        plan.found(
                Situation.MEMBERS_MISSING,
                "PD has a quorum, but the storage of " + node.name() + " is damaged.");
        repair(State.NEXT, "Repair " + node.name() + " from the others:", node.unit());
    }

    private void reconnect(Node node) {
        plan.found(
                Situation.MEMBERS_MISSING,
                "PD has a quorum, but " + node.name() + " has no contact with the leader.");
        plan.act(
                State.WAITING,
                node.name()
                        + " is running, but knows no leader. If this lasts, check that the members"
                        + " reach each other's peer URLs, and read its log:",
                List.of(new Action.ReadLog(node.unit())));
    }

    private void bringBack(Node node) {
        Unit unit = node.unit();
        plan.found(
                Situation.MEMBERS_MISSING,
                "PD has a quorum, but " + node.name() + " does not respond.");
        if (outdated.contains(unit)) {
            repair(
                    State.NEXT,
                    "Set the data of " + node.name() + " aside, and add it again:",
                    unit);
        } else if (!node.started()) {
            plan.step(
                    State.WAITING,
                    "Member %s on %s was added but has not joined yet."
                                    .formatted(node.id(), unit.host())
                            + " Start it if it is not running.");
            if (!node.unverified()) {
                plan.act(
                        State.OTHERWISE,
                        "If it was added by mistake, remove it:",
                        List.of(new Action.RemoveMember(node.id())));
            }
        } else if (node.unverified()) {
            plan.note(Finding.UNVERIFIED_MEMBERS);
            plan.warn(node.name() + ": " + node.problem());
            plan.act(
                    State.NEXT,
                    node.name()
                            + " is running, but pdctl cannot use it. Restart it if it hangs;"
                            + " otherwise check the network, and the addresses and TLS files"
                            + " given to pdctl. To read its log:",
                    List.of(new Action.ReadLog(unit)));
        } else {
            plan.warn(node.name() + ": " + node.problem());
            plan.act(
                    State.NEXT,
                    "Start " + node.name() + ", and read why it stopped:",
                    List.of(new Action.Start(unit, false), new Action.ReadLog(unit)));
            // A member that never joined a new cluster may hold the data that the others lost.
            if (!cluster.isNew() || cluster.hasJoined(node)) {
                repair(
                        State.OTHERWISE,
                        "If the data of "
                                + node.name()
                                + " is damaged or lost, repair it from the others:",
                        unit);
            }
        }
    }

    /** {@code storage repair} refuses data of another history, unless that is set aside first. */
    private void repair(State state, String text, Unit unit) {
        if (outdated.contains(unit)) {
            plan.act(state, text, repair(unit, true));
            return;
        }
        plan.act(state, text, repair(unit, false));
        if (cluster.history().isRecovery()) {
            plan.act(
                    State.OTHERWISE,
                    "If the repair reports data from before this cluster's recovery, set that data"
                            + " aside first:",
                    repair(unit, true));
        }
    }

    private List<Action> repair(Unit unit, boolean setAside) {
        List<String> endpoints =
                cluster.voters().stream()
                        .filter(node -> node.reachable() && !cluster.damaged().contains(node))
                        .map(Node::address)
                        .toList();
        List<Action> actions = new ArrayList<>(List.of(new Action.Stop(unit)));
        if (setAside) {
            actions.add(new Action.SetAside(unit, "repair-" + plan.tag()));
        }
        actions.add(new Action.Repair(unit, endpoints.isEmpty() ? cluster.addresses() : endpoints));
        actions.add(new Action.Start(unit, true));
        return actions;
    }
}
