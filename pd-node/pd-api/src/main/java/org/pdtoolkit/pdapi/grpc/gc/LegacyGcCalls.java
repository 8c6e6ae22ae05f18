package org.pdtoolkit.pdapi.grpc.gc;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.Barrier;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.gc.ServiceSafePoints;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.ErrorStyle;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.pdpb.GCSafePointV2;
import org.pdtoolkit.wire.pdpb.GetAllGCSafePointV2Request;
import org.pdtoolkit.wire.pdpb.GetAllGCSafePointV2Response;
import org.pdtoolkit.wire.pdpb.GetGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.GetGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.GetGCSafePointV2Request;
import org.pdtoolkit.wire.pdpb.GetGCSafePointV2Response;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.UpdateGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.UpdateGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.UpdateGCSafePointV2Request;
import org.pdtoolkit.wire.pdpb.UpdateGCSafePointV2Response;
import org.pdtoolkit.wire.pdpb.UpdateServiceGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.UpdateServiceGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.UpdateServiceSafePointV2Request;
import org.pdtoolkit.wire.pdpb.UpdateServiceSafePointV2Response;
import org.pdtoolkit.wire.pdpb.WatchGCSafePointV2Request;
import org.pdtoolkit.wire.pdpb.WatchGCSafePointV2Response;

/**
 * The legacy GC RPCs, which most deployed clients still use. Errors are gRPC statuses, because
 * these clients do not check the response header. The exception is a held safe point: TiKV checks
 * the header, and would respond to a gRPC status by retrying and reconnecting.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LegacyGcCalls implements PdCalls {
    private static final long MILLIS_PER_SECOND = 1_000;

    private final SafePoints safePoints;
    private final ServiceSafePoints services;
    private final PdTimestamps timestamps;

    /**
     * Creates the handlers.
     *
     * @param timestamps supplies the current time, from which the TTLs in responses are computed
     */
    public LegacyGcCalls(SafePoints safePoints, PdTimestamps timestamps) {
        this.safePoints = safePoints;
        this.services = new ServiceSafePoints(safePoints);
        this.timestamps = timestamps;
    }

    @Override
    public void addTo(PdCallTable table) {
        ErrorStyle form =
                ErrorStyle.status(Status.Code.UNKNOWN)
                        .exceptInHeader(DataErrors.GC_SAFE_POINT_HELD);
        Access access = Access.BOOTSTRAPPED;
        table
                .unaryAsync(PDGrpc.getGetGCSafePointMethod(), access, form.of(this::get))
                .unaryAsync(PDGrpc.getUpdateGCSafePointMethod(), access, form.of(this::update))
                .unaryAsync(
                        PDGrpc.getUpdateServiceGCSafePointMethod(),
                        access,
                        form.of(this::updateService))
                .unaryAsync(PDGrpc.getGetGCSafePointV2Method(), access, form.of(this::getV2))
                .unaryAsync(PDGrpc.getUpdateGCSafePointV2Method(), access, form.of(this::updateV2))
                .unaryAsync(
                        PDGrpc.getUpdateServiceSafePointV2Method(),
                        access,
                        form.of(this::updateServiceV2))
                .unaryAsync(PDGrpc.getGetAllGCSafePointV2Method(), access, form.of(this::allV2))
                .stream(
                        PDGrpc.getWatchGCSafePointV2Method(),
                        ServerCalls.asyncServerStreamingCall(LegacyGcCalls::watchV2));
    }

    private CompletionStage<GetGCSafePointResponse> get(GetGCSafePointRequest request) {
        return safePoints
                .legacyState(GcScope.NO_KEYSPACE)
                .thenApply(scoped ->
                        GcCalls.unlessHeld(
                                scoped,
                                GetGCSafePointResponse.newBuilder()
                                        .setSafePoint(scoped.state().gcSafePoint())
                                        .build()));
    }

    private CompletionStage<UpdateGCSafePointResponse> update(UpdateGCSafePointRequest request) {
        return safePoints
                .raiseGcSafePoint(GcScope.NO_KEYSPACE, request.getSafePoint())
                .thenApply(now ->
                        UpdateGCSafePointResponse.newBuilder()
                                .setNewSafePoint(now.reached())
                                .build());
    }

    private CompletionStage<UpdateServiceGCSafePointResponse> updateService(
            UpdateServiceGCSafePointRequest request) {
        return infiniteTtl()
                .thenCompose(never ->
                        services.update(
                                        GcScope.NO_KEYSPACE,
                                        Bytes.wrap(request.getServiceId().toByteArray()),
                                        request.getSafePoint(),
                                        request.getTTL())
                                .thenApply(smallest ->
                                        UpdateServiceGCSafePointResponse.newBuilder()
                                                .setServiceId(serviceId(smallest))
                                                .setTTL(never)
                                                .setMinSafePoint(smallest.ts())
                                                .build()));
    }

    private static ByteString serviceId(ServiceSafePoints.MinSafePoint smallest) {
        return ByteString.copyFrom(smallest.service().asByteBuffer());
    }

    /**
     * Returns the TTL, in seconds, to report for a safe point that never expires: the expiry time
     * {@link Barrier#NEVER} minus the current time.
     */
    private CompletionStage<Long> infiniteTtl() {
        return timestamps
                .allocateGlobalTimestamps(1)
                .thenApply(
                        now -> Barrier.NEVER - Timestamps.physicalMillis(now) / MILLIS_PER_SECOND);
    }

    private CompletionStage<GetGCSafePointV2Response> getV2(GetGCSafePointV2Request request) {
        return safePoints
                .legacyState(Integer.toUnsignedLong(request.getKeyspaceId()))
                .thenApply(scoped ->
                        GcCalls.unlessHeld(
                                scoped,
                                GetGCSafePointV2Response.newBuilder()
                                        .setSafePoint(scoped.state().gcSafePoint())
                                        .build()));
    }

    private CompletionStage<UpdateGCSafePointV2Response> updateV2(
            UpdateGCSafePointV2Request request) {
        return safePoints
                .raiseGcSafePoint(
                        Integer.toUnsignedLong(request.getKeyspaceId()), request.getSafePoint())
                .thenApply(now ->
                        UpdateGCSafePointV2Response.newBuilder()
                                .setNewSafePoint(now.reached())
                                .build());
    }

    private CompletionStage<UpdateServiceSafePointV2Response> updateServiceV2(
            UpdateServiceSafePointV2Request request) {
        return infiniteTtl()
                .thenCompose(never ->
                        services.update(
                                        Integer.toUnsignedLong(request.getKeyspaceId()),
                                        Bytes.wrap(request.getServiceId().toByteArray()),
                                        request.getSafePoint(),
                                        request.getTtl())
                                .thenApply(smallest ->
                                        UpdateServiceSafePointV2Response.newBuilder()
                                                .setServiceId(serviceId(smallest))
                                                .setTtl(never)
                                                .setMinSafePoint(smallest.ts())
                                                .build()));
    }

    private CompletionStage<GetAllGCSafePointV2Response> allV2(GetAllGCSafePointV2Request request) {
        return safePoints
                .legacyStates()
                .thenApply(all -> {
                    GetAllGCSafePointV2Response.Builder response =
                            GetAllGCSafePointV2Response.newBuilder();
                    for (SafePoints.KeyspaceGcState scoped : SafePoints.withoutHeld(all)) {
                        if (scoped.keyspaceId() != GcScope.NO_KEYSPACE) {
                            response.addGcSafePoints(
                                    GCSafePointV2.newBuilder()
                                            .setKeyspaceId((int) scoped.keyspaceId())
                                            .setGcSafePoint(scoped.state().gcSafePoint()));
                        }
                    }
                    return response.build();
                });
    }

    private static void watchV2(
            WatchGCSafePointV2Request request, StreamObserver<WatchGCSafePointV2Response> client) {
        client.onError(
                Status.UNIMPLEMENTED
                        .withDescription(
                                "WatchGCSafePointV2 is obsolete. Poll GetAllKeyspacesGCStates"
                                        + " instead if necessary")
                        .asRuntimeException());
    }
}
