package org.pdtoolkit.pdapi.http.gc;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.Barrier;
import org.pdtoolkit.cluster.gc.BarrierIds;
import org.pdtoolkit.cluster.gc.GcProgress;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.gc.ServiceSafePoints;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;

/**
 * Lists and deletes service GC safe points, which is how the legacy API presents GC barriers.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GcEndpoints implements HttpEndpoints {
    private static final String SERVICES = PdApi.V1 + "/gc/safepoint";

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
        router.add("GET", SERVICES, this::services)
                .add(
                        "GET",
                        PdApi.V1 + "/gc/progress",
                        (call, variables) -> V2Api.done(HttpResponses.json(this::writeProgress)))
                .add("DELETE", SERVICES + "/{%id}", this::delete)
                .add(
                        "GET",
                        Router.V2_ROOT + "/gc/safepoint/{keyspace}",
                        V2Api.requireRecords(cluster, this::keyspace));
    }

    private CompletionStage<HttpReply> services(HttpCall call, List<String> variables) {
        return serviceSafePoints
                .list()
                .thenApply(listing -> HttpResponses.json(json -> write(json, listing)))
                .exceptionally(FailureReplies::failed);
    }

    private static void write(JsonGenerator json, ServiceSafePoints.Listing listing)
            throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart("service_gc_safe_points");
        for (Barrier service : listing.services()) {
            json.writeStartObject();
            json.writeStringField("service_id", BarrierIds.display(service.id()));
            json.writeNumberField("expired_at", service.expirySeconds());
            GoJson.unsignedField(json, "safe_point", service.ts());
            json.writeEndObject();
        }
        json.writeEndArray();
        if (listing.minTs() != 0) {
            GoJson.unsignedField(json, "min_service_gc_safe_point", listing.minTs());
        }
        GoJson.unsignedField(json, "gc_safe_point", listing.gcSafePoint());
        writeHeld(json, listing.held());
        json.writeEndObject();
    }

    private void writeProgress(JsonGenerator json) throws IOException {
        json.writeStartArray();
        for (GcProgress progress : safePoints.progress()) {
            json.writeStartObject();
            json.writeNumberField("keyspace_id", progress.keyspaceId());
            GoJson.unsignedField(json, "safe_point", progress.safePoint());
            json.writeNumberField("advanced_at_ms", progress.advancedMillis());
            GoJson.unsignedField(json, "previous_safe_point", progress.previous());
            json.writeNumberField("previous_advanced_at_ms", progress.previousMillis());
            json.writeEndObject();
        }
        json.writeEndArray();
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
                .thenApply(scoped -> V2Api.json(json -> write(json, id, scoped)));
    }

    private static void write(
            JsonGenerator json, String keyspace, SafePoints.KeyspaceGcState scoped)
            throws IOException {
        json.writeStartObject();
        json.writeNumberField("keyspace_id", Long.parseLong(keyspace));
        GoJson.unsignedField(json, "safe_point", scoped.state().gcSafePoint());
        writeHeld(json, scoped.hold().isPresent());
        json.writeEndObject();
    }

    /** Marks a GC safe point that may be below the one that the stores have seen. */
    private static void writeHeld(JsonGenerator json, boolean held) throws IOException {
        if (held) {
            json.writeBooleanField("gc_safe_point_held", true);
        }
    }
}
