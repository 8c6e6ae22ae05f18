package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.region.RegionResponses;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;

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
    private final ServerCallStreamObserver<byte[]> client;
    private boolean stalled;
    private boolean ended;

    QueryRegionStream(
            PdChecks checks,
            PdScheduling cluster,
            BooleanSupplier inSync,
            RegionQueryMetrics counters,
            ServerCallStreamObserver<byte[]> client) {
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
        Optional<ErrorRow> error = error();
        byte[] answer = error.map(this::errorResponse).orElseGet(() -> lookUp(request));
        counters.recordQuery(request.getHeader(), error.isPresent(), begin);
        client.onNext(answer);
        stalled = !client.isReady();
        if (!stalled) {
            client.request(1);
        }
    }

    private Optional<ErrorRow> error() {
        // Read before the leadership, because a leader that steps down clears this second.
        boolean bootstrapped = checks.bootstrapped();
        if (checks.serving()) {
            return bootstrapped || checks.bootstrapped()
                    ? Optional.empty()
                    : Optional.of(ErrorCatalogue.NOT_BOOTSTRAPPED);
        }
        return inSync.getAsBoolean()
                ? Optional.empty()
                : Optional.of(ClusterErrors.REGION_NOT_FOUND);
    }

    private byte[] lookUp(QueryRegionRequest request) {
        RegionReader regions = cluster.regions();
        Map<Long, Region> found = new LinkedHashMap<>();
        // Clients match results to keys by position, so a key that has no region gets id 0.
        long begin = System.nanoTime();
        long[] byKey = new long[request.getKeysCount()];
        for (int i = 0; i < byKey.length; i++) {
            byKey[i] = add(found, regions.at(RegionMessages.bytes(request.getKeys(i))));
        }
        counters.byKeys().observe(byKey.length, begin);
        begin = System.nanoTime();
        long[] byPreviousKey = new long[request.getPrevKeysCount()];
        for (int i = 0; i < byPreviousKey.length; i++) {
            Region at = regions.at(RegionMessages.bytes(request.getPrevKeys(i)));
            byPreviousKey[i] = add(found, at == null ? null : regions.previous(at));
        }
        counters.byPrevKeys().observe(byPreviousKey.length, begin);
        begin = System.nanoTime();
        for (long id : request.getIdsList()) {
            if (id != 0) {
                found.put(id, regions.get(id));
            }
        }
        counters.byIds().observe(request.getIdsCount(), begin);
        boolean buckets = request.getNeedBuckets() && RegionCalls.returnsBuckets(checks, cluster);
        return RegionResponses.query(checks.header(), byKey, byPreviousKey, found, buckets);
    }

    /** Adds the region, and returns its id, or 0 if the region is null. */
    private static long add(Map<Long, Region> found, Region region) {
        if (region == null) {
            return 0;
        }
        found.put(region.id(), region);
        return region.id();
    }

    private byte[] errorResponse(ErrorRow row) {
        return RegionResponses.headerOnly(
                Headers.failure(checks.clusterId(), row.header(), row.text()));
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
