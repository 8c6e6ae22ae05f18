package org.pdtoolkit.pdapi.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.record.InvalidRecords;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.net.work.LogHealth;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.cluster.Failures.InvalidRecord;

/**
 * Lists internal errors, dropped log lines and invalid stored records, and deletes such records. PD
 * does not have these endpoints.
 */
public final class FailureEndpoints implements HttpEndpoints {
    /**
     * The path that lists this member's internal errors. Each member serves it locally, even
     * without a quorum.
     */
    static final String FAILURES = "/admin/failures";

    private final PdCluster cluster;
    private final InvalidRecords invalidRecords;
    private final Supplier<LogHealth> log;

    public FailureEndpoints(
            PdCluster cluster, InvalidRecords invalidRecords, Supplier<LogHealth> log) {
        this.log = log;
        this.cluster = cluster;
        this.invalidRecords = invalidRecords;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .addUnchecked("GET", FAILURES, this::list)
                .add("DELETE", "/admin/invalid-record", this::delete);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        CompletionStage<Collection<InvalidRecord>> invalid =
                cluster.bootstrapped()
                        ? invalidRecords.list()
                        : CompletableFuture.completedFuture(List.of());
        return invalid.thenApply(records -> HttpResponses.json(json -> write(json, records)));
    }

    private void write(JsonGenerator json, Collection<InvalidRecord> records) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart("internal_errors");
        for (FailureLog.Entry entry : FailureLog.entries()) {
            json.writeStartObject();
            json.writeStringField("source", entry.source());
            json.writeNumberField("count", entry.count());
            json.writeStringField("last_time", Instant.ofEpochMilli(entry.lastMillis()).toString());
            json.writeStringField("last_error", entry.lastError());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("invalid_records");
        for (InvalidRecord record : records) {
            json.writeStartObject();
            json.writeStringField("path", record.path());
            json.writeStringField("reason", record.reason());
            json.writeBooleanField("blocks_scheduling", record.blocksScheduling());
            json.writeBooleanField("deletable", invalidRecords.isDeletable(record.path()));
            json.writeEndObject();
        }
        json.writeEndArray();
        writeLog(json, log.get());
        json.writeEndObject();
    }

    private static void writeLog(JsonGenerator json, LogHealth health) throws IOException {
        json.writeObjectFieldStart("log");
        json.writeNumberField("blocked_ms", health.blockedMillis());
        json.writeNumberField("dropped_lines", health.droppedLines());
        json.writeNumberField("dropped_audit_records", health.droppedAuditRecords());
        if (health.droppedLines() > 0) {
            Instant last = Instant.ofEpochMilli(health.lastDropMillis());
            json.writeStringField("last_drop_time", last.toString());
        }
        json.writeEndObject();
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        String path = Query.first(call, "path");
        return invalidRecords.delete(path).thenApply(outcome -> reply(outcome, path));
    }

    private static HttpReply reply(InvalidRecords.Deletion outcome, String path) {
        return switch (outcome) {
            case DELETED -> HttpResponses.message(200, "The record is deleted.");
            case NOT_INVALID ->
                    HttpResponses.message(
                            404,
                            ("cannot delete '%s': only invalid records can be deleted;"
                                            + " run 'pdctl doctor' to list them")
                                    .formatted(path));
            case NOT_DELETABLE ->
                    HttpResponses.message(
                            400,
                            ("the invalid record '%s' cannot be deleted; run 'pdctl"
                                            + " doctor' to see how to correct it")
                                    .formatted(path));
        };
    }
}
