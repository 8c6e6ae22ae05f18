package org.pdtoolkit.pdapi.http.gc;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.BarrierIds;
import org.pdtoolkit.cluster.gc.GcProgress;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.gc.ServiceSafePoints;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;

/**
 * Lists and deletes service GC safe points, which is how the legacy API presents GC barriers.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GcEndpoints implements HttpEndpoints {

    private final PdCluster cluster;
    private final SafePoints safePoints;
    private final ServiceSafePoints serviceSafePoints;

    public GcEndpoints(PdCluster cluster, SafePoints safePoints) {
        this.cluster = cluster;
        this.safePoints = safePoints;
        this.serviceSafePoints = new ServiceSafePoints(safePoints);
    }

    @Override
    public void addTo(Router router) {
        router.add(GcApi.SAFE_POINTS, this::services)
                .add(
                        GcApi.PROGRESS,
                        (call, variables) ->
                                V2Api.done(
                                        HttpResponses.ok(
                                                safePoints.progress().stream()
                                                        .map(GcEndpoints::describe)
                                                        .toList())))
                .add(GcApi.DELETE_SAFE_POINT, this::delete)
                .add(GcApi.KEYSPACE_SAFE_POINT, V2Api.requireRecords(cluster, this::keyspace));
    }

    private CompletionStage<HttpReply> services(HttpCall call, List<String> variables) {
        return serviceSafePoints
                .list()
                .thenApply(listing -> HttpResponses.ok(describe(listing)))
                .exceptionally(FailureReplies::failed);
    }

    private static GcApi.SafePoints describe(ServiceSafePoints.Listing listing) {
        return new GcApi.SafePoints(
                listing.services().stream()
                        .map(one ->
                                new GcApi.ServiceSafePoint(
                                        BarrierIds.display(one.id()),
                                        one.expirySeconds(),
                                        one.ts(),
                                        null))
                        .toList(),
                listing.minTs(),
                listing.gcSafePoint(),
                listing.held());
    }

    private static GcApi.GcAdvance describe(GcProgress progress) {
        return new GcApi.GcAdvance(
                progress.keyspaceId(),
                progress.safePoint(),
                progress.advancedMillis(),
                progress.previous(),
                progress.previousMillis());
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        return safePoints
                .removeService(percentDecoded(variables.get(0)))
                .thenApply(done ->
                        HttpResponses.message(200, "Delete service GC safepoint successfully."))
                .exceptionally(FailureReplies::failed);
    }

    /**
     * Decodes a path segment to bytes. ISO 8859-1 maps each byte to the character of the same
     * number.
     */
    private static Bytes percentDecoded(String segment) {
        String latin = URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        return Bytes.wrap(latin.getBytes(StandardCharsets.ISO_8859_1));
    }

    private CompletionStage<HttpReply> keyspace(HttpCall call, List<String> variables) {
        String id = variables.get(0);
        if (!id.matches("\\d{1,10}") || Long.parseLong(id) > GcScope.NO_KEYSPACE) {
            return V2Api.done(V2Api.message(400, "invalid keyspace ID: " + id));
        }
        return safePoints
                .state(Long.parseLong(id), false)
                .thenApply(scoped ->
                        V2Api.ok(
                                new GcApi.KeyspaceSafePoint(
                                        Long.parseLong(id),
                                        scoped.state().gcSafePoint(),
                                        scoped.hold().isPresent())));
    }
}
