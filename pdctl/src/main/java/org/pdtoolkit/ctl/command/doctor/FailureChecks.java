package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.Fields;
import org.pdtoolkit.ctl.model.MemberStates;

/** Checks each member for internal errors, invalid stored records and a failing log. */
final class FailureChecks {
    private static final String PATH = "/pd/api/v1/admin/failures";
    static final String ERRORS = "errors";
    private static final String RECORDS = "records";

    /**
     * An internal error causes a warning only if it occurred within this period. Older errors can
     * be found in the member's log.
     */
    static final Duration RECENT = Duration.ofHours(1);

    private static final String LOG = "log";

    /** The checks that read the same response as {@link #ERRORS}. */
    static final List<String> DEPENDENTS = List.of(RECORDS, LOG);

    static final long LOG_BLOCKED_MILLIS_MAX = 5_000;
    private static final int RECORDS_SHOWN_MAX = 10;

    private final ClusterView cluster;
    private final Commands commands;
    private final CheckReport report;

    FailureChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
    }

    void run() {
        int before = report.size();
        int responses = 0;
        boolean lacking = false;
        for (Map.Entry<MemberStates.Member, ClusterView.Reply<String>> entry :
                cluster.askEach(client -> client.getLocal("get the failures", PATH).body())
                        .entrySet()) {
            CtlException failure = entry.getValue().failure();
            if (failure == null) {
                responses++;
                Object failures = Json.parse(entry.getValue().value());
                invalidRecords(Fields.list(failures, "invalid_records"));
                internalErrors(entry.getKey().name(), Fields.list(failures, "internal_errors"));
                log(entry.getKey().name(), Json.field(failures, "log"));
            } else if (!failure.isMissing()) {
                report.notChecked(ERRORS, failure);
                report.blockedBy(ERRORS, DEPENDENTS);
            } else {
                lacking = true;
            }
        }
        if (lacking) {
            cluster.notReported(
                    report, ERRORS, "internal errors", "search each member's log for ERROR");
            report.blockedBy(ERRORS, DEPENDENTS);
        }
        if (responses > 0 && report.size() == before) {
            // Only the leader reads the stored records.
            report.ok(
                    ERRORS,
                    "no recent internal errors"
                            + (cluster.leader().isPresent()
                                    ? " and no invalid records"
                                    : " on the running members"));
        }
    }

    private void invalidRecords(List<?> records) {
        // List first the invalid records that block scheduling, because the list may be truncated.
        List<?> shown =
                records.stream()
                        .sorted((a, b) -> Boolean.compare(blocks(b), blocks(a)))
                        .limit(RECORDS_SHOWN_MAX)
                        .toList();
        for (Object record : shown) {
            String path = Json.text(record, "path");
            String finding = "invalid record " + path + ": " + Json.text(record, "reason");
            boolean deletable = Fields.flagOrFalse(record, "deletable");
            report.add(
                    RECORDS,
                    blocks(record) ? CheckReport.Verdict.FAILED : CheckReport.Verdict.WARNING,
                    blocks(record) ? "scheduling is stopped by " + finding : finding,
                    deletable
                            ? "rewrite the record through its API, or delete it"
                            : "correct the record as the finding describes",
                    deletable ? List.of(commands.pdctl("unsafe delete-record", path)) : List.of());
        }
        if (records.size() > shown.size()) {
            report.warning(
                    RECORDS,
                    records.size() - shown.size() + " more records are invalid",
                    "GET " + PATH + " on the leader lists them all");
        }
    }

    private static boolean blocks(Object record) {
        return Fields.flagOrFalse(record, "blocks_scheduling");
    }

    private void log(String member, Object log) {
        List<String> findings = new ArrayList<>();
        String blocked = Json.text(log, "blocked_ms");
        long blockedMillis = blocked.isEmpty() ? 0 : Long.parseLong(blocked);
        if (blockedMillis > LOG_BLOCKED_MILLIS_MAX) {
            findings.add("a write to the log has been blocked for " + blockedMillis / 1_000 + " s");
        }
        String time = Json.text(log, "last_drop_time");
        if (!time.isEmpty() && isRecent(time)) {
            findings.add(
                    "%s log lines were dropped, including %s audit records, the last at %s"
                            .formatted(
                                    Json.text(log, "dropped_lines"),
                                    Json.text(log, "dropped_audit_records"),
                                    time));
        }
        if (!findings.isEmpty()) {
            report.warning(
                    LOG,
                    member + ": " + String.join("; ", findings),
                    "check the disk of the log file, or the program that reads the standard error"
                            + " of "
                            + member
                            + ", such as journald");
        }
    }

    private boolean isRecent(String time) {
        return Instant.parse(time).isAfter(cluster.connection().now().minus(RECENT));
    }

    private void internalErrors(String member, List<?> errors) {
        for (Object error : errors) {
            String time = Json.text(error, "last_time");
            if (isRecent(time)) {
                report.warning(
                        ERRORS,
                        "%s: internal error in %s (%s so far, the last at %s): %s"
                                .formatted(
                                        member,
                                        Json.text(error, "source"),
                                        Json.text(error, "count"),
                                        time,
                                        Json.text(error, "last_error")),
                        "this is a bug; report it with the stack trace that follows"
                                + " 'internal error' in the log of "
                                + member);
            }
        }
    }
}
