package org.pdtoolkit.pdapi.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures.InvalidRecord;

/**
 * Lists internal errors and invalid stored records, and deletes such records. PD does not have
 * these endpoints.
 */
public final class FailureEndpoints implements HttpEndpoints {
    /** Each member serves this path itself, even without a quorum. */
    static final String FAILURES = "/admin/failures";

    private final PdCluster cluster;
    private final PdScheduling scheduling;

    public FailureEndpoints(PdCluster cluster, PdScheduling scheduling) {
        this.cluster = cluster;
        this.scheduling = scheduling;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .always("GET", FAILURES, this::list)
                .add("DELETE", "/admin/invalid-record", this::delete);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        CompletionStage<Collection<InvalidRecord>> invalid =
                cluster.bootstrapped()
                        ? scheduling.ask(state -> state.cluster().failures().invalidRecords())
                        : CompletableFuture.completedFuture(List.of());
        return invalid.thenApply(records -> Replies.json(json -> write(json, records)));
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
            json.writeBooleanField("deletable", isDeletable(record.path()));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /**
     * Deleting the settings would reset the readable ones too, and deleting the cluster record
     * would allow a second bootstrap. Records that scheduling does not load have their own API.
     */
    private boolean isDeletable(String path) {
        return !path.equals(Records.CONFIG)
                && !path.equals(Records.CLUSTER)
                && scheduling.records().get(path) != null;
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        String path = Query.first(call, "path");
        return scheduling.change(state -> delete(state, path));
    }

    private Change<HttpReply> delete(Scheduling state, String path) {
        if (!state.cluster().failures().isInvalid(path)) {
            return Change.none(
                    Replies.message(
                            404,
                            "'%s' is not a known invalid record; run 'pdctl doctor' to list them"
                                    .formatted(path)));
        }
        if (!isDeletable(path)) {
            return Change.none(
                    Replies.message(
                            400,
                            "'%s' cannot be deleted; correct it as 'pdctl doctor' describes"
                                    .formatted(path)));
        }
        return new Change.Writes()
                .delete(path)
                .answer(Replies.message(200, "The record is deleted."));
    }
}
