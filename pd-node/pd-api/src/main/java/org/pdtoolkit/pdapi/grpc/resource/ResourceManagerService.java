package org.pdtoolkit.pdapi.grpc.resource;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.resource.GroupId;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.resource.TokenService;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.pdapi.errors.PlacementErrorRows;
import org.pdtoolkit.pdapi.grpc.CallAdmission;
import org.pdtoolkit.pdapi.grpc.UnaryCall;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.resource_manager.DeleteResourceGroupRequest;
import org.pdtoolkit.wire.resource_manager.DeleteResourceGroupResponse;
import org.pdtoolkit.wire.resource_manager.GetResourceGroupRequest;
import org.pdtoolkit.wire.resource_manager.GetResourceGroupResponse;
import org.pdtoolkit.wire.resource_manager.ListResourceGroupsRequest;
import org.pdtoolkit.wire.resource_manager.ListResourceGroupsResponse;
import org.pdtoolkit.wire.resource_manager.PutResourceGroupRequest;
import org.pdtoolkit.wire.resource_manager.PutResourceGroupResponse;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsResponse;

/**
 * Implements {@code resource_manager.ResourceManager}: resource groups and their tokens. Every TiDB
 * server opens the token stream at startup. Only the leader serves this service; errors are gRPC
 * statuses.
 *
 * <p>Runs on the network event loops. A response is sent by the thread that completes the
 * operation.
 */
public final class ResourceManagerService extends ResourceManagerGrpc.ResourceManagerImplBase {
    private static final String DONE = "Success!";

    private final CallAdmission admission;
    private final ResourceGroups groups;
    private final TokenService tokens;

    public ResourceManagerService(CallAdmission admission, ResourceGroups groups) {
        this.admission = admission;
        this.groups = groups;
        this.tokens = new TokenService(groups);
    }

    @Override
    public void listResourceGroups(
            ListResourceGroupsRequest request, StreamObserver<ListResourceGroupsResponse> client) {
        long keyspace = GroupId.keyspaceOf(request.hasKeyspaceId(), request.getKeyspaceId());
        answer(
                client,
                () ->
                        CompletableFuture.completedFuture(
                                ListResourceGroupsResponse.newBuilder()
                                        .addAllGroups(
                                                groups.list(keyspace, request.getWithRuStats()))
                                        .build()));
    }

    @Override
    public void getResourceGroup(
            GetResourceGroupRequest request, StreamObserver<GetResourceGroupResponse> client) {
        GroupId id =
                new GroupId(
                        GroupId.keyspaceOf(request.hasKeyspaceId(), request.getKeyspaceId()),
                        request.getResourceGroupName());
        answer(
                client,
                () ->
                        CompletableFuture.completedFuture(
                                GetResourceGroupResponse.newBuilder()
                                        .setGroup(groups.get(id, request.getWithRuStats()))
                                        .build()));
    }

    private static GroupId id(ResourceGroup group) {
        return new GroupId(
                GroupId.keyspaceOf(group.hasKeyspaceId(), group.getKeyspaceId()), group.getName());
    }

    private static PutResourceGroupResponse put(Void done) {
        return PutResourceGroupResponse.newBuilder().setBody(DONE).build();
    }

    @Override
    public void addResourceGroup(
            PutResourceGroupRequest request, StreamObserver<PutResourceGroupResponse> client) {
        ResourceGroup group = request.getGroup();
        answer(client, () -> groups.add(id(group), group).thenApply(ResourceManagerService::put));
    }

    @Override
    public void modifyResourceGroup(
            PutResourceGroupRequest request, StreamObserver<PutResourceGroupResponse> client) {
        ResourceGroup group = request.getGroup();
        answer(
                client,
                () -> groups.modify(id(group), group).thenApply(ResourceManagerService::put));
    }

    @Override
    public void deleteResourceGroup(
            DeleteResourceGroupRequest request,
            StreamObserver<DeleteResourceGroupResponse> client) {
        GroupId id =
                new GroupId(
                        GroupId.keyspaceOf(request.hasKeyspaceId(), request.getKeyspaceId()),
                        request.getResourceGroupName());
        answer(
                client,
                () ->
                        groups.deleteIfPresent(id)
                                .thenApply(done ->
                                        DeleteResourceGroupResponse.newBuilder()
                                                .setBody(DONE)
                                                .build()));
    }

    /**
     * Sends one response per request, until the client ends the stream or this member steps down.
     */
    @Override
    public StreamObserver<TokenBucketsRequest> acquireTokenBuckets(
            StreamObserver<TokenBucketsResponse> client) {
        return admission.stream(
                ResourceManagerGrpc.getAcquireTokenBucketsMethod(), client, tokenStream(client));
    }

    private StreamObserver<TokenBucketsRequest> tokenStream(
            StreamObserver<TokenBucketsResponse> client) {
        return new StreamObserver<>() {
            private boolean ended;

            @Override
            public void onNext(TokenBucketsRequest request) {
                if (ended) {
                    return;
                }
                try {
                    requireLeader();
                    client.onNext(tokens.acquire(request));
                } catch (RuntimeException refused) {
                    ended = true;
                    client.onError(status(refused));
                }
            }

            @Override
            public void onError(Throwable gone) {
                ended = true;
            }

            @Override
            public void onCompleted() {
                if (!ended) {
                    client.onCompleted();
                }
            }
        };
    }

    private void requireLeader() {
        if (!admission.leadership().servingWithoutRegions()) {
            throw ErrorCatalogue.NOT_LEADER.status().asRuntimeException();
        }
    }

    private <T> void answer(StreamObserver<T> client, Supplier<CompletionStage<T>> call) {
        admission.whenServing(
                client,
                () ->
                        UnaryResponses.send(
                                client, call, failure -> client.onError(status(failure))));
    }

    private static StatusRuntimeException status(Throwable failure) {
        if (failure instanceof StatusRuntimeException refused) {
            return refused;
        }
        if (failure instanceof ApiException refused) {
            return refused.row()
                    .attachTo(Status.UNKNOWN.withDescription(refused.getMessage()))
                    .asRuntimeException();
        }
        if (failure instanceof PlacementException refused) {
            return PlacementErrorRows.of(refused)
                    .attachTo(PlacementErrorRows.of(refused.error()).grpcCode().toStatus())
                    .withDescription(PlacementErrorRows.text(refused))
                    .asRuntimeException();
        }
        return UnaryCall.internal(failure).asRuntimeException();
    }
}
