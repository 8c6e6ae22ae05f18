package org.pdtoolkit.ctl.command.doctor;

import java.time.Instant;
import java.util.List;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.ctl.cli.CheckReport;

/** Checks for the maintenance lock and the restore markers, which a failed tool leaves behind. */
record MarkerChecks(ClusterView cluster, Commands commands, CheckReport report) {
    static final String CHECK = "maintenance";

    void run() {
        for (AdminApi.Task task :
                cluster.client()
                        .find("get the maintenance task", AdminApi.TASKS)
                        .orElse(List.of())) {
            String type = task.type();
            String id = task.id();
            Instant since = Instant.ofEpochSecond(task.startTimestamp());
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

    private void marker(String name, String effect) {
        if (cluster.find("the marker " + name, AdminApi.MARKER.at(name))
                .filter(AdminApi.Marker::marked)
                .isPresent()) {
            report.warning(
                    CHECK,
                    "the marker " + name + " is set: " + effect,
                    "if no restore is running, clear the marker",
                    commands.pdctl("maintenance clear-marker", name));
        }
    }
}
