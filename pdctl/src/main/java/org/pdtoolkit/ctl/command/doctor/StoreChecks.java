package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.CheckReport.Verdict;
import org.pdtoolkit.ctl.model.RefusedStore;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreLiveness.State;
import org.pdtoolkit.ctl.model.UnregisteredStores;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.store.StoreAssessment;

/**
 * Checks the stores: registration, heartbeats, the GC hold, free space, and the progress of their
 * removal.
 */
record StoreChecks(
        ClusterView cluster, StoreLiveness stores, Commands commands, CheckReport report) {
    static final String STORES = "stores";
    private static final String GC = "gc";
    static final String SPACE = "space";
    private static final String SCALE_IN = "scale-in";

    /** More silent stores than this get one step together, instead of a command each. */
    private static final int DELETIONS_MAX = 5;

    /**
     * Runs the checks.
     *
     * @param regionsHaveQuorum whether every region is known to have a quorum; otherwise deleting a
     *     store cannot move its peers, and is not advised
     */
    void run(boolean regionsHaveQuorum) {
        stores.refused().forEach(this::refused);
        report.attempt(STORES, this::unregistered);
        if (stores.allSilent()) {
            report.failed(
                    STORES,
                    "no heartbeats from any "
                            + (stores.in(State.LIVE).isEmpty() ? "" : "TiKV ")
                            + "store, which suggests that they cannot reach PD: "
                            + Words.stores(stores.in(State.SILENT)),
                    StoreLiveness.ALL_SILENT_STEP);
        } else {
            report.attempt(STORES, () -> heartbeats(regionsHaveQuorum));
        }
        report.attempt(GC, this::gcHold);
        report.attempt(SPACE, this::space);
        for (long id : stores.states().keySet()) {
            if (isOffline(id)) {
                report.attempt(SCALE_IN, () -> removal(id));
            }
        }
    }

    /**
     * A refused store that the cluster does not need is only a warning: it may have been stopped.
     */
    private void refused(RefusedStore store) {
        boolean needed = stores.lockedOut().stream().anyMatch(store::is);
        report.add(
                STORES,
                needed ? Verdict.FAILED : Verdict.WARNING,
                store.finding(),
                store.nextStep(),
                List.of());
    }

    private void unregistered() {
        cluster.find("the stores", UnregisteredStores.ROUTE)
                .map(UnregisteredStores::of)
                .filter(unregistered -> !unregistered.ids().isEmpty())
                .ifPresent(found ->
                        report.failed(STORES, found.finding(), UnregisteredStores.RESTART));
    }

    private void gcHold() {
        GcApi.Hold hold = cluster.find("the hold of the GC safe point", GcApi.HOLD).orElse(null);
        if (hold == null || !hold.held()) {
            return;
        }
        List<Long> running = Objects.requireNonNullElse(hold.storesNotRestarted(), List.of());
        report.warning(
                GC,
                "PD has withheld the GC safe point from the stores since its recovery at "
                        + hold.since()
                        + ", because the stored value may be below theirs; they collect no new"
                        + " garbage",
                "wait until GC advances the safe point past that time: with TiDB, about"
                        + " tidb_gc_life_time, unless 'pdctl service-gc-safepoint' shows an older"
                        + " barrier. Or "
                        + (running.isEmpty() ? "" : "restart " + Words.stores(running) + " and ")
                        + "end the hold",
                commands.pdctl("gc-state hold release"));
    }

    private boolean isOffline(long id) {
        return stores.get(id).isOffline();
    }

    private List<Long> staying(State state) {
        return stores.in(state).stream().filter(id -> !isOffline(id)).toList();
    }

    /** Reports the silent stores that are in maintenance as a warning, and returns the others. */
    private List<Long> withoutPlannedStops(List<Long> silent, boolean regionsHaveQuorum) {
        if (silent.isEmpty() || !regionsHaveQuorum) {
            return silent;
        }
        List<Long> planned =
                silent.stream().filter(cluster.storesInMaintenance()::containsKey).toList();
        if (!planned.isEmpty()) {
            report.warning(
                    STORES,
                    "no heartbeats from " + Words.stores(planned) + ", in maintenance",
                    "start " + Words.stores(planned) + " when the work is done");
        }
        return silent.stream().filter(id -> !planned.contains(id)).toList();
    }

    private void reportSilent(List<Long> silent, boolean regionsHaveQuorum) {
        String finding =
                "no heartbeats from "
                        + Words.stores(silent)
                        + (silent.size() == 1 ? " at " + stores.get(silent.get(0)).address() : "");
        String start = "start " + Words.stores(silent);
        long up = stores.tikvIn(State.LIVE).stream().filter(id -> !isOffline(id)).count();
        if (!regionsHaveQuorum) {
            report.failed(
                    STORES,
                    finding,
                    start + "; do not delete a store while regions may lack a quorum");
        } else if (up < cluster.maxReplicas()
                && !Collections.disjoint(silent, stores.tikvIn(State.SILENT))) {
            report.failed(
                    STORES,
                    finding,
                    start
                            + ". To replace a lost store, add a new one first: max-replicas is "
                            + cluster.maxReplicas());
        } else if (silent.size() > DELETIONS_MAX) {
            report.failed(
                    STORES,
                    finding,
                    "look for a common cause, such as a lost zone, and start them."
                            + " Delete a store only if it is lost for good");
        } else {
            List<String> deletions =
                    silent.stream()
                            .map(id -> commands.pdctl("store delete", Long.toUnsignedString(id)))
                            .toList();
            report.add(
                    STORES,
                    Verdict.FAILED,
                    finding,
                    start
                            + ". If a store is lost for good, delete it, so that PD replaces"
                            + " its peers now",
                    deletions);
        }
    }

    private void heartbeats(boolean regionsHaveQuorum) {

        List<Long> stopped = new ArrayList<>(staying(State.SILENT));
        stopped.removeAll(stores.lockedOut());
        List<Long> silent = withoutPlannedStops(stopped, regionsHaveQuorum);
        int up = staying(State.LIVE).size();
        if (!silent.isEmpty()) {
            reportSilent(silent, regionsHaveQuorum);
        }
        if (!stores.stalled().isEmpty()) {
            report.failed(
                    STORES,
                    Words.stores(stores.stalled())
                            + ": stalled, with is_busy and a slow score of 100; peers there do"
                            + " not vote",
                    StoreLiveness.STALLED_STEP);
        }
        List<Long> returning =
                staying(State.LIVE).stream()
                        .filter(id -> !stores.stopped(id))
                        .filter(id -> stores.assess(id).is(StoreAssessment.State.CATCHING_UP))
                        .toList();
        if (!returning.isEmpty()) {
            report.warning(
                    STORES,
                    Words.stores(returning) + ": catching up after a restart",
                    "wait up to five minutes before you stop another store");
        }
        if (!staying(State.UNKNOWN).isEmpty()) {
            report.warning(
                    STORES,
                    "the PD leader has no heartbeat yet from "
                            + Words.stores(staying(State.UNKNOWN)),
                    "run doctor again in a minute");
        }
        long leaving = stores.states().keySet().stream().filter(this::isOffline).count();
        report.okIfSilent(
                STORES,
                up
                        + " of "
                        + (up + leaving)
                        + " stores are up"
                        + (leaving == 0 ? "" : ", " + leaving + " being removed"));
    }

    private void space() {
        double ratio = cluster.schedule().lowSpaceRatio();
        List<Long> low = new ArrayList<>();
        List<Long> full = new ArrayList<>();
        double most = -1;
        for (long id : staying(State.LIVE)) {
            double used = stores.get(id).usedShare();
            if (!Double.isNaN(used)) {
                most = Math.max(most, used);
                if (stores.assess(id).is(StoreAssessment.State.FULL)) {
                    full.add(id);
                } else if (used > ratio) {
                    low.add(id);
                }
            }
        }
        String step =
                "free disk space there, such as logs, or add stores; PD moves regions to"
                        + " the stores that have room";
        if (!full.isEmpty()) {
            report.failed(
                    SPACE,
                    "the disk is full on "
                            + Words.stores(full)
                            + "; writes to its regions may fail",
                    step);
        }
        if (!low.isEmpty()) {
            report.warning(
                    SPACE,
                    "disk usage is above low-space-ratio ("
                            + ratio
                            + ") on "
                            + Words.stores(low)
                            + "; PD moves no regions there",
                    step);
        }
        if (most >= 0) {
            report.okIfSilent(
                    SPACE, "the fullest store uses " + Math.round(100 * most) + "% of its disk");
        }
    }

    private void removal(long id) {
        String name = Long.toUnsignedString(id);
        String left = Words.count(stores.get(id).regionCount(), "region") + " left";
        List<Finding> explanation =
                cluster.find("the explanation of a store", SchedulingApi.EXPLAIN_STORE.at(id))
                        .orElse(List.of());
        Obstacles obstacles = new Obstacles();
        obstacles.addAll(explanation);
        List<String> causes = explanation.stream().map(Finding::cause).toList();
        if (!obstacles.isEmpty()) {
            obstacles.warn(
                    report,
                    SCALE_IN,
                    "the removal of store " + name + " is stuck with " + left,
                    commands);
        } else if (causes.contains("remaining")
                ? causes.contains("moving") || !causes.contains("no-operator")
                : hasSpeed(name)) {
            report.ok(SCALE_IN, "store " + name + " is being removed; " + left);
        } else if (causes.contains("remaining")) {
            report.warning(
                    SCALE_IN,
                    "the removal of store " + name + " makes no progress, with " + left,
                    "see why no operator is created",
                    commands.pdctl("explain store", name));
        } else {
            report.warning(
                    SCALE_IN,
                    "the removal of store " + name + " shows no progress, with " + left,
                    "check that other stores can take the peers: their labels, free"
                            + " space and store limits. To keep the store",
                    commands.pdctl("store cancel-delete", name));
        }
    }

    /** Asks an original PD, which does not explain stores, whether the removal advances. */
    private boolean hasSpeed(String store) {
        return cluster.find("the progress", StoreApi.PROGRESS.query("id=" + store))
                .filter(progress -> progress.currentSpeed() > 0)
                .isPresent();
    }
}
