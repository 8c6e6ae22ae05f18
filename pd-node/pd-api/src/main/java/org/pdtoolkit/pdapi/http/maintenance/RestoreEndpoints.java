package org.pdtoolkit.pdapi.http.maintenance;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.cluster.maintenance.AllocatorReset;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints with which restore tools raise the timestamp and id allocators above the values in a
 * backup.
 */
public final class RestoreEndpoints implements HttpEndpoints {
    private static final String PLAIN = "text/plain; charset=UTF-8";

    private static final String NOT_RECOVERING =
            "can only recover alloc id when recovering mark marked";

    private final PdCluster cluster;
    private final AllocatorReset reset;

    public RestoreEndpoints(PdCluster cluster, AllocatorReset reset) {
        this.cluster = cluster;
        this.reset = reset;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .addUnchecked(AdminApi.RESET_TS, this::liftTimestamps)
                .addUnchecked(AdminApi.SET_BASE_ID, this::liftIds);
    }

    private CompletionStage<HttpReply> liftTimestamps(HttpCall call, List<String> variables) {
        Map<String, Object> body = JsonBody.object(call);
        long timestamp;
        try {
            timestamp = GoNumbers.parseId(body.get("tso") instanceof String text ? text : "");
        } catch (ApiException e) {
            throw new ApiException(RequestErrors.RESTORE_VALUE, "tso");
        }
        if (!(body.getOrDefault("force-use-larger", false) instanceof Boolean forced)) {
            throw new ApiException(RequestErrors.RESTORE_VALUE, "force-use-larger");
        }
        return reset.raiseTimestamps(timestamp, forced)
                .thenApply(lift -> {
                    if (lift == PdRestore.ResetResult.TOO_FAR) {
                        throw new ApiException(RequestErrors.TIMESTAMP, "too larger than now");
                    }
                    if (lift == PdRestore.ResetResult.BEHIND) {
                        throw new ApiException(RequestErrors.TIMESTAMP, "smaller than now");
                    }
                    return HttpResponses.message(200, "Reset ts successfully.");
                });
    }

    private CompletionStage<HttpReply> liftIds(HttpCall call, List<String> variables) {
        Object text = JsonBody.object(call).get("id");
        if (!(text instanceof String digits) || digits.isEmpty()) {
            return V2Api.done(HttpReply.of(400, PLAIN, "invalid id value"));
        }
        long id;
        try {
            id = GoNumbers.parseId(digits);
        } catch (ApiException e) {
            return V2Api.done(HttpReply.of(400, PLAIN, e.getMessage()).withError(e.row()));
        }
        return reset.raiseIds(id)
                .thenApply(raised ->
                        raised
                                ? HttpReply.of(200, PLAIN, "")
                                : HttpReply.of(403, PLAIN, NOT_RECOVERING))
                .exceptionally(failure ->
                        ClusterRoutes.failed(
                                failure, message -> HttpReply.of(500, PLAIN, message)));
    }
}
