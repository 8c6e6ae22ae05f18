package org.pdtoolkit.pdapi.grpc.gc;

import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.Barrier;
import org.pdtoolkit.cluster.gc.BarrierIds;
import org.pdtoolkit.cluster.gc.BlockerText;
import org.pdtoolkit.cluster.gc.GcRules;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.GcState;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.ErrorStyle;
import org.pdtoolkit.pdapi.grpc.HeaderError;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.wire.pdpb.AdvanceGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.AdvanceGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.AdvanceTxnSafePointRequest;
import org.pdtoolkit.wire.pdpb.AdvanceTxnSafePointResponse;
import org.pdtoolkit.wire.pdpb.DeleteGCBarrierRequest;
import org.pdtoolkit.wire.pdpb.DeleteGCBarrierResponse;
import org.pdtoolkit.wire.pdpb.DeleteGlobalGCBarrierRequest;
import org.pdtoolkit.wire.pdpb.DeleteGlobalGCBarrierResponse;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.GCBarrierInfo;
import org.pdtoolkit.wire.pdpb.GCState;
import org.pdtoolkit.wire.pdpb.GetAllKeyspacesGCStatesRequest;
import org.pdtoolkit.wire.pdpb.GetAllKeyspacesGCStatesResponse;
import org.pdtoolkit.wire.pdpb.GetGCStateRequest;
import org.pdtoolkit.wire.pdpb.GetGCStateResponse;
import org.pdtoolkit.wire.pdpb.GlobalGCBarrierInfo;
import org.pdtoolkit.wire.pdpb.GlobalGCBarriersInfo;
import org.pdtoolkit.wire.pdpb.KeyspaceScope;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.SetGCBarrierRequest;
import org.pdtoolkit.wire.pdpb.SetGCBarrierResponse;
import org.pdtoolkit.wire.pdpb.SetGlobalGCBarrierRequest;
import org.pdtoolkit.wire.pdpb.SetGlobalGCBarrierResponse;

/**
 * The RPCs for GC safe points and barriers. Errors are returned in the response header with the
 * type UNKNOWN.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GcCalls implements PdCalls {
    private final SafePoints safePoints;

    public GcCalls(SafePoints safePoints) {
        this.safePoints = safePoints;
    }

    @Override
    public void addTo(PdCallTable table) {
        ErrorStyle form = ErrorStyle.header(ErrorType.UNKNOWN);
        Access access = Access.BOOTSTRAPPED;
        table.unaryAsync(PDGrpc.getGetGCStateMethod(), access, form.of(this::state))
                .unaryAsync(
                        PDGrpc.getGetAllKeyspacesGCStatesMethod(), access, form.of(this::states))
                .unaryAsync(
                        PDGrpc.getAdvanceTxnSafePointMethod(), access, form.of(this::advanceTxn))
                .unaryAsync(PDGrpc.getAdvanceGCSafePointMethod(), access, form.of(this::advanceGc))
                .unaryAsync(PDGrpc.getSetGCBarrierMethod(), access, form.of(this::setBarrier))
                .unaryAsync(PDGrpc.getDeleteGCBarrierMethod(), access, form.of(this::deleteBarrier))
                .unaryAsync(
                        PDGrpc.getSetGlobalGCBarrierMethod(),
                        access,
                        form.of(this::setGlobalBarrier))
                .unaryAsync(
                        PDGrpc.getDeleteGlobalGCBarrierMethod(),
                        access,
                        form.of(this::deleteGlobalBarrier));
    }

    /**
     * Returns the keyspace id of a request. A request without a keyspace scope refers to the
     * cluster-wide (unified) GC.
     */
    private static long keyspace(boolean given, KeyspaceScope scope) {
        return given ? Integer.toUnsignedLong(scope.getKeyspaceId()) : GcScope.NO_KEYSPACE;
    }

    private CompletionStage<GetGCStateResponse> state(GetGCStateRequest request) {
        boolean barriers = !request.getExcludeGcBarriers();
        boolean global = request.getIncludeGlobalGcBarriers();
        return safePoints
                .state(
                        keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope()),
                        barriers || global)
                .thenApply(scoped -> {
                    GetGCStateResponse.Builder response =
                            GetGCStateResponse.newBuilder().setGcState(message(scoped, barriers));
                    if (global) {
                        response.setGlobalGcBarriers(
                                GlobalGCBarriersInfo.newBuilder()
                                        .addAllBarriers(globalBarriers(scoped.state())));
                    }
                    return isStore(request.getHeader())
                            ? unlessHeld(scoped, response.build())
                            : response.build();
                });
    }

    private CompletionStage<GetAllKeyspacesGCStatesResponse> states(
            GetAllKeyspacesGCStatesRequest request) {
        boolean barriers = !request.getExcludeGcBarriers();
        boolean global = !request.getExcludeGlobalGcBarriers();
        return safePoints
                .states(barriers || global)
                .thenApply(all -> {
                    List<SafePoints.KeyspaceGcState> served =
                            isStore(request.getHeader()) ? SafePoints.withoutHeld(all) : all;
                    GetAllKeyspacesGCStatesResponse.Builder response =
                            GetAllKeyspacesGCStatesResponse.newBuilder();
                    served.forEach(scoped -> response.addGcStates(message(scoped, barriers)));
                    if (global) {
                        response.addAllGlobalGcBarriers(globalBarriers(all.get(0).state()));
                    }
                    return response.build();
                });
    }

    /**
     * Returns the response, or refuses in its header if the safe point is held. TiKV reads that
     * header. TiFlash ignores it, and fails its queries on a gRPC status, so the refusal keeps the
     * stored value, which is a lower bound.
     */
    static <A extends Message> A unlessHeld(SafePoints.KeyspaceGcState scoped, A response) {
        if (scoped.hold().isPresent()) {
            throw HeaderError.withBody(scoped.hold().get().refusal(), response);
        }
        return response;
    }

    /**
     * Returns whether a held GC safe point must be withheld from the caller, because it has no
     * caller id. PD's Go client always sends one, and TiKV never does. TiDB must receive the state,
     * because it cannot run transactions without the txn safe point.
     */
    private static boolean isStore(RequestHeader header) {
        return header.getCallerId().isEmpty();
    }

    private GCState message(SafePoints.KeyspaceGcState scoped, boolean barriers) {
        GCState.Builder message =
                GCState.newBuilder()
                        .setKeyspaceScope(
                                KeyspaceScope.newBuilder().setKeyspaceId((int) scoped.keyspaceId()))
                        .setIsKeyspaceLevelGc(scoped.ownGc())
                        .setTxnSafePoint(scoped.state().txnSafePoint())
                        .setGcSafePoint(scoped.state().gcSafePoint());
        if (barriers) {
            for (Barrier barrier : scoped.state().barriers().values()) {
                if (!barrier.id().equals(GcRules.GC_WORKER)) {
                    message.addGcBarriers(message(barrier));
                }
            }
        }
        return message.build();
    }

    private GCBarrierInfo message(Barrier barrier) {
        return GCBarrierInfo.newBuilder()
                .setBarrierId(BarrierIds.display(barrier.id()))
                .setBarrierTs(barrier.ts())
                .setTtlSeconds(barrier.ttlSeconds(safePoints.now()))
                .build();
    }

    private List<GlobalGCBarrierInfo> globalBarriers(GcState state) {
        return state.globalBarriers().values().stream().map(this::globalMessage).toList();
    }

    private GlobalGCBarrierInfo globalMessage(Barrier barrier) {
        return GlobalGCBarrierInfo.newBuilder()
                .setBarrierId(BarrierIds.display(barrier.id()))
                .setBarrierTs(barrier.ts())
                .setTtlSeconds(barrier.ttlSeconds(safePoints.now()))
                .build();
    }

    private CompletionStage<AdvanceTxnSafePointResponse> advanceTxn(
            AdvanceTxnSafePointRequest request) {
        return safePoints
                .advanceTxnSafePoint(
                        keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope()),
                        request.getTarget())
                .thenApply(advance ->
                        AdvanceTxnSafePointResponse.newBuilder()
                                .setOldTxnSafePoint(advance.before())
                                .setNewTxnSafePoint(advance.reached())
                                .setBlockerDescription(BlockerText.of(advance))
                                .build());
    }

    private CompletionStage<AdvanceGCSafePointResponse> advanceGc(
            AdvanceGCSafePointRequest request) {
        return safePoints
                .advanceGcSafePoint(
                        keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope()),
                        request.getTarget())
                .thenApply(advance ->
                        AdvanceGCSafePointResponse.newBuilder()
                                .setOldGcSafePoint(advance.before())
                                .setNewGcSafePoint(advance.reached())
                                .build());
    }

    /**
     * Returns the TTL to put in the response for a new GC barrier. This is the requested TTL, not
     * reduced by the time that the write took.
     */
    private static long reportedTtl(Barrier barrier, long asked) {
        return barrier.expirySeconds() == Barrier.NEVER ? Barrier.NEVER : asked;
    }

    private CompletionStage<SetGCBarrierResponse> setBarrier(SetGCBarrierRequest request) {
        return safePoints
                .setBarrier(
                        keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope()),
                        Bytes.utf8(request.getBarrierId()),
                        request.getBarrierTs(),
                        request.getTtlSeconds())
                .thenApply(set ->
                        SetGCBarrierResponse.newBuilder()
                                .setNewBarrierInfo(
                                        message(set).toBuilder()
                                                .setTtlSeconds(
                                                        reportedTtl(set, request.getTtlSeconds())))
                                .build());
    }

    private CompletionStage<DeleteGCBarrierResponse> deleteBarrier(DeleteGCBarrierRequest request) {
        return safePoints
                .deleteBarrier(
                        keyspace(request.hasKeyspaceScope(), request.getKeyspaceScope()),
                        Bytes.utf8(request.getBarrierId()))
                .thenApply(deleted -> {
                    DeleteGCBarrierResponse.Builder response = DeleteGCBarrierResponse.newBuilder();
                    deleted.map(this::message).ifPresent(response::setDeletedBarrierInfo);
                    return response.build();
                });
    }

    private CompletionStage<SetGlobalGCBarrierResponse> setGlobalBarrier(
            SetGlobalGCBarrierRequest request) {
        return safePoints
                .setGlobalBarrier(
                        Bytes.utf8(request.getBarrierId()),
                        request.getBarrierTs(),
                        request.getTtlSeconds())
                .thenApply(set ->
                        SetGlobalGCBarrierResponse.newBuilder()
                                .setNewBarrierInfo(
                                        globalMessage(set).toBuilder()
                                                .setTtlSeconds(
                                                        reportedTtl(set, request.getTtlSeconds())))
                                .build());
    }

    private CompletionStage<DeleteGlobalGCBarrierResponse> deleteGlobalBarrier(
            DeleteGlobalGCBarrierRequest request) {
        return safePoints
                .deleteGlobalBarrier(Bytes.utf8(request.getBarrierId()))
                .thenApply(deleted -> {
                    DeleteGlobalGCBarrierResponse.Builder response =
                            DeleteGlobalGCBarrierResponse.newBuilder();
                    deleted.map(this::globalMessage).ifPresent(response::setDeletedBarrierInfo);
                    return response.build();
                });
    }
}
