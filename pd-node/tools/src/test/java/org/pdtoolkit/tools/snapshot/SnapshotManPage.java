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
                        "inspect, restore or convert a snapshot of pd-node, pd-server or etcd",
                        SnapshotCommand.of(STREAMS));
        line(".SH DESCRIPTION");
        text(
                "A snapshot is the file that \\fBpdctl snapshot save\\fR saves from a"
                        + " running node. It contains all keys with their history, and the leases,"
                        + " users, roles and alarms, at one point in time. The node continues to"
                        + " serve requests while the snapshot is saved.",
                "A restored cluster has a new Raft cluster id and new member ids. It keeps PD's"
                        + " cluster id, by which the stores recognize it."
                        + " Writes made after the snapshot are lost. A snapshot"
                        + " contains no region metadata; the stores report their regions again in"
                        + " heartbeats.",
                "Before a restored PD cluster serves, its first leader moves timestamps to 600 s"
                        + " ahead of its clock, and ids and revisions to a value that follows from"
                        + " that time. It skips 100000 keyspace ids, and more for an older"
                        + " snapshot. It compacts the history, so every earlier watch ends with an"
                        + " error. Timestamps then run 10% slow until the clock has caught up.",
                "Nothing repeats if a snapshot is restored again, as long as the clocks are right."
                        + " After a newer snapshot, keyspace ids may need a margin."
                        + " \\fBrestore\\fR exits with 2 and names"
                        + " the margin to give if the clock is behind the snapshot, or if too few"
                        + " keyspace ids are left for its age. It cannot see what happened after"
                        + " the snapshot: give a margin if timestamps or ids were moved ahead"
                        + " since, by reset\\-ts, base\\-alloc\\-id or the margin of another"
                        + " restore. Give \\fB\\-\\-keyspace\\-id\\-margin\\fR if keyspaces were"
                        + " created after restoring an older snapshot than this one.",
                "With \\fB\\-\\-etcd\\-only\\fR, or without PD's records in the snapshot, nothing"
                        + " is skipped. As in etcd, revisions are then reused unless you give"
                        + " \\fB\\-\\-bump\\-revision\\fR.",
                "Settings, placement rules, keyspaces and store states"
                        + " return to their values in the snapshot. Before stores and clients"
                        + " connect, redo the changes made after the snapshot: update rules and"
                        + " settings, set GC barriers, and recreate keyspaces with their old ids."
                        + " PD withholds the GC safe point from the stores until GC has passed the"
                        + " restore; see \\fBpdctl gc\\-state hold\\fR."
                        + " Restart the stores that joined after the snapshot, so that they"
                        + " register again.",
                "The data directory may be a mount point. An existing directory is filled in place,"
                        + " and holds the file IMPORTING until it is complete.");
        line(".SH COMMANDS");
        commands.forEach(this::command);
        otherServers();
        translatedRecords();
        line(".SH SNAPSHOT FORMAT");
        text(
                "A snapshot uses version 1 of the export format in"
                        + " \\fBpd-node-storage\\fR(8). It has an empty log header, the key"
                        + " history and the replicated records, and no Raft snapshot. Zeros pad"
                        + " the content to a multiple of 512 bytes, followed by the SHA\\-256 of"
                        + " all preceding bytes (32 bytes). pdctl checks this digest; restore"
                        + " verifies everything. A snapshot of pd\\-server or etcd is a bbolt"
                        + " database with the same trailing digest.");
        environmentAndExit();
        line(".BR pd-node (8),");
        line(".BR pd-node-storage (8)");
    }

    private void otherServers() {
        line(".SH PD-SERVER AND ETCD");
        text(
                "\\fBstatus\\fR and \\fBrestore\\fR also read the snapshots of pd\\-server and of"
                        + " etcd 3.4 and later, and recognise the format by its content. They keep"
                        + " the history with its revisions, the compact revision, the leases with"
                        + " their ids, users, roles, alarms and PD's cluster id, so sessions"
                        + " continue. Each lease starts again with its full TTL."
                        + " \\fBconvert\\fR is the way back.",
                "To move a running cluster, save the snapshot after clients can no longer reach"
                        + " it, and restore with \\fB\\-\\-id\\-margin 0 \\-\\-timestamp\\-margin"
                        + " 0\\fR. The stored limits are then exact, and watches continue."
                        + " The default would move"
                        + " timestamps ten minutes ahead, which expires the locks of running"
                        + " transactions.",
                "A copy of member/snap/db has no digest and may lack the latest writes."
                        + " \\fBstatus\\fR accepts it with a warning, and \\fBrestore\\fR only with"
                        + " \\fB\\-\\-skip\\-hash\\-check\\fR. Pages and records are validated"
                        + " either way, but only the digest detects a changed value.",
                "The file is streamed; only leases, users, roles and a few of PD's records are"
                        + " held in memory. The \\fBfile\\fR backend, however, keeps all data in"
                        + " the heap, and \\fBrestore\\fR refuses to fill more than half of it. Use"
                        + " \\fB\\-\\-storage h2\\fR for a large snapshot.");
    }

    private void translatedRecords() {
        line(".SH TRANSLATED RECORDS");
        text(
                "The few records that pd\\-server and pd\\-node store differently are translated in"
                        + " one transaction at the end of the history. It adds one revision, or"
                        + " none if there is nothing to translate.");
        item(
                "Settings",
                "pd\\-server stores all values. \\fBconvert\\fR therefore stores every effective"
                        + " setting and store limit, so no default of pd\\-server applies.");
        item(
                "Settings with a TTL",
                "Translated in both directions. The TTL counts from the snapshot's last"
                        + " timestamp; a snapshot of pd\\-server has only the full TTL.");
        item(
                "Balance\\-range jobs, the maintenance task",
                "Kept in both directions. pd\\-server before 8.5.7 ignores the task.");
        item(
                "Leader priorities",
                "\\fBrestore\\fR gives each priority to the new member with the same name. After"
                        + " \\fBconvert\\fR, a priority applies only if the member keeps its id.");
        item(
                "Local TSO",
                "\\fBconvert\\fR raises the global timestamp limit to the highest local one.");
        item(
                "Audit log, election history, leader key, records of recoveries",
                "\\fBconvert\\fR deletes them. Their earlier versions stay in the history until"
                        + " it is compacted.");
        item(
                "Paused schedulers and checkers, operators",
                "Lost, as at any leader change: neither server stores them. Pause again after the"
                        + " move.");
    }

    private void item(String records, String translation) {
        line(".TP");
        line(".B " + records);
        line(translation);
    }
}
