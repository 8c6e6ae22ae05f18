package org.pdtoolkit.pdapi.grpc.keyspace;

import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.KeyWatch;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.keyspacepb.GetAllKeyspacesRequest;
import org.pdtoolkit.wire.keyspacepb.GetAllKeyspacesResponse;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.LoadKeyspaceByIDRequest;
import org.pdtoolkit.wire.keyspacepb.LoadKeyspaceRequest;
import org.pdtoolkit.wire.keyspacepb.LoadKeyspaceResponse;
import org.pdtoolkit.wire.keyspacepb.UpdateKeyspaceStateRequest;
import org.pdtoolkit.wire.keyspacepb.UpdateKeyspaceStateResponse;
import org.pdtoolkit.wire.keyspacepb.WatchKeyspacesRequest;
import org.pdtoolkit.wire.keyspacepb.WatchKeyspacesResponse;

/**
 * Implements {@code keyspacepb.Keyspace}: looks up, lists, watches and updates keyspaces.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class KeyspaceCalls implements PdCalls {
    private final PdChecks checks;
    private final Keyspaces keyspaces;
    private final ReplicatedKv kv;
    private final PdKv keys;

    /**
     * Creates the handlers.
     *
     * @param keys builds the storage keys under which keyspaces are stored
     */
    public KeyspaceCalls(PdChecks checks, Keyspaces keyspaces, ReplicatedKv kv, PdKv keys) {
        this.checks = checks;
        this.keyspaces = keyspaces;
        this.kv = kv;
        this.keys = keys;
    }

    @Override
    public void addTo(PdCallTable table) {
        table
                .unary(KeyspaceGrpc.getLoadKeyspaceMethod(), Access.LEADER, this::named)
                .unary(KeyspaceGrpc.getLoadKeyspaceByIDMethod(), Access.LEADER, this::byId)
                .unary(KeyspaceGrpc.getGetAllKeyspacesMethod(), Access.LEADER, this::all)
                .unaryAsync(KeyspaceGrpc.getUpdateKeyspaceStateMethod(), Access.LEADER, this::move)
                .stream(
                        KeyspaceGrpc.getWatchKeyspacesMethod(),
                        ServerCalls.asyncServerStreamingCall(this::watch));
    }

    private static LoadKeyspaceResponse found(Optional<KeyspaceMeta> keyspace) {
        return LoadKeyspaceResponse.newBuilder()
                .setKeyspace(
                        keyspace.orElseThrow(() -> new ApiException(DataErrors.KEYSPACE_NOT_FOUND)))
                .build();
    }

    private LoadKeyspaceResponse named(LoadKeyspaceRequest request) {
        return found(keyspaces.directory().named(request.getName()));
    }

    private LoadKeyspaceResponse byId(LoadKeyspaceByIDRequest request) {
        return found(keyspaces.directory().get(Integer.toUnsignedLong(request.getId())));
    }

    private GetAllKeyspacesResponse all(GetAllKeyspacesRequest request) {
        long from = Integer.toUnsignedLong(request.getStartId());

        return GetAllKeyspacesResponse.newBuilder()
                .addAllKeyspaces(keyspaces.directory().from(from, request.getLimit()))
                .build();
    }

    private CompletionStage<UpdateKeyspaceStateResponse> move(UpdateKeyspaceStateRequest request) {
        return keyspaces
                .updateState(Integer.toUnsignedLong(request.getId()), request.getStateValue())
                .thenApply(moved ->
                        UpdateKeyspaceStateResponse.newBuilder().setKeyspace(moved).build());
    }

    /** Sends all existing keyspaces, then each keyspace that changes. Deletions are not sent. */
    private void watch(
            WatchKeyspacesRequest request, StreamObserver<WatchKeyspacesResponse> client) {
        Optional<Status> refusal = checks.refusalWithoutRegions(request.getHeader());
        if (refusal.isPresent()) {
            client.onError(refusal.get().asRuntimeException());
            return;
        }
        KeyRange all = KeyRange.prefix(keys.key(KeyPath.KEYSPACE_METAS));
        KeyWatch.openAfter(
                kv.range(Op.Range.of(all))
                        .thenApply(found -> {
                            message(found.pairs()).ifPresent(client::onNext);
                            return new WatchRequest(all, found.revision() + 1, false, false, true);
                        }),
                kv,
                client,
                new Form());
    }

    private Optional<WatchKeyspacesResponse> message(List<KeyValue> records) {
        if (records.isEmpty()) {
            return Optional.empty();
        }
        WatchKeyspacesResponse.Builder message =
                WatchKeyspacesResponse.newBuilder().setHeader(checks.header());
        int root = keys.key("").size();
        for (KeyValue record : records) {
            KeyspaceDirectory.readable(record.key().toUtf8().substring(root), record.value())
                    .ifPresent(message::addKeyspaces);
        }
        return Optional.of(message.build());
    }

    private final class Form implements KeyWatch.Encoder<WatchKeyspacesResponse> {
        @Override
        public Optional<WatchKeyspacesResponse> changes(
                long revision, List<WatchListener.Event> events) {
            return message(events.stream().map(WatchListener.Event::pair).toList());
        }

        @Override
        public WatchKeyspacesResponse compacted(long compactRevision) {
            return WatchKeyspacesResponse.newBuilder()
                    .setHeader(
                            Headers.failure(
                                    checks.clusterId(),
                                    DataErrors.WATCH_COMPACTED.header(),
                                    DataErrors.WATCH_COMPACTED.text(0, compactRevision)))
                    .build();
        }
    }
}
