package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.RecoveryProgress;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.model.RefusedStore;
import org.pdtoolkit.ctl.model.RegionQuorum;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.model.UnregisteredStores;
import org.pdtoolkit.ctl.text.Words;

/**
 * Plans the recovery of regions without a quorum, and checks its result.
 *
 * @param holes the number of key ranges that no region covers
 */
record RegionSteps(
        RegionQuorum quorum,
        RecoveryProgress progress,
        long holes,
        UnregisteredStores unregistered) {
    private static final String UNSAFE = "unsafe remove-failed-stores";

    static RegionSteps read(PdClient client) {
        // Read the progress first, so that the regions are at least as new as a finished recovery.
        RecoveryProgress progress =
                new RecoveryProgress(
                        client.call("get the recovery progress", AdminApi.RECOVERY).body());
        StoreApi.Stores stores = client.get("get the stores", StoreStatus.ALL);
        RegionQuorum quorum = RegionQuorum.read(client, StoreLiveness.of(client, stores));
        long holes = client.get("get the range holes", RegionApi.HOLES).size();
        if (holes > 0) {
            // Only then does it matter whether the server tracks unregistered stores at all.
            stores = client.get("get the stores", UnregisteredStores.ROUTE);
        }
        return new RegionSteps(quorum, progress, holes, UnregisteredStores.of(stores));
    }

    private RegionVerdict.Facts facts() {
        StoreLiveness stores = quorum.stores();
        SortedSet<Long> tombstones = new TreeSet<>(Long::compareUnsigned);
        tombstones.addAll(quorum.failedStores());
        tombstones.removeAll(stores.in(StoreLiveness.State.SILENT));
        for (long id : stores.in(StoreLiveness.State.TOMBSTONE)) {
            // PD does not count the peers of the regions that it lacks.

            if (holes > 0 || stores.get(id).regionCount() > 0) {
                tombstones.add(id);
            }
        }
        return new RegionVerdict.Facts(
                progress.state(),
                quorum.settled(),
                quorum.lost(),
                holes,
                stores.in(StoreLiveness.State.SILENT),
                List.copyOf(tombstones),
                unregistered,
                stores.lockedOut());
    }

    void addTo(Plan plan, ShellCommands shell) {
        if (quorum.stores().allSilent()
                && unregistered.ids().isEmpty()
                && progress.state() != RecoveryProgress.State.RUNNING) {
            plan.found(
                    Situation.REGIONS_UNCONFIRMED,
                    (quorum.stores().in(StoreLiveness.State.LIVE).isEmpty() ? "No" : "No TiKV")
                            + " store sends heartbeats. The stores may run and serve, but cannot"
                            + " reach PD.");
            plan.step(
                    State.NEXT,
                    "To lose nothing, "
                            + StoreLiveness.ALL_SILENT_STEP
                            + ". The present client URLs:",
                    shell.pdctl("member"));
            return;
        }
        if (restartStalled(plan)) {
            return;
        }
        RegionVerdict verdict = RegionVerdict.decide(facts());
        if (quorum.stores().tikvIn(StoreLiveness.State.LIVE).isEmpty()) {
            // Only a TiKV store can lead a recovered region.
            verdict = new RegionVerdict(verdict.action(), List.of());
        }
        switch (verdict.action()) {
            case WAIT_FOR_RECOVERY -> {
                plan.found(Situation.REGION_QUORUM_LOST, "Unsafe recovery is running.");
                plan.step(
                        State.WAITING,
                        progress.latest() + ". For details:",
                        shell.pdctl(UNSAFE + " show"));
            }
            case REGISTER_STORES -> {
                plan.found(Situation.REGIONS_UNCONFIRMED, unregistered.finding() + ".");
                plan.step(
                        State.NEXT,
                        unregistered.finding()
                                + ". To lose nothing, "
                                + UnregisteredStores.RESTART
                                + ".");
                bringBack(plan, shell, verdict);
            }
            case START_STORES -> {
                plan.found(Situation.REGION_QUORUM_LOST, lostText());
                bringBack(plan, shell, verdict);
            }
            case RUN_AGAIN -> runAgain(plan, shell, verdict);
            case CONFIRM -> {
                boolean finished = progress.state() == RecoveryProgress.State.FINISHED;
                if (finished) {
                    plan.step(State.DONE, "Unsafe recovery has finished.");
                }
                confirm(plan, shell);
                quorum.stores().refused().forEach(store -> plan.warn(describe(store)));
                if (finished) {
                    afterRecovery(plan, shell);
                }
            }
        }
    }

    /**
     * Adds the step for stalled stores, if regions are unavailable. Unsafe recovery would wait for
     * the reports of these stores, and cannot remove them while they send heartbeats.
     */
    private boolean restartStalled(Plan plan) {
        List<Long> stalled = quorum.stores().stalled();
        if (stalled.isEmpty()
                || quorum.lost() + holes == 0
                || progress.state() == RecoveryProgress.State.RUNNING) {
            return false;
        }
        plan.found(Situation.REGION_QUORUM_LOST, lostText());
        plan.step(
                State.NEXT,
                "Raft has stalled on "
                        + Words.stores(stalled)
                        + ". To lose nothing, "
                        + StoreLiveness.STALLED_STEP
                        + ".");
        return true;
    }

    private void runAgain(Plan plan, ShellCommands shell, RegionVerdict verdict) {
        plan.found(Situation.REGION_QUORUM_LOST, lostText());
        String cause =
                progress.state() == RecoveryProgress.State.FAILED ? progress.latest() + ". " : "";
        if (verdict.remove().isEmpty()) {
            plan.warn(cause + "The regions are not recovered.");
            withheld(plan, shell);
            return;
        }
        plan.step(
                State.NEXT,
                cause
                        + "The lost stores are already removed, but the regions are not"
                        + " recovered. Run the recovery again:",
                shell.pdctl(UNSAFE, ids(verdict.remove(), ",")));
    }

    private String lostText() {
        if (quorum.lost() == 0) {
            return "Stores are down, and " + holes + " key ranges have no region.";
        }
        return "Regions without a quorum: "
                + quorum.lost()
                + ", such as region "
                + ids(quorum.examples(), ", ")
                + ".";
    }

    private void bringBack(Plan plan, ShellCommands shell, RegionVerdict verdict) {
        if (progress.state() == RecoveryProgress.State.FAILED) {
            plan.warn(progress.latest());
        }
        List<Long> lockedOut = quorum.stores().lockedOut();
        for (RefusedStore store : quorum.stores().refused()) {
            plan.step(State.NEXT, describe(store));
        }
        List<String> stores = new ArrayList<>();
        for (long id : quorum.stores().in(StoreLiveness.State.SILENT)) {
            StoreStatus store = quorum.stores().get(id);
            if (!lockedOut.contains(id)) {
                stores.add(store.name() + " at " + store.address());
            }
        }
        if (!stores.isEmpty()) {
            plan.step(
                    State.NEXT,
                    "Start these stores or restore their network, which loses nothing: "
                            + String.join(", ", stores)
                            + ".");
        }
        if (!verdict.remove().isEmpty()) {
            plan.step(
                    State.OTHERWISE,
                    "Only if they cannot return, make sure that they stay off, and remove"
                            + " them. The last writes of these regions may be lost."
                            + " The command lists every store that is down, because the recovery"
                            + " waits for all others:",
                    shell.pdctl(UNSAFE, ids(verdict.remove(), ",")));
        } else if (unregistered.connected().isEmpty() && lockedOut.isEmpty()) {
            withheld(plan, shell);
        }
    }

    private static String describe(RefusedStore store) {
        return store.finding() + ". To lose nothing, " + store.nextStep() + ".";
    }

    /** Explains why unsafe recovery is not offered. */
    private void withheld(Plan plan, ShellCommands shell) {
        if (!quorum.settled()) {
            plan.step(
                    State.WAITING,
                    "The new PD leader is waiting for the other stores' heartbeats.");
            return;
        }
        if (quorum.stores().tikvIn(StoreLiveness.State.LIVE).isEmpty()) {
            plan.step(State.OTHERWISE, "Unsafe recovery needs a running TiKV store; add one.");
            return;
        }
        plan.step(
                State.OTHERWISE,
                "Unsafe recovery creates empty regions for the key ranges without a region, and"
                        + " they may be on stores that PD has no record of. Before you run it,"
                        + " check that every TiKV process is in this list, and restart the others:",
                shell.pdctl("store"));
    }

    private void confirm(Plan plan, ShellCommands shell) {
        if (quorum.settled() && quorum.lost() == 0 && holes == 0) {
            plan.step(State.DONE, "Every region has a quorum, and the regions cover all keys.");
            return;
        }
        plan.found(Situation.REGIONS_UNCONFIRMED, "Not all stores and regions have reported yet.");
        if (!quorum.settled()) {
            String stores = ids(quorum.stores().in(StoreLiveness.State.UNKNOWN), ", ");
            plan.step(
                    State.WAITING, "The PD leader has no heartbeat yet from store " + stores + ".");
        } else if (holes > 0) {
            plan.step(
                    State.WAITING,
                    holes
                            + " key ranges have no region yet. After a restore, TiKV takes up"
                            + " to two minutes to report them; also start the stores that joined"
                            + " after the backup. To list the ranges:",
                    shell.pdctl("region range-holes"));
        } else {
            plan.step(State.WAITING, quorum.lost() + " recovered regions have not reported yet.");
        }
    }

    private void afterRecovery(Plan plan, ShellCommands shell) {
        plan.step(
                State.OPTIONAL,
                "The recovered regions may lack their last writes. List the affected"
                        + " tables and check them, in TiDB with ADMIN CHECK TABLE:",
                shell.pdctl(UNSAFE + " show"));
        plan.step(
                State.OPTIONAL,
                "Replace the lost stores, and check that the regions get all their replicas back:",
                shell.pdctl("doctor"));
    }

    private static String ids(Collection<Long> ids, String separator) {
        return ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(separator));
    }
}
