package org.pdtoolkit.pdapi.http.maintenance;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.maintenance.Markers;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints with which restore tools raise the timestamp and id allocators above the values in a
 * backup.
 */
public final class RestoreEndpoints implements HttpEndpoints {
    private static final String PLAIN = "text/plain; charset=UTF-8";

    private final PdCluster cluster;
    private final PdRestore restore;
    private final Markers markers;
    private final LongSupplier aheadMillis;

    /**
     * @param aheadMillis how far ahead a request may move the timestamp without {@code
     *     force-use-larger}
     */
    public RestoreEndpoints(
            PdCluster cluster, PdRestore restore, Markers markers, LongSupplier aheadMillis) {
        this.cluster = cluster;
        this.restore = restore;
        this.markers = markers;
        this.aheadMillis = aheadMillis;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .always("POST", "/admin/reset-ts", this::liftTimestamps)
                .always("POST", "/admin/base-alloc-id", this::liftIds);
    }

    private CompletionStage<HttpReply> liftTimestamps(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        long timestamp;
        try {
            timestamp = GoNumbers.id(body.get("tso") instanceof String text ? text : "");
        } catch (Refusal e) {
            throw new Refusal(RequestErrors.RESTORE_VALUE, "tso");
        }
        if (!(body.getOrDefault("force-use-larger", false) instanceof Boolean forced)) {
            throw new Refusal(RequestErrors.RESTORE_VALUE, "force-use-larger");
        }
        return restore.liftTimestamps(timestamp, forced ? Long.MAX_VALUE : aheadMillis.getAsLong())
                .thenApply(
                        lift -> {
                            if (lift == PdRestore.Lift.TOO_FAR) {
                                throw new Refusal(RequestErrors.TIMESTAMP, "too larger than now");
                            }
                            if (lift == PdRestore.Lift.BEHIND && !forced) {
                                throw new Refusal(RequestErrors.TIMESTAMP, "smaller than now");
                            }
                            return Replies.message(200, "Reset ts successfully.");
                        });
    }

    private CompletionStage<HttpReply> liftIds(HttpCall call, List<String> variables) {
        Object text = JsonBody.object(call).get("id");
        if (!(text instanceof String digits) || digits.isEmpty()) {
            return V2Api.done(HttpReply.of(400, PLAIN, "invalid id value"));
        }
        long id;
        try {
            id = GoNumbers.id(digits);
        } catch (Refusal e) {
            return V2Api.done(HttpReply.of(400, PLAIN, e.getMessage()));
        }
        return markers.marked(Markers.SNAPSHOT_RECOVERING)
                .thenCompose(marked -> marked ? lifted(id) : notRestoring())
                .exceptionally(
                        failure ->
                                HttpReply.of(
                                        500,
                                        PLAIN,
                                        ClusterRoutes.text(KvException.unwrapped(failure))));
    }

    private CompletableFuture<HttpReply> lifted(long id) {
        return restore.liftIds(id).thenApply(done -> HttpReply.of(200, PLAIN, ""));
    }

    /** Returns the error for raising the id allocator outside a snapshot recovery. */
    private static CompletableFuture<HttpReply> notRestoring() {
        return CompletableFuture.completedFuture(
                HttpReply.of(403, PLAIN, "can only recover alloc id when recovering mark marked"));
    }
}
