package org.pdtoolkit.pdapi.http.region;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.RawQuery;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * The endpoints for the region count and size of a key range: per store for TiDB, and by key prefix
 * for {@code pdctl table}.
 */
public final class RegionStatsEndpoints implements HttpEndpoints {
    private final PdCluster bootstrap;
    private final PdScheduling cluster;
    private final RegionStatistics statistics;
    private final BackgroundPool readers;

    /**
     * Creates the endpoints.
     *
     * @param readers the thread pool on which the statistics are computed
     */
    public RegionStatsEndpoints(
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
        new ClusterRoutes(router, bootstrap)
                .add(RegionApi.STATS, this::stats)
                .add(RegionApi.RANGE_STATS, this::ranges);
    }

    private CompletionStage<HttpReply> ranges(HttpCall call, List<String> variables) {
        long prefixBytes =
                Query.has(call, "prefix_bytes")
                        ? GoNumbers.parseLong(Query.first(call, "prefix_bytes"))
                        : 0;
        int bounded = (int) Math.max(0, Math.min(prefixBytes, Integer.MAX_VALUE));
        return V2Api.done(
                RegionListPublisher.runs(
                        cluster.regions(), span(call), bounded, readers.executor()));
    }

    private static KeySpan span(HttpCall call) {
        return new KeySpan(RawQuery.first(call, "start_key"), RawQuery.first(call, "end_key"));
    }

    private CompletionStage<HttpReply> stats(HttpCall call, List<String> variables) {
        KeySpan span = span(call);
        RegionReader regions = cluster.regions();
        if (Query.has(call, "count")) {
            return V2Api.done(HttpResponses.tree(200, RegionStats.ofCount(regions.count(span))));
        }
        if (!Query.has(call, "use_hot")) {
            return aggregate(regions, span, null);
        }
        String engine = Query.first(call, "engine");
        return statistics.hotLoads(engine).thenCompose(hot -> aggregate(regions, span, hot));
    }

    private CompletableFuture<HttpReply> aggregate(
            RegionReader regions, KeySpan span, RegionStatistics.HotLoads hot) {
        return readers.submit(() -> HttpResponses.tree(200, RegionStats.of(regions, span, hot)));
    }
}
