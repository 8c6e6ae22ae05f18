package org.pdtoolkit.ctl.command.doctor;

import java.util.List;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.GcStates;
import org.pdtoolkit.ctl.text.Words;

/** Names the steps that remain after a restore or force-new-cluster, and what waits for them. */
record RecoveryChecks(ClusterView cluster, Commands commands, CheckReport report) {
    static final String CHECK = "recovery";

    private static final int KEYSPACES_SHOWN_MAX = 10;

    /**
     * Reports nothing once the GC hold has ended, because PD cannot tell when the steps are done.
     */
    void run() {
        GcApi.Hold hold = cluster.find("the hold of the GC safe point", GcApi.HOLD).orElse(null);
        if (hold == null || hold.keyspaces() == null) {
            return;
        }
        List<String> keyspaces = hold.keyspaces().stream().map(String::valueOf).toList();
        if (keyspaces.contains(Long.toString(GcStates.NO_KEYSPACE))) {
            report.warning(
                    CHECK,
                    "PD was recovered at "
                            + hold.since()
                            + ", and may lack changes that TiKV and TiDB remember",
                    "restart the stores whose address or labels PD has lost,"
                            + " and repeat lost changes in TiDB with ALTER RESOURCE"
                            + " GROUP, ALTER PLACEMENT POLICY and SET TIFLASH REPLICA;"
                            + " see 'After a restore' in the backup guide");
        } else if (!keyspaces.isEmpty()) {
            report.warning(
                    CHECK,
                    "the GC safe point is still withheld only for "
                            + Words.count(keyspaces.size(), "keyspace")
                            + ": "
                            + String.join(
                                    ", ",
                                    keyspaces.subList(
                                            0, Math.min(keyspaces.size(), KEYSPACES_SHOWN_MAX))),
                    "run GC there; the other keyspaces are not affected",
                    commands.pdctl("gc-state hold"));
        }
    }
}
