package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AdminApi.InvalidRecord;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.MemberStates;

/** Checks each member for internal errors, invalid stored records and a failing log. */
record FailureChecks(ClusterView cluster, Commands commands, CheckReport report) {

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

    void run() {
        int before = report.size();
        int responses = 0;
        boolean lacking = false;
        for (Map.Entry<MemberStates.Member, ClusterView.Reply<AdminApi.Failures>> entry :
                cluster.askEach(client -> client.getLocal("get the failures", AdminApi.FAILURES))
                        .entrySet()) {
            CtlException failure = entry.getValue().failure();
            if (failure == null) {
                responses++;
                AdminApi.Failures failures = entry.getValue().value();
                invalidRecords(failures.invalidRecords());
                internalErrors(entry.getKey().name(), failures.internalErrors());
                Optional.ofNullable(failures.log())
                        .ifPresent(log -> log(entry.getKey().name(), log));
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

    private void invalidRecords(List<InvalidRecord> records) {
        // List first the invalid records that block scheduling, because the list may be truncated.
        List<InvalidRecord> shown =
                records.stream()
                        .sorted(Comparator.comparing(record -> !record.blocksScheduling()))
                        .limit(RECORDS_SHOWN_MAX)
                        .toList();
        for (InvalidRecord record : shown) {
            String path = record.path();
            String finding = "invalid record " + path + ": " + record.reason();
            boolean deletable = record.deletable();
            report.add(
                    RECORDS,
                    record.blocksScheduling()
                            ? CheckReport.Verdict.FAILED
                            : CheckReport.Verdict.WARNING,
                    record.blocksScheduling() ? "scheduling is stopped by " + finding : finding,
                    deletable
                            ? "rewrite the record through its API, or delete it"
                            : "correct the record as the finding describes",
                    deletable ? List.of(commands.pdctl("unsafe delete-record", path)) : List.of());
        }
        if (records.size() > shown.size()) {
            report.warning(
                    RECORDS,
                    records.size() - shown.size() + " more records are invalid",
                    AdminApi.FAILURES + " on the leader lists them all");
        }
    }

    private void log(String member, AdminApi.LogState log) {
        List<String> findings = new ArrayList<>();
        long blockedMillis = log.blockedMs();
        if (blockedMillis > LOG_BLOCKED_MILLIS_MAX) {
            findings.add("a write to the log has been blocked for " + blockedMillis / 1_000 + " s");
        }
        Instant time = log.lastDropTime();
        if (time != null && isRecent(time)) {
            findings.add(
                    "%s log lines were dropped, including %s audit records, the last at %s"
                            .formatted(log.droppedLines(), log.droppedAuditRecords(), time));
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

    private boolean isRecent(Instant time) {
        return time.isAfter(cluster.connection().now().minus(RECENT));
    }

    private void internalErrors(String member, List<AdminApi.InternalFailure> errors) {
        for (AdminApi.InternalFailure error : errors) {
            Instant time = error.lastTime();
            if (isRecent(time)) {
                report.warning(
                        ERRORS,
                        "%s: internal error in %s (%s so far, the last at %s): %s"
                                .formatted(
                                        member,
                                        error.source(),
                                        error.count(),
                                        time,
                                        error.lastError()),
                        "this is a bug; report it with the stack trace that follows"
                                + " 'internal error' in the log of "
                                + member);
            }
        }
    }
}
