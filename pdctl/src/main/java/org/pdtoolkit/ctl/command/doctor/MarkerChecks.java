package org.pdtoolkit.ctl.command.doctor;

import java.time.Instant;
import java.util.List;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.Fields;

/** Checks for the maintenance lock and the restore markers, which a failed tool leaves behind. */
final class MarkerChecks {
    static final String CHECK = "maintenance";

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;

    MarkerChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        for (Object task : tasks()) {
            String type = Json.text(task, "type");
            String id = Json.text(task, "id");
            Instant since = Instant.ofEpochSecond(Fields.unsignedOrZero(task, "start_timestamp"));
            report.warning(
                    CHECK,
                    "the maintenance task "
                            + type
                            + " "
                            + id
                            + " has held the lock since "
                            + since
                            + ", so no other task can start",
                    "if the task is over, end it",
                    commands.pdctl("maintenance delete", type, id));
        }
        marker("snapshot-recovering", "a TiKV that starts now enters recovery mode");
        marker("pitr-restore-mode", "tools assume that a point-in-time restore is running");
        report.okIfSilent(CHECK, "no maintenance task or restore is in progress");
    }

    private List<?> tasks() {
        return Fields.items(
                cluster.client().find("get the maintenance task", "/pd/api/v2/maintenance"));
    }

    private void marker(String name, String effect) {
        if (Fields.flagOrFalse(
                cluster.find("the marker " + name, "admin/cluster/markers/" + name), "marked")) {
            report.warning(
                    CHECK,
                    "the marker " + name + " is set: " + effect,
                    "if no restore is running, clear the marker",
                    commands.pdctl("maintenance clear-marker", name));
        }
    }
}
