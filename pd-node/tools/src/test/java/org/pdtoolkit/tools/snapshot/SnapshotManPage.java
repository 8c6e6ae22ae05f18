package org.pdtoolkit.tools.snapshot;

import java.util.List;
import org.pdtoolkit.tools.storage.CommandManPage;
import picocli.CommandLine.Model.CommandSpec;

/** Writes {@code pd-node-snapshot(8)} from the command model. */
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
                        "look into a saved snapshot, and found a cluster from it",
                        SnapshotCommand.of(STREAMS));
        line(".SH DESCRIPTION");
        text(
                "A snapshot is what \\fBetcdctl snapshot save\\fR saves from a running node: all"
                        + " keys with their history, leases, users, roles and alarms of one moment."
                        + " It is saved while the node goes on serving.",
                "A restored cluster is a new one, with members and ids of its own. What was written"
                        + " after the snapshot is lost, and revisions are given out again unless"
                        + " they are raised. Region data are not part of a snapshot: the stores"
                        + " report them again.",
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
                "Settings, placement rules, keyspaces, GC safe points and store states return to"
                        + " their values in the snapshot. Before stores and clients connect, repeat"
                        + " later changes of rules and settings, create later keyspaces again with"
                        + " their old ids (or a new keyspace gets the id, and the data, of a lost"
                        + " one), and set later GC barriers again. Restart stores that joined"
                        + " later, so that they register.");
        line(".SH COMMANDS");
        commands.forEach(this::command);
        line(".SH SNAPSHOT FORMAT");
        text(
                "The export format of \\fBpd-node-storage\\fR(8), version 1, with an empty log"
                        + " head, the pairs of the history and of the replicated records, and no"
                        + " snapshot inside; then zeros up to a multiple of 512 bytes; then the"
                        + " SHA\\-256 of everything before it (32 bytes). etcdctl checks the"
                        + " size, the restore all of it. Files of etcd itself (bbolt databases)"
                        + " are told apart and refused.");
        environmentAndExit();
        line(".BR pd-node (8),");
        line(".BR pd-node-storage (8),");
        line(".BR pd-storage (7)");
    }
}
