package org.pdtoolkit.pdapi.http;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.api.AdminApi;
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
                .addUnchecked(AdminApi.FAILURES, this::list)
                .add(AdminApi.DELETE_INVALID_RECORD, this::delete);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        CompletionStage<Collection<InvalidRecord>> invalid =
                cluster.bootstrapped()
                        ? invalidRecords.list()
                        : CompletableFuture.completedFuture(List.of());
        return invalid.thenApply(records -> HttpResponses.ok(describe(records)));
    }

    private AdminApi.Failures describe(Collection<InvalidRecord> records) {
        LogHealth health = log.get();
        return new AdminApi.Failures(
                FailureLog.entries().stream()
                        .map(one ->
                                new AdminApi.InternalFailure(
                                        one.source(),
                                        one.count(),
                                        Instant.ofEpochMilli(one.lastMillis()),
                                        one.lastError()))
                        .toList(),
                records.stream()
                        .map(one ->
                                new AdminApi.InvalidRecord(
                                        one.path(),
                                        one.reason(),
                                        one.blocksScheduling(),
                                        invalidRecords.isDeletable(one.path())))
                        .toList(),
                new AdminApi.LogState(
                        health.blockedMillis(),
                        health.droppedLines(),
                        health.droppedAuditRecords(),
                        health.droppedLines() > 0
                                ? Instant.ofEpochMilli(health.lastDropMillis())
                                : null));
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
