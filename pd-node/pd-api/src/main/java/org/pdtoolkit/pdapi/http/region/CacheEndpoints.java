package org.pdtoolkit.pdapi.http.region;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdRegionCache;
import org.pdtoolkit.wire.Refusal;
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
                .always("DELETE", "/admin/cache/region/{id}", this::forget)
                .always("DELETE", "/admin/cache/regions", this::forgetAll)
                .add("DELETE", "/admin/storage/region/{id}", this::forgetForGood);
    }

    private static CompletionStage<HttpReply> answer(CompletionStage<?> done, String text) {
        return done.thenApply(any -> Replies.message(200, text));
    }

    private CompletionStage<HttpReply> forget(HttpCall call, List<String> variables) {
        long id = GoNumbers.id(variables.get(0));
        return cluster.bootstrapped()
                ? answer(cache.forgetRegion(id, false), "The region is removed from server cache.")
                : answer(followed(call), "The region is" + FOLLOWER);
    }

    private CompletionStage<HttpReply> forgetAll(HttpCall call, List<String> variables) {
        return cluster.bootstrapped()
                ? answer(cache.forgetRegions(), "All regions are removed from server cache.")
                : answer(followed(call), "All regions are" + FOLLOWER);
    }

    /**
     * Resynchronizes a follower. Fails with "not bootstrapped" unless the request allows a follower
     * to serve it.
     */
    private CompletionStage<Void> followed(HttpCall call) {
        if (call.field(PdApi.ALLOW_FOLLOWER).filter(value -> !value.isEmpty()).isEmpty()) {
            throw new Refusal(org.pdtoolkit.wire.ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED);
        }
        return resync.get();
    }

    private CompletionStage<HttpReply> forgetForGood(HttpCall call, List<String> variables) {
        return cache.forgetRegion(GoNumbers.id(variables.get(0)), true)
                .thenApply(
                        known -> {
                            if (!known) {
                                throw new Refusal(RequestErrors.REGION_NOT_CACHED);
                            }
                            return Replies.message(
                                    200,
                                    "The region is removed from server cache and region meta"
                                            + " storage.");
                        });
    }
}
