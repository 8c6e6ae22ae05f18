package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.recover.Observations.Log;
import org.pdtoolkit.ctl.command.recover.Plan.Finding;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.NoResponse;

/**
 * Plans the recovery of a lost PD quorum. Prefers starting members, which loses nothing, to
 * force-new-cluster on the newest log, which needs the user's decision.
 *
 * @param foreign the running members that have no data or that of another history
 * @param empty those of them that have bootstrapped an empty cluster
 * @param unlisted the silent addresses that belong to no member of the cluster
 */
record QuorumSteps(
        Cluster cluster,
        List<Unit> foreign,
        List<Unit> empty,
        List<NoResponse> unlisted,
        RecoverOptions options,
        Plan plan) {

    void add() {
        if (cluster.reachable().isEmpty() && foreign.isEmpty()) {
            plan.found(Situation.NO_MEMBER_RESPONDS, "No member responds.");
        } else if (!cluster.damaged().isEmpty()) {
            plan.found(
                    Situation.PD_QUORUM_LOST,
                    "PD has no quorum, and the storage of %s is damaged."
                            .formatted(Cluster.names(cluster.damaged())));
        } else {
            plan.found(
                    Situation.PD_QUORUM_LOST,
                    "PD has lost its quorum: %d of %d voters respond, and %d are needed."
                            .formatted(
                                    cluster.intactVoters(),
                                    cluster.voters().size(),
                                    cluster.quorum()));
        }
        requireValidLost();
        cluster.unreachable().forEach(node -> plan.warn(node.name() + ": " + node.problem()));
        List<Node> moved = cluster.nodes().stream().filter(Node::moved).toList();
        if (!moved.isEmpty()) {
            plan.note(Finding.MEMBERS_MOVED);
            plan.warn(
                    "The addresses of "
                            + Cluster.names(moved)
                            + " have changed. If other members have moved too, pass their new"
                            + " addresses to pdctl, which knows only the old ones.");
        }
        if (cluster.history().isPendingRestore()) {
            plan.warn(
                    "The restore has not had a leader yet. If it was interrupted, repeat it with"
                            + " --backup and --initial-cluster.");
        }
        addSteps();
    }

    private void addSteps() {
        Node intact =
                newest(cluster.nodes().stream().filter(node -> !node.damaged()).toList())
                        .orElse(null);
        Optional<RescueSteps> rescue = RescueSteps.of(cluster, intact, plan);
        String survivor =
                rescue.map(steps -> steps.copy().name())
                        .orElse(intact == null ? null : intact.name());
        long possible =
                cluster.voters().stream().filter(node -> !isLost(node) && !node.damaged()).count();
        List<Node> unread =
                cluster.unreachable().stream()
                        .filter(node -> node.log() == null && !isLost(node))
                        .toList();
        if (blockedByRunningProcess()) {
            plan.note(Finding.UNVERIFIED_MEMBERS);
        } else if (survivor == null || possible >= cluster.quorum()) {
            bringBack(survivor);
        } else if (!unread.isEmpty()) {
            plan.act(
                    State.NEXT,
                    "The newest log may be on "
                            + Cluster.names(unread)
                            + ", which --lost does not name. Start every member that can return:",
                    start(unread));
            offerLost(survivor);
        } else if (rescue.isPresent()) {
            rescue.get().add(foreign, options);
        } else {
            force(intact);
        }
    }

    /** Adds the step for processes that may be serving members, and returns whether any runs. */
    private boolean blockedByRunningProcess() {
        List<Node> unverified = cluster.nodes().stream().filter(Node::unverified).toList();
        List<String> names = new ArrayList<>(unverified.stream().map(Node::name).toList());
        unlisted.stream()
                .filter(silence -> silence.evidence() == NoResponse.Evidence.RUNNING)
                .map(NoResponse::url)
                .distinct()
                .forEach(names::add);
        if (!names.isEmpty()) {
            plan.act(
                    State.NEXT,
                    "pdctl cannot use "
                            + String.join(", ", names)
                            + ", but a running member is not lost and may be serving. Restart a"
                            + " member that hangs; otherwise correct the network, or the addresses"
                            + " and TLS files given to pdctl"
                            + (unverified.isEmpty() ? "." : ". To read the logs:"),
                    unverified.stream().map(node -> new Action.ReadLog(node.unit())).toList());
        }
        return !names.isEmpty();
    }

    /**
     * Returns the member with the most up-to-date log by Raft's rule: the higher last term, then
     * the higher last index. A learner wins only if its log is newer than every voter's.
     */
    static Optional<Node> newest(List<Node> nodes) {
        List<Node> known = nodes.stream().filter(node -> node.log() != null).toList();
        Comparator<Log> byLog =
                known.stream().allMatch(node -> node.log().exact())
                        ? Comparator.comparingLong(Log::lastTerm).thenComparingLong(Log::lastIndex)
                        : Comparator.comparingLong(Log::commitIndex);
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
            if (Stream.concat(cluster.unreachable().stream(), cluster.damaged().stream())
                    .noneMatch(node -> node.name().equals(name))) {
                boolean responds =
                        cluster.reachable().stream().anyMatch(node -> node.name().equals(name));
                throw CtlException.usage(
                        "invalid --lost '"
                                + name
                                + "': "
                                + (responds ? "the member responds" : "no such member"),
                        "the members that do not respond are "
                                + Cluster.names(cluster.unreachable()));
            }
        }
    }

    private void bringBack(String survivor) {
        List<Node> down = cluster.voters().stream().filter(node -> !node.reachable()).toList();
        List<Node> replaced = down.stream().filter(node -> foreign.contains(node.unit())).toList();
        plan.act(
                State.NEXT,
                "Bring back "
                        + (cluster.quorum() - cluster.intactVoters())
                        + " of "
                        + Cluster.names(down)
                        + ", which loses nothing. "
                        + (replaced.isEmpty()
                                ? ""
                                : "If the data of "
                                        + Cluster.names(replaced)
                                        + " is on a volume that is not mounted, stop the member,"
                                        + " mount the volume and start the member. ")
                        + "Check the hosts and the network, start the members that are down, and"
                        + " read the logs:",
                start(down));
        if (survivor != null) {
            offerLost(survivor);
        }
    }

    private List<Action> start(List<Node> down) {
        List<Action> actions = new ArrayList<>();
        for (Node node : down) {
            if (node.started() && !isLost(node)) {
                if (!foreign.contains(node.unit())) {
                    actions.add(new Action.Start(node.unit(), false));
                }
                actions.add(new Action.ReadLog(node.unit()));
            }
        }
        return actions;
    }

    private void offerLost(String survivor) {
        List<String> lost = cluster.unreachable().stream().map(Node::name).toList();
        plan.act(
                State.OTHERWISE,
                "Only if they cannot return, declare them lost. The cluster can then continue"
                        + " from %1$s, without the writes that %1$s has not received:"
                                .formatted(survivor),
                List.of(new Action.Rerun(options.withLost(lost))));
    }

    private void force(Node survivor) {
        List<Node> others = cluster.nodes().stream().filter(n -> !n.equals(survivor)).toList();
        warnBeforeForce(others);
        List<Action> stop = new ArrayList<>();
        Stream.concat(others.stream().filter(Node::started).map(Node::unit), foreign.stream())
                .distinct()
                .forEach(unit -> stop.add(new Action.Stop(unit)));
        plan.act(
                State.NEXT,
                "Make sure that "
                        + Cluster.names(others)
                        + " cannot run with the old data. If a host does not respond, power it"
                        + " off or disconnect it:",
                stop);
        if (!empty.isEmpty()) {
            plan.act(
                    State.NEXT,
                    "Set the data of the empty cluster aside:",
                    empty.stream()
                            .map(unit -> new Action.SetAside(unit, "force-" + plan.tag()))
                            .toList());
        }
        // The tag stays the same while the survivor's data does, so two plans force only once.
        // Two restores of one backup are identical until they have a leader, so add the time.
        String unnamed =
                survivor.id() + (cluster.history().isPendingRestore() ? "-" + plan.tag() : "");
        Log log = survivor.log();
        String tag =
                "%s-%d-%d"
                        .formatted(
                                cluster.history().id().isEmpty() ? unnamed : cluster.history().id(),
                                log.lastTerm(),
                                Math.max(log.lastIndex(), log.commitIndex()));
        plan.act(
                State.NEXT,
                "Make "
                        + survivor.name()
                        + " the only member, by one start with force-new-cluster. It has the"
                        + " newest known log ("
                        + log.text()
                        + "):",
                survivor.reachable()
                        ? List.of(new Action.Force(survivor.unit(), tag))
                        : List.of(
                                new Action.Force(survivor.unit(), tag),
                                new Action.Start(survivor.unit(), true)));
        plan.step(
                State.LATER,
                "Add the other voters again, one at a time, on repaired or new hosts.");
        plan.step(State.LATER, RestoreSteps.afterwards(plan));
        plan.check(
                others.stream()
                        .filter(node -> node.started() && !node.learner())
                        .map(Node::unit)
                        .toList());
    }

    private void warnBeforeForce(List<Node> others) {
        List<Node> silent =
                others.stream()
                        .filter(node -> node.log() == null && node.started())
                        .filter(node -> !foreign.contains(node.unit()))
                        .toList();
        if (!silent.isEmpty()) {
            plan.warn(
                    Cluster.names(silent)
                            + " may only be cut off from this machine and still serve stores."
                            + " Forcing a new cluster would"
                            + " then leave two PDs that issue conflicting ids and timestamps.");
            plan.act(
                    State.OPTIONAL,
                    "A stopped member may have a newer log. If its disk is readable,"
                            + " compare it first; leave out the other members:",
                    options.inspect(silent.stream().map(Node::unit).toList()));
        }
        if (cluster.nodes().stream().anyMatch(node -> node.log() != null && !node.log().exact())) {
            plan.warn(
                    "Not every member reports its last log entry, so the logs are"
                            + " compared by commit index.");
        }
        List<Node> learners = others.stream().filter(Node::learner).toList();
        if (!learners.isEmpty()) {
            plan.warn(
                    "Learners are removed too. Afterwards, "
                            + (plan.isPdServer()
                                    ? "join again with "
                                    : "run 'pd-node storage repair' for ")
                            + Cluster.names(learners)
                            + ".");
        }
    }
}
