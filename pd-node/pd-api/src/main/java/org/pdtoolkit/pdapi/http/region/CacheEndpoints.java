package org.pdtoolkit.pdapi.http.region;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdRegionCache;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Admin endpoints that remove regions from a member's region cache, for use when the cache is
 * suspected to be wrong.
 */
public final class CacheEndpoints implements HttpEndpoints {
    private static final String FOLLOWER =
            " removed from follower cache and the follower starts to resync regions from leader.";

    private final PdCluster cluster;
    private final PdRegionCache cache;
    private final Supplier<CompletionStage<Void>> resync;

    /**
     * Creates the endpoints.
     *
     * @param resync makes a follower request all regions from the leader again
     */
    public CacheEndpoints(
            PdCluster cluster, PdRegionCache cache, Supplier<CompletionStage<Void>> resync) {
        this.cluster = cluster;
        this.cache = cache;
        this.resync = resync;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .addUnchecked(RegionApi.UNCACHE, this::removeRegion)
                .addUnchecked(RegionApi.UNCACHE_ALL, this::removeAllRegions)
                .add(RegionApi.DELETE_STORED, this::removeFromStorage);
    }

    private static CompletionStage<HttpReply> reply(CompletionStage<?> done, String text) {
        return done.thenApply(any -> HttpResponses.message(200, text));
    }

    private CompletionStage<HttpReply> removeRegion(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseId(variables.get(0));
        return cluster.bootstrapped()
                ? reply(cache.removeRegion(id, false), "The region is removed from server cache.")
                : reply(resyncFollower(call), "The region is" + FOLLOWER);
    }

    private CompletionStage<HttpReply> removeAllRegions(HttpCall call, List<String> variables) {
        return cluster.bootstrapped()
                ? reply(cache.removeAllRegions(), "All regions are removed from server cache.")
                : reply(resyncFollower(call), "All regions are" + FOLLOWER);
    }

    /**
     * Resynchronizes a follower. Fails with "not bootstrapped" unless the request allows a follower
     * to serve it.
     */
    private CompletionStage<Void> resyncFollower(HttpCall call) {
        if (call.field(PdApi.ALLOW_FOLLOWER).filter(value -> !value.isEmpty()).isEmpty()) {
            throw new ApiException(org.pdtoolkit.wire.ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED);
        }
        return resync.get();
    }

    private CompletionStage<HttpReply> removeFromStorage(HttpCall call, List<String> variables) {
        return cache.removeRegion(GoNumbers.parseId(variables.get(0)), true)
                .thenApply(known -> {
                    if (!known) {
                        throw new ApiException(RequestErrors.REGION_NOT_CACHED);
                    }
                    return HttpResponses.message(
                            200,
                            "The region is removed from server cache and region meta"
                                    + " storage.");
                });
    }
}
