package org.pdtoolkit.tools.snapshot;

import java.util.List;
import org.pdtoolkit.tools.storage.CommandManPage;
import picocli.CommandLine.Model.CommandSpec;

/** Generates {@code pd-node-snapshot(8)} from the picocli model. */
public final class SnapshotManPage extends CommandManPage {
    private SnapshotManPage() {}

    public static String text() {
        SnapshotManPage page = new SnapshotManPage();
        page.write();
        return page.written();
    }

    private void write() {
        List<CommandSpec> commands =
                begin(
                        "PD-NODE-SNAPSHOT",
                        "inspect a saved snapshot, or restore a cluster from it",
                        SnapshotCommand.of(STREAMS));
        line(".SH DESCRIPTION");
        text(
                "A snapshot is the file that \\fBpdctl snapshot save\\fR saves from a"
                        + " running node. It contains all keys with their history, and the leases,"
                        + " users, roles and alarms, at one point in time. The node continues to"
                        + " serve requests while the snapshot is saved.",
                "A restored cluster is a new cluster with new cluster and member ids."
                        + " Writes made after the snapshot are lost, and their revisions are"
                        + " reused unless you give \\fB\\-\\-bump\\-revision\\fR. A snapshot"
                        + " contains no region metadata; the stores report their regions again in"
                        + " heartbeats.",
                "The stores hold ids that were allocated after the snapshot, so the restore skips"
                        + " \\fB\\-\\-id\\-margin\\fR ids. The leader also never allocates"
                        + " at or below an id that it has seen in a heartbeat. If it sees one"
                        + " beyond the margin, it logs a warning: ids allocated until then may be"
                        + " duplicates.",
                "Timestamps continue from the clock, or from the snapshot's last timestamp plus"
                        + " \\fB\\-\\-timestamp\\-margin\\fR if that is later. They repeat only if"
                        + " both are behind the old cluster's last timestamp. If the new machines'"
                        + " clocks are behind the old ones, or timestamps were moved ahead with"
                        + " reset\\-ts, set the margin above the age of the snapshot plus any such"
                        + " move. Timestamps that are ahead of the clock run 10% slow until it has"
                        + " caught up.",
                "Settings, placement rules, keyspaces, GC safe points and store states"
                        + " return to their values in the snapshot. Before stores and clients"
                        + " connect, redo the changes made after the snapshot: update rules and"
                        + " settings, set GC barriers, and recreate keyspaces with their old ids."
                        + " Otherwise a new keyspace could get the id, and the data, of a lost"
                        + " one. Restart the stores that joined after the snapshot, so that they"
                        + " register again.");
        line(".SH COMMANDS");
        commands.forEach(this::command);
        line(".SH SNAPSHOT FORMAT");
        text(
                "A snapshot uses version 1 of the export format in"
                        + " \\fBpd-node-storage\\fR(8). It has an empty log header, the key"
                        + " history and the replicated records, and no Raft snapshot. Zeros pad"
                        + " the content to a multiple of 512 bytes, followed by the SHA\\-256 of"
                        + " all preceding bytes (32 bytes). pdctl checks this digest; restore"
                        + " verifies everything. etcd's own snapshots (bbolt databases) are"
                        + " detected and rejected.");
        environmentAndExit();
        line(".BR pd-node (8),");
        line(".BR pd-node-storage (8)");
    }
}
