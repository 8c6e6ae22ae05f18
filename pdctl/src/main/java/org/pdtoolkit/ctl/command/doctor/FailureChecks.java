package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/** Checks each member for internal errors and invalid stored records. */
final class FailureChecks {
    private static final String PATH = "/pd/api/v1/admin/failures";
    private static final String ERRORS = "errors";
    private static final String RECORDS = "records";

    /**
     * An internal error causes a warning only if it occurred within this period. Older errors can
     * be found in the member's log.
     */
    private static final Duration RECENT = Duration.ofHours(1);

    private static final int RECORDS_SHOWN_MAX = 10;

    private final Connection connection;
    private final Members members;
    private final DoctorReport checkup;

    FailureChecks(Connection connection, Members members, DoctorReport checkup) {
        this.connection = connection;
        this.members = members;
        this.checkup = checkup;
    }

    void run() {
        int before = checkup.size();
        int responses = 0;
        for (Members.Member member : members.members()) {
            Object failures;
            try {
                List<Endpoint> urls = Endpoint.parseList(String.join(",", member.clientUrls()));
                PdClient client = new PdClient(connection.withEndpoints(urls));
                failures = Json.parse(client.getLocal("get the failures", PATH).body());
            } catch (CtlException e) {
                // Skip this member. Either it runs upstream's pd-server, which lacks this endpoint,
                // or it is unreachable, which another check reports.
                continue;
            }
            responses++;
            invalidRecords(Json.list(failures, "invalid_records"));
            internalErrors(member.name(), Json.list(failures, "internal_errors"));
        }
        if (responses > 0 && checkup.size() == before) {
            checkup.ok(ERRORS, "no internal errors in the last hour and no invalid records");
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
            String step =
                    Json.text(record, "deletable").equals("true")
                            ? "rewrite the record through its API, or delete it: pdctl"
                                    + " unsafe delete-record "
                                    + quoted(path)
                            : "correct the record as the finding describes";
            if (blocks(record)) {
                checkup.failed(RECORDS, "scheduling is stopped by " + finding, step);
            } else {
                checkup.warning(RECORDS, finding, step);
            }
        }
        if (records.size() > shown.size()) {
            checkup.warning(
                    RECORDS,
                    records.size() - shown.size() + " more records are invalid",
                    "GET " + PATH + " on the leader lists them all");
        }
    }

    private static boolean blocks(Object record) {
        return Json.text(record, "blocks_scheduling").equals("true");
    }

    /** Quotes a path for the shell, because it may contain an id chosen by a client. */
    private static String quoted(String path) {
        return path.matches("[\\w/.-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
    }

    private void internalErrors(String member, List<?> errors) {
        for (Object error : errors) {
            String time = Json.text(error, "last_time");
            if (Instant.parse(time).isAfter(Instant.now().minus(RECENT))) {
                checkup.warning(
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
