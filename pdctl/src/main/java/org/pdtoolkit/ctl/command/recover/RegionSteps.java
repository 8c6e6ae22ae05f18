package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.RecoveryProgress;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.RegionQuorum;
import org.pdtoolkit.ctl.client.StoreLiveness;
import org.pdtoolkit.ctl.command.recover.Plan.Situation;
import org.pdtoolkit.ctl.command.recover.Plan.State;

/**
 * Plans the recovery of regions without a quorum, and checks its result.
 *
 * @param holes the number of key ranges that no region covers
 */
record RegionSteps(RegionQuorum quorum, RecoveryProgress progress, long holes) {
    private static final String UNSAFE = "unsafe remove-failed-stores";

    static RegionSteps read(PdClient client) {
        // Read the progress first, so that the regions are at least as new as a finished recovery.
        RecoveryProgress progress =
                new RecoveryProgress(
                        client.get("get the recovery progress", RecoveryProgress.PATH).body());
        RegionQuorum quorum = RegionQuorum.read(client);
        String holes = client.get("get the range holes", "/pd/api/v1/regions/range-holes").body();
        return new RegionSteps(
                quorum, progress, Json.parse(holes) instanceof List<?> list ? list.size() : 0);
    }

    void addTo(Plan plan, ShellCommands shell) {
        boolean finished = progress.state() == RecoveryProgress.State.FINISHED;
        List<Long> silent = quorum.stores().in(StoreLiveness.State.SILENT);
        if (progress.state() == RecoveryProgress.State.RUNNING) {
            plan.found(Situation.REGION_QUORUM_LOST, "Unsafe recovery is running.");
            plan.step(
                    State.WAITING,
                    progress.latest() + ". For details:",
                    shell.pdctl(UNSAFE + " show"));
        } else if (!silent.isEmpty() && (quorum.lost() > 0 || (holes > 0 && quorum.settled()))) {
            bringBack(plan, shell, silent);
        } else if (quorum.lost() > 0 && !finished) {
            plan.found(Situation.REGION_QUORUM_LOST, lostText());
            String cause =
                    progress.state() == RecoveryProgress.State.FAILED
                            ? progress.latest() + ". "
                            : "";
            plan.step(
                    State.NEXT,
                    cause
                            + "The lost stores are already removed, but the regions are not"
                            + " recovered. Run the recovery again:",
                    remove(shell));
        } else {
            if (finished) {
                plan.step(State.DONE, "Unsafe recovery has finished.");
            }
            confirm(plan, shell);
            if (finished) {
                afterRecovery(plan, shell);
            }
        }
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

    private void bringBack(Plan plan, ShellCommands shell, List<Long> silent) {
        plan.found(Situation.REGION_QUORUM_LOST, lostText());
        if (progress.state() == RecoveryProgress.State.FAILED) {
            plan.warn(progress.latest());
        }
        List<String> stores = new ArrayList<>();
        for (long id : silent) {
            String address =
                    Json.text(Json.field(quorum.stores().stores().get(id), "store"), "address");
            stores.add("store " + Long.toUnsignedString(id) + " at " + address);
        }
        plan.step(
                State.NEXT,
                "Start these stores or restore their network, which loses nothing: "
                        + String.join(", ", stores)
                        + ".");
        if (!quorum.settled()) {
            plan.step(
                    State.WAITING,
                    "The new PD leader is waiting for the other stores' heartbeats.");
            return;
        }
        plan.step(
                State.OTHERWISE,
                "Only if they cannot return, make sure that they stay off, and remove"
                        + " them. The last writes of these regions may be lost."
                        + " The command lists every store that is down, because the recovery"
                        + " waits for all others:",
                remove(shell));
    }

    /** Returns the command for all dead stores, including those that an earlier attempt removed. */
    private String remove(ShellCommands shell) {
        StoreLiveness stores = quorum.stores();
        SortedSet<Long> ids = new TreeSet<>(Long::compareUnsigned);
        ids.addAll(quorum.failedStores());
        ids.addAll(stores.in(StoreLiveness.State.SILENT));
        for (long id : stores.in(StoreLiveness.State.TOMBSTONE)) {
            if (JsonNumbers.unsigned(Json.field(stores.stores().get(id), "status"), "region_count")
                    > 0) {
                ids.add(id);
            }
        }
        return shell.pdctl(UNSAFE, ids(ids, ","));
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
                            + " key ranges have no region yet. After a restore, restart the"
                            + " stores that joined after the backup. To list the ranges:",
                    shell.pdctl("region range-holes"));
        } else {
            plan.step(State.WAITING, quorum.lost() + " recovered regions have not reported yet.");
        }
    }

    private void afterRecovery(Plan plan, ShellCommands shell) {
        plan.warn("Never start a removed store with its old data.");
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
