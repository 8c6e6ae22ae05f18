package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.command.recover.Observations.Log;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.OnlyCopy;

/**
 * Plans the rescue of data that is only in the memory of a damaged member. Such a member cannot be
 * forced, because a restart needs its files, so its snapshot is restored instead.
 *
 * @param copy the newest data of the cluster
 */
record RescueSteps(Cluster cluster, OnlyCopy copy, Plan plan) {

    /** Adds the steps that save each only copy. Every plan begins with them. */
    static void save(List<Cluster> clusters, Plan plan) {
        for (Cluster cluster : clusters) {
            for (OnlyCopy copy : cluster.group().onlyCopies()) {
                plan.warn(copy.name() + ": " + copy.damage());
                if (copy.encrypted()) {
                    plan.warn(
                            copy.name()
                                    + " is encrypted, but "
                                    + copy.file()
                                    + " will not be; delete that file after the recovery");
                }
                plan.act(
                        State.NEXT,
                        ("The storage of %1$s is damaged, and its memory may hold the only copy."
                                        + " If files were only moved, move them back: %1$s then"
                                        + " exits, and a restart loses nothing. Otherwise save and"
                                        + " verify a snapshot. Do not stop or restart %1$s until"
                                        + " both commands have succeeded:")
                                .formatted(copy.name()),
                        List.of(
                                new Action.Save(copy.saveCommand(), copy.address(), copy.file()),
                                new Action.CheckBackup(copy.file())));
            }
        }
    }

    /**
     * Returns the rescue if a damaged member has data that the best intact member lacks.
     *
     * @param intact the member with the newest log that can be forced; may be {@code null}
     */
    static Optional<RescueSteps> of(Cluster cluster, Node intact, Plan plan) {
        return cluster.damaged().stream()
                .flatMap(node ->
                        cluster.group().onlyCopies().stream()
                                .filter(copy -> copy.address().equals(node.address()))
                                .filter(copy -> !covers(intact, node, copy)))
                .max(Comparator.comparingLong(OnlyCopy::index))
                .map(copy -> new RescueSteps(cluster, copy, plan));
    }

    /** An uncommitted entry of an earlier term may differ from the one that the copy contains. */
    private static boolean covers(Node intact, Node damaged, OnlyCopy copy) {
        if (intact == null) {
            return false;
        }
        Log log = intact.log();
        return log.commitIndex() >= copy.index()
                || damaged.log() != null
                        && damaged.log().exact()
                        && log.lastTerm() >= damaged.log().lastTerm()
                        && log.lastIndex() >= copy.index();
    }

    /**
     * Adds the steps up to the restore. The damaged members stop last: a plan that is made in
     * between must still see them, or it would continue from older data.
     *
     * @param foreign the running members that have no data or that of another history
     */
    void add(List<Unit> foreign, RecoverOptions options) {
        List<Unit> older =
                Stream.concat(
                                cluster.nodes().stream()
                                        .filter(node -> !node.damaged() && node.log() != null)
                                        .map(Node::unit),
                                foreign.stream())
                        .distinct()
                        .toList();
        if (!older.isEmpty()) {
            List<Action> aside = new ArrayList<>();
            for (Unit unit : older) {
                aside.add(new Action.Stop(unit));
                aside.add(new Action.SetAside(unit, "rescue-" + plan.tag()));
            }
            plan.act(
                    State.NEXT,
                    "Stop the members that lack the data of "
                            + copy.name()
                            + ", and set their data aside:",
                    aside);
        }
        RecoverOptions restore = options.forRestoreOf(copy.file(), cluster.peerUrls());
        List<Node> omitted =
                cluster.nodes().stream()
                        .filter(n -> n.started() && !restore.initialCluster().containsKey(n.name()))
                        .toList();
        if (!omitted.isEmpty()) {
            plan.warn(
                    "pdctl cannot read the peer URLs of %s. Add them to --initial-cluster."
                            .formatted(Cluster.names(omitted)));
        }
        List<Action> stops = new ArrayList<>();
        cluster.damaged().forEach(node -> stops.add(new Action.Stop(node.unit())));
        stops.add(new Action.Rerun(restore));
        plan.act(
                State.NEXT,
                "Only after %s is saved and verified, stop %s and restore that file:"
                        .formatted(copy.file(), Cluster.names(cluster.damaged())),
                stops);
        plan.check(restore);
    }
}
