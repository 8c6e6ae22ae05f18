package org.pdtoolkit.pdapi.http.region;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.cluster.operator.RepairState;
import org.pdtoolkit.cluster.operator.RepairSurvey;
import org.pdtoolkit.cluster.operator.RepairSurvey.Scope;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.cluster.RegionStateCounts.Condition;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints that list regions by condition, such as a missing peer, a down peer or an unusual size,
 * and that show whether a key range is replicated and which repairs are due.
 */
public final class RegionCheckEndpoints implements HttpEndpoints {
    private final PdCluster bootstrap;
    private final PdScheduling cluster;
    private final RegionStatistics statistics;
    private final BackgroundPool readers;

    /**
     * Creates the endpoints.
     *
     * @param readers the thread pool on which full region scans run
     */
    public RegionCheckEndpoints(
            PdCluster bootstrap,
            PdScheduling cluster,
            RegionStatistics statistics,
            BackgroundPool readers) {
        this.bootstrap = bootstrap;
        this.cluster = cluster;
        this.statistics = statistics;
        this.readers = readers;
    }

    @Override
    public void addTo(Router router) {
        ClusterRoutes routes = new ClusterRoutes(router, bootstrap);
        for (Condition condition : Condition.values()) {
            routes.add(RegionApi.CHECK.at(condition.text()), (call, variables) -> list(condition));
        }
        routes.add(RegionApi.REPLICATED, this::replicated).add(RegionApi.REPAIRS, this::repairs);
    }

    private CompletionStage<HttpReply> repairs(HttpCall call, List<String> variables) {
        String word = Query.first(call, "examine");
        Scope scope =
                switch (word) {
                    case "none" -> Scope.NONE;
                    case "", "unhealthy" -> Scope.UNHEALTHY;
                    case "all" -> Scope.ALL;
                    default ->
                            throw new ApiException(
                                    RequestErrors.INVALID_PARAMETER,
                                    "examine",
                                    word,
                                    "none, unhealthy or all");
                };
        return new RepairSurvey(cluster)
                .run(scope, readers::submit)
                .thenApply(RegionCheckEndpoints::reply);
    }

    private static HttpReply reply(RepairSurvey.Result result) {
        Function<RepairState, List<Long>> in =
                state -> result.repairs().getOrDefault(state, List.of());
        return HttpResponses.ok(
                new RegionApi.Repairs(
                        result.unreported(),
                        result.holes(),
                        result.complete(),
                        in.apply(RepairState.BLOCKED),
                        in.apply(RepairState.WAITING),
                        in.apply(RepairState.QUEUED),
                        in.apply(RepairState.RUNNING),
                        in.apply(RepairState.DEFERRED)));
    }

    private CompletionStage<HttpReply> list(Condition condition) {
        return statistics
                .survey()
                .thenCompose(survey ->
                        readers.submit(() ->
                                RegionListPublisher.reply(
                                        survey.regions(condition),
                                        region -> region,
                                        readers.executor())));
    }

    /**
     * Returns the replication state of a key range. As in PD, the route matches only if both keys
     * are given.
     */
    private CompletionStage<HttpReply> replicated(HttpCall call, List<String> variables) {
        if (!Query.has(call, "startKey") || !Query.has(call, "endKey")) {
            return CompletableFuture.completedFuture(HttpResponses.notFound());
        }
        KeySpan span =
                new KeySpan(
                        RegionEndpoints.hex(Query.first(call, "startKey")),
                        RegionEndpoints.hex(Query.first(call, "endKey")));
        return statistics
                .replicationState(span)
                .thenApply(state -> HttpResponses.message(200, state.name()));
    }
}
