package org.pdtoolkit.pdapi.grpc.region;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;
import org.pdtoolkit.wire.pdpb.QueryRegionResponse;
import org.pdtoolkit.wire.pdpb.RegionResponse;

/**
 * Serves one {@code QueryRegion} stream, on which the Go client batches region lookups. Each
 * request gets one response, in order. The stream stops reading while the client does not read its
 * responses.
 *
 * <p>Runs on the connection's event loop.
 */
final class QueryRegionStream implements StreamObserver<QueryRegionRequest> {
    private final PdChecks checks;
    private final PdScheduling cluster;
    private final BooleanSupplier inSync;
    private final RegionQueryMetrics counters;
    private final ServerCallStreamObserver<QueryRegionResponse> client;
    private boolean stalled;
    private boolean ended;

    QueryRegionStream(
            PdChecks checks,
            PdScheduling cluster,
            BooleanSupplier inSync,
            RegionQueryMetrics counters,
            ServerCallStreamObserver<QueryRegionResponse> client) {
        this.checks = checks;
        this.cluster = cluster;
        this.inSync = inSync;
        this.counters = counters;
        this.client = client;
        client.disableAutoRequest();
        client.setOnReadyHandler(this::onReady);
        client.setOnCancelHandler(() -> ended = true);
        client.request(1);
    }

    private void onReady() {
        if (stalled && !ended) {
            stalled = false;
            client.request(1);
        }
    }

    @Override
    public void onNext(QueryRegionRequest request) {
        if (ended) {
            return;
        }
        Optional<Status> refusal = checks.clusterRefusal(request.getHeader());
        if (refusal.isPresent()) {
            ended = true;
            client.onError(refusal.get().asRuntimeException());
            return;
        }
        long begin = System.nanoTime();
        QueryRegionResponse answer = lookUp(request);
        counters.recordQuery(request.getHeader(), answer.getHeader().hasError(), begin);
        client.onNext(answer);
        stalled = !client.isReady();
        if (!stalled) {
            client.request(1);
        }
    }

    private QueryRegionResponse lookUp(QueryRegionRequest request) {
        RegionReader regions = cluster.regions();
        if (checks.serving()) {
            if (!checks.bootstrapped()) {
                return errorResponse(ErrorCatalogue.NOT_BOOTSTRAPPED);
            }
        } else if (!inSync.getAsBoolean()) {
            return errorResponse(ClusterErrors.REGION_NOT_FOUND);
        }
        QueryRegionResponse.Builder response =
                QueryRegionResponse.newBuilder().setHeader(checks.header());
        boolean buckets = request.getNeedBuckets() && RegionCalls.returnsBuckets(checks, cluster);
        // Clients match results to keys by position, so add region id 0 for a key that has no
        // region.
        long begin = System.nanoTime();
        for (ByteString key : request.getKeysList()) {
            response.addKeyIdMap(
                    addRegion(response, regions.at(RegionMessages.bytes(key)), buckets));
        }
        counters.byKeys().observe(request.getKeysCount(), begin);
        begin = System.nanoTime();
        for (ByteString key : request.getPrevKeysList()) {
            Region at = regions.at(RegionMessages.bytes(key));
            response.addPrevKeyIdMap(
                    addRegion(response, at == null ? null : regions.previous(at), buckets));
        }
        counters.byPrevKeys().observe(request.getPrevKeysCount(), begin);
        begin = System.nanoTime();
        for (long id : request.getIdsList()) {
            if (id != 0 && addRegion(response, regions.get(id), buckets) == 0) {
                response.putRegionsById(id, RegionResponse.getDefaultInstance());
            }
        }
        counters.byIds().observe(request.getIdsCount(), begin);
        return response.build();
    }

    /**
     * Adds the region to the response unless it is already there. Returns its id, or 0 if the
     * region is null.
     */
    private static long addRegion(
            QueryRegionResponse.Builder response, Region region, boolean buckets) {
        if (region == null) {
            return 0;
        }
        if (!response.containsRegionsById(region.id())) {
            response.putRegionsById(region.id(), RegionMessages.response(region, buckets));
        }
        return region.id();
    }

    private QueryRegionResponse errorResponse(ErrorRow row) {
        return QueryRegionResponse.newBuilder()
                .setHeader(Headers.failure(checks.clusterId(), row.header(), row.text()))
                .build();
    }

    @Override
    public void onCompleted() {
        if (!ended) {
            ended = true;
            client.onCompleted();
        }
    }

    @Override
    public void onError(Throwable failure) {
        ended = true;
    }
}
