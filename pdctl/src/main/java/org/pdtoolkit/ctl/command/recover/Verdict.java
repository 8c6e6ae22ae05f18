package org.pdtoolkit.ctl.command.recover;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Observations.Service;
import org.pdtoolkit.ctl.command.recover.Plan.Finding;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.NoResponse;

/**
 * Decides what to do about PD's members. A pure function, which does not depend on the order of the
 * observations.
 *
 * <p>The steps work on one history: the one that has replaced all others. If there is none, or
 * another may be serving, the operator has to decide, and no step changes anything. The exception
 * is an empty cluster that was bootstrapped beside a member with data. In every case, the first
 * steps save the data that is only in a damaged member's memory.
 */
public final class Verdict {
    private static final String MOVE_NEEDS_QUORUM =
            "pd-server cannot change peer URLs without a quorum. Start the members at the old"
                    + " addresses, and move one at a time.";

    private final Observations seen;
    private final RecoverOptions options;
    private final List<Cluster> clusters;
    private final Plan plan;

    private Verdict(Observations seen, RecoverOptions options, ActionCommands commands) {
        this.seen = seen;
        this.options = options;
        clusters = Cluster.of(seen);
        plan = new Plan(clusters, seen.now(), commands);
    }

    /**
     * Returns the plan for the members.
     *
     * @throws CtlException if {@code --lost} names an unknown or a responding member, or {@code
     *     --inspected} a directory that cannot be attributed to any cluster
     */
    public static Plan of(Observations seen, RecoverOptions options, ActionCommands commands) {
        Verdict verdict = new Verdict(seen, options, commands);
        verdict.decide();
        verdict.clusters.forEach(cluster -> cluster.group().refusals().forEach(verdict.plan::warn));
        return verdict.plan;
    }

    private void decide() {
        plan.check(options.rejoin());
        checkDirectories();
        RescueSteps.save(clusters, plan);
        List<Cluster> withData = clusters.stream().filter(c -> !c.group().blank()).toList();
        if (withData.isEmpty()
                || options.backup() != null && withData.stream().allMatch(Cluster::isExpendable)) {
            new RestoreSteps(seen, clusters, options, plan).add();
            return;
        }
        Optional<Cluster> current = newest(withData).filter(this::prevails);
        if (current.isPresent()) {
            follow(current.get());
        } else if (!rescueFromEmptyCluster(withData)) {
            askForDecision();
        }
    }

    private boolean prevails(Cluster cluster) {
        return others(cluster).stream()
                .allMatch(old -> (old.yields() || !old.mayServe()) && cluster.mayStop(old));
    }

    private void workOn(Cluster cluster) {
        plan.workOn(cluster);
        unlisted(cluster).forEach(silence -> plan.warn(silence.message()));
        if (!cluster.possiblyMoved().isEmpty()) {
            plan.warn(
                    "The addresses of "
                            + String.join(", ", cluster.possiblyMoved())
                            + " seem to have changed. "
                            + (cluster.hasQuorum()
                                    ? "If so, run 'pdctl member update NAME --peer-urls URLS'."
                                    : MOVE_NEEDS_QUORUM));
        }
        if (options.backup() != null) {
            plan.warn(
                    "--backup is ignored: the data of "
                            + cluster.group().found()
                            + " survives and is probably newer.");
        }
    }

    /** Returns the silent addresses that belong to no member of the cluster. */
    private List<NoResponse> unlisted(Cluster cluster) {
        return seen.silent().stream()
                .filter(silence -> !cluster.lists(silence.url()))
                .sorted(Comparator.comparing(NoResponse::url).thenComparing(NoResponse::message))
                .toList();
    }

    private List<Unit> runningBeside(Cluster cluster) {
        return others(cluster).stream().flatMap(old -> old.running().stream()).distinct().toList();
    }

    private void checkDirectories() {
        seen.members().stream()
                .filter(Observed::removed)
                .map(member -> removed(member.report()))
                .sorted()
                .forEach(plan::warn);
        for (Cluster cluster : clusters) {
            for (MemberReport report : cluster.group().reports()) {
                if (report.running() || cluster.group().members().stream().anyMatch(report::isOf)) {
                    continue;
                }
                if (cluster.nodes().isEmpty()) {
                    throw CtlException.usage(
                            report.source()
                                    + " belongs to member "
                                    + report.identity().memberId()
                                    + ", which is not in this cluster",
                            "pass only directories of current members to --inspected");
                }
                plan.warn(removed(report));
            }
        }
    }

    private static String removed(MemberReport report) {
        return report.source()
                + " is ignored: member "
                + report.identity().memberId()
                + " was removed from its cluster, which has continued without it.";
    }

    private static Optional<Cluster> newest(List<Cluster> all) {
        return all.stream()
                .filter(a -> all.stream().allMatch(b -> a.equals(b) || a.replaces(b)))
                .findFirst();
    }

    private List<Cluster> others(Cluster cluster) {
        return clusters.stream().filter(other -> !other.equals(cluster)).toList();
    }

    private void follow(Cluster cluster) {
        workOn(cluster);
        List<Unit> outdated = runningBeside(cluster);
        if (!outdated.isEmpty()) {
            String names = String.join(", ", outdated.stream().map(Unit::name).toList());
            plan.note(Finding.SEVERAL_HISTORIES);
            plan.found(
                    Situation.MEMBERS_MISSING,
                    "PD has a quorum, but the data of " + names + " is outdated or missing.");
            plan.act(
                    State.NEXT,
                    "Stop "
                            + names
                            + ", whose data is missing or is not that of "
                            + cluster.group().label()
                            + ":",
                    outdated.stream().map(Action.Stop::new).toList());
        }
        if (!cluster.hasQuorum()) {
            withoutQuorum(cluster, List.of());
            return;
        }
        for (Node node : cluster.damaged()) {
            plan.warn(node.name() + ": " + cluster.group().storageDamage().get(node.id()));
        }
        if (cluster.group().isContested()) {
            plan.found(
                    Situation.NO_LEADER,
                    "The members refuse clients: an older cluster calls them.");
            plan.step(
                    State.NEXT,
                    "Add the client URLs of the old members to PD_ADDR, and run recover again. The"
                            + " logs of these members name the caller.");
        } else if (cluster.service() == Service.NONE && cluster.group().leaderLoad().isPresent()) {
            plan.found(
                    Situation.NO_LEADER,
                    "The leader " + cluster.group().leaderLoad().get().text() + ".");
            plan.step(
                    State.WAITING, "PD has a quorum, so " + MemberIdentity.RegionLoad.ADVICE + ".");
        } else if (cluster.service() == Service.NONE) {
            plan.found(Situation.NO_LEADER, "Raft has a leader, but no PD leader serves requests.");
            plan.step(
                    State.WAITING,
                    "A PD leader should take over within seconds. Do not force a new cluster while"
                            + " a member knows a leader: members that pdctl cannot reach may still"
                            + " be running. If this lasts:",
                    plan.pdctl("doctor"));
        } else {
            plan.step(State.DONE, "PD has a quorum and a leader.");
            if (!updateUrls(cluster, Situation.MEMBERS_MISSING)) {
                new MemberSteps(cluster, outdated, plan).add(options.rejoin());
            }
        }
    }

    private void withoutQuorum(Cluster cluster, List<Unit> empty) {
        boolean majority = cluster.intactVoters() >= cluster.quorum();
        if (majority && updateUrls(cluster, Situation.NO_LEADER)) {
            return;
        }
        List<Node> denied = cluster.reachable().stream().filter(Node::unverified).toList();
        if (!denied.isEmpty()) {
            plan.note(Finding.UNVERIFIED_MEMBERS);
            plan.found(Situation.NO_LEADER, "No quorum is confirmed, and some states are unknown.");
            denied.forEach(node -> plan.warn(node.name() + ": " + node.problem()));
            plan.step(
                    State.NEXT,
                    "pdctl cannot read the state of "
                            + Cluster.names(denied)
                            + ". Use a certificate or user with the reader role, or restart a"
                            + " member that hangs. Do not force a new cluster before then.");
        } else if (majority) {
            plan.found(Situation.NO_LEADER, "Enough members respond, but they have no leader.");
            plan.act(
                    State.WAITING,
                    "An election takes a few seconds. If it fails, the members cannot reach each"
                            + " other's peer URLs, or their disks stall. Do not force a new"
                            + " cluster; read their logs:",
                    cluster.reachable().stream().map(n -> new Action.ReadLog(n.unit())).toList());
        } else if (cluster.mayServe()) {
            plan.found(Situation.NO_LEADER, "A member names a leader, but no quorum confirms it.");
            plan.step(
                    State.WAITING,
                    "A member notices a lost quorum within seconds. Do not force a new cluster"
                            + " before then: members that pdctl cannot reach may be running.");
        } else {
            new QuorumSteps(
                            cluster,
                            runningBeside(cluster),
                            empty,
                            unlisted(cluster),
                            options,
                            plan)
                    .add();
        }
    }

    /** Adds the step for members that run at new addresses, and returns whether there are any. */
    private boolean updateUrls(Cluster cluster, Situation situation) {
        List<Node> moved = cluster.nodes().stream().filter(Node::moved).toList();
        if (moved.isEmpty()) {
            return false;
        }
        plan.note(Finding.MEMBERS_MOVED);
        plan.found(situation, "The addresses of " + Cluster.names(moved) + " have changed.");
        String cause = "The members have their data, but the cluster dials the old peer URLs. ";
        String store = "Store the new ones, which loses nothing:";
        if (cluster.group().reports().stream()
                .noneMatch(report -> report.identity().history().origin().isEmpty())) {
            List<Action> update = List.of(new Action.UpdateUrls(cluster.addresses()));
            plan.act(State.NEXT, cause + store, update);
        } else if (cluster.hasQuorum()) {
            plan.step(State.NEXT, cause + store, moved.stream().map(this::updateOne).toList());
        } else {
            plan.step(State.NEXT, cause + MOVE_NEEDS_QUORUM);
        }
        return true;
    }

    private String updateOne(Node node) {
        return plan.pdctl("member update")
                + " "
                + ShellCommands.quoted(node.name())
                + RecoverOptions.flag("--peer-urls", String.join(",", node.movedTo()));
    }

    /** Handles members that lost their disks and bootstrapped a new cluster beside a survivor. */
    private boolean rescueFromEmptyCluster(List<Cluster> withData) {
        List<Cluster> serving = clusters.stream().filter(Cluster::mayServe).toList();
        if (serving.size() != 1) {
            return false;
        }
        Cluster empty = serving.get(0);
        Cluster survivor =
                newest(withData.stream().filter(c -> !c.equals(empty)).toList()).orElse(null);
        if (survivor == null
                || !empty.isNew()
                || !others(survivor).stream().allMatch(survivor::mayStop)
                || empty.hasClusterIdOf(survivor)
                || survivor.startedAfter(empty)
                        && !survivor.history().isRecovery()
                        && !survivor.history().origin().equals("upgrade")) {
            return false;
        }
        workOn(survivor);
        plan.note(Finding.SEVERAL_HISTORIES);
        plan.note(Finding.EMPTY_CLUSTER);
        plan.found(
                Situation.PD_QUORUM_LOST,
                "The serving cluster is new and has no stores. The earlier cluster has lost its"
                        + " quorum, and its data is on "
                        + survivor.group().found()
                        + ".");
        plan.warn(
                "Do not repair or wipe "
                        + survivor.group().found()
                        + ". The members of the new cluster started without data.");
        withoutQuorum(survivor, empty.running());
        return true;
    }

    private void askForDecision() {
        List<Cluster> serving = clusters.stream().filter(Cluster::hasQuorum).toList();
        plan.workOn(serving.isEmpty() ? clusters.get(0) : serving.get(0));
        seen.silent().stream().map(NoResponse::message).sorted().forEach(plan::warn);
        plan.note(Finding.SEVERAL_HISTORIES);
        plan.note(Finding.DECISION_NEEDED);
        plan.found(
                serving.isEmpty() ? Situation.NO_LEADER : Situation.MEMBERS_MISSING,
                "The members belong to %d histories, of which %s."
                        .formatted(
                                clusters.size(),
                                serving.size() > 1
                                        ? serving.size() + " serve"
                                        : serving.isEmpty() ? "none serves" : "one serves"));
        if (serving.size() > 1) {
            plan.warn(
                    "Clusters that serve the same stores issue conflicting ids and timestamps, so"
                            + " decide now. The newer history need not have the newer data: a"
                            + " cluster that served throughout a restore has later writes.");
        }
        if (clusters.stream().anyMatch(cluster -> cluster.history().isPendingRestore())) {
            plan.warn(
                    "A restore that has not begun has only the data of its backup. Prefer a member"
                            + " whose data survives; if there is none, restore all members from"
                            + " one file with --backup.");
        }
        plan.act(
                State.NEXT,
                "Decide which history the stores use. Stop the members of the others and keep"
                        + " their data, or leave out the addresses and files of another cluster."
                        + " No command is printed for this, because it could stop the wrong one."
                        + (serving.isEmpty() ? "" : " To compare the stores:"),
                serving.stream().map(c -> new Action.ListStores(c.addresses())).toList());
    }
}
