package org.pdtoolkit.pdapi.grpc.metastorage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.KeyWatch;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.GoQuote;
import org.pdtoolkit.wire.pdpb.Error;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.EventType;
import org.pdtoolkit.wire.pdpb.GlobalConfigItem;
import org.pdtoolkit.wire.pdpb.LoadGlobalConfigRequest;
import org.pdtoolkit.wire.pdpb.LoadGlobalConfigResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.StoreGlobalConfigRequest;
import org.pdtoolkit.wire.pdpb.StoreGlobalConfigResponse;
import org.pdtoolkit.wire.pdpb.WatchGlobalConfigRequest;
import org.pdtoolkit.wire.pdpb.WatchGlobalConfigResponse;

/**
 * The global config RPCs, for settings that TiDB, TiKV and TiFlash share. Every member serves them,
 * subject to etcd's authentication and quota.
 *
 * <p>Source: {@code StoreGlobalConfig} and the related handlers in PD's {@code
 * server/grpc_service.go}.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class GlobalConfigCalls implements PdCalls {
    private static final String ROOT = KeyPath.GLOBAL_CONFIG.toUtf8();

    /** The only other prefix that clients may read. TiKV 7 gets its resource groups from there. */
    private static final String RESOURCE_GROUPS = KeyPath.RESOURCE_GROUP_ROOT.toUtf8();

    private static final int NAMES_MAX = 4_096;
    private static final long NAMED_BYTES_MAX = 16 << 20;

    private final AuthenticatedKv guard;
    private final ReplicatedKv kv;
    private final LongSupplier clusterId;
    private final BooleanSupplier fillsValue;

    /**
     * Creates the handlers.
     *
     * @param fillsValue whether the cluster's clients read {@code value} instead of {@code payload}
     */
    public GlobalConfigCalls(
            AuthenticatedKv guard, LongSupplier clusterId, BooleanSupplier fillsValue) {
        this.fillsValue = fillsValue;
        this.guard = guard;
        this.kv = guard.kv();
        this.clusterId = clusterId;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.stream(PDGrpc.getStoreGlobalConfigMethod(), guard.authenticated(unary(this::store)));
        table.stream(PDGrpc.getLoadGlobalConfigMethod(), guard.authenticated(unary(this::load)));
        table.stream(
                PDGrpc.getWatchGlobalConfigMethod(),
                guard.authenticated(ServerCalls.asyncServerStreamingCall(this::watch)));
    }

    /**
     * Creates a unary handler that skips the usual leader and cluster id checks ({@link Access}),
     * so it works before the cluster id is known.
     */
    private static <Q, A> ServerCallHandler<Q, A> unary(Function<Q, CompletionStage<A>> call) {
        return ServerCalls.asyncUnaryCall((request, client) ->
                UnaryResponses.send(
                        client,
                        () -> call.apply(request),
                        failure -> client.onError(status(failure).asRuntimeException())));
    }

    private static Status status(Throwable failure) {
        if (failure instanceof StatusRuntimeException refused) {
            return refused.getStatus();
        }
        Status status = Status.UNKNOWN.withDescription(text(failure));
        if (failure instanceof ApiException refused) {
            return refused.row().attachTo(status);
        }
        return failure instanceof KvException refused
                ? KvErrorMapping.of(refused.error()).attachTo(status)
                : status;
    }

    private static String text(Throwable failure) {
        return KvException.unwrapped(failure) instanceof KvException refused
                ? KvErrorMapping.of(refused.error()).text()
                : String.valueOf(failure.getMessage());
    }

    private static String allowed(String path) {
        if (path.isEmpty() || path.equals(ROOT.substring(0, ROOT.length() - 1))) {
            return ROOT;
        }
        if (!path.startsWith(ROOT)) {
            throw DataErrors.GLOBAL_CONFIG_PATH.status(GoQuote.of(path)).asRuntimeException();
        }
        return path;
    }

    private static String readable(String path) {
        return path.startsWith(RESOURCE_GROUPS) ? path : allowed(path);
    }

    /** Copies the payload to {@code value}, a protobuf string, if clients need it and it fits. */
    private static GlobalConfigItem withValue(GlobalConfigItem item, boolean needed) {
        return needed && item.getPayload().isValidUtf8()
                ? item.toBuilder().setValueBytes(item.getPayload()).build()
                : item;
    }

    private static Bytes key(String path, String name) {
        String folder = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        return Bytes.utf8(name.isEmpty() ? folder : folder + '/' + name);
    }

    private CompletionStage<StoreGlobalConfigResponse> store(StoreGlobalConfigRequest request) {
        String path = allowed(request.getConfigPath());
        List<Op> writes = new ArrayList<>();
        for (GlobalConfigItem item : request.getChangesList()) {
            Bytes key = key(path, item.getName());
            if (item.getKind() == EventType.DELETE) {
                writes.add(Op.Delete.of(key));
            } else {
                ByteString value =
                        item.getValue().isEmpty() ? item.getPayload() : item.getValueBytes();
                writes.add(Op.Put.of(key, Bytes.wrap(value.toByteArray())));
            }
        }
        return kv.txn(Op.Txn.when(List.of(), writes))
                .thenApply(done -> StoreGlobalConfigResponse.getDefaultInstance());
    }

    private CompletionStage<LoadGlobalConfigResponse> load(LoadGlobalConfigRequest request) {
        if (request.getNamesCount() > 0) {
            return named(allowed(request.getConfigPath()), request.getNamesList());
        }
        String path = readable(request.getConfigPath());
        return kv.range(Op.Range.of(KeyRange.prefix(Bytes.utf8(path))))
                .thenApply(found -> {
                    LoadGlobalConfigResponse.Builder response =
                            LoadGlobalConfigResponse.newBuilder().setRevision(found.revision());
                    found.pairs().forEach(pair -> response.addItems(item(pair)));
                    return response.build();
                });
    }

    private CompletionStage<LoadGlobalConfigResponse> named(String path, List<String> names) {
        if (names.size() > NAMES_MAX) {
            throw DataErrors.GLOBAL_CONFIG_NAMES
                    .status(names.size(), NAMES_MAX)
                    .asRuntimeException();
        }
        Map<String, CompletableFuture<GlobalConfigItem>> items = new HashMap<>();
        boolean value = fillsValue.getAsBoolean();
        for (String name : Set.copyOf(names)) {
            items.put(
                    name,
                    kv.range(Op.Range.of(key(path, name)))
                            .handle((found, failure) ->
                                    withValue(item(name, found, failure), value)));
        }
        return CompletableFuture.allOf(items.values().toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        response(
                                names.stream()
                                        .map(items::get)
                                        .map(CompletableFuture::join)
                                        .toList()));
    }

    /**
     * Builds the response, or fails if it is too large. The storage quota does not bound its size,
     * because a request may list the same name many times.
     */
    private static LoadGlobalConfigResponse response(List<GlobalConfigItem> items) {
        if (items.stream().mapToLong(item -> item.getPayload().size()).sum() > NAMED_BYTES_MAX) {
            throw KvErrorMapping.of(KvError.ANSWER_TOO_LARGE).status().asRuntimeException();
        }
        return LoadGlobalConfigResponse.newBuilder().addAllItems(items).build();
    }

    private static GlobalConfigItem item(String name, OpResult.Range found, Throwable failure) {
        GlobalConfigItem.Builder item = GlobalConfigItem.newBuilder().setName(name);
        if (failure != null) {
            return item.setError(
                            Error.newBuilder().setType(ErrorType.UNKNOWN).setMessage(text(failure)))
                    .build();
        }
        KeyValue pair = found.first();
        return pair == null
                ? item.setError(
                                Error.newBuilder()
                                        .setType(DataErrors.GLOBAL_CONFIG_NOT_FOUND.header())
                                        .setMessage(DataErrors.GLOBAL_CONFIG_NOT_FOUND.text(name)))
                        .build()
                : item.setPayload(payload(pair)).build();
    }

    private static GlobalConfigItem item(KeyValue pair) {
        return GlobalConfigItem.newBuilder()
                .setName(pair.key().toUtf8())
                .setPayload(payload(pair))
                .build();
    }

    private static ByteString payload(KeyValue pair) {
        return UnsafeByteOperations.unsafeWrap(pair.value().asByteBuffer());
    }

    private void watch(
            WatchGlobalConfigRequest request, StreamObserver<WatchGlobalConfigResponse> client) {
        KeyRange keys;
        try {
            keys = KeyRange.prefix(Bytes.utf8(readable(request.getConfigPath())));
        } catch (StatusRuntimeException refused) {
            client.onError(refused);
            return;
        }
        KeyWatch.open(
                kv,
                new WatchRequest(keys, request.getRevision(), true),
                client,
                new Form(request.getRevision()));
    }

    private final class Form implements KeyWatch.Encoder<WatchGlobalConfigResponse> {
        private final long startRevision;
        private final boolean value = fillsValue.getAsBoolean();

        Form(long startRevision) {
            this.startRevision = startRevision;
        }

        @Override
        public Optional<WatchGlobalConfigResponse> changes(
                long revision, List<WatchListener.Event> events) {
            WatchGlobalConfigResponse.Builder response =
                    WatchGlobalConfigResponse.newBuilder().setRevision(revision);
            for (WatchListener.Event event : events) {
                if (event.type() == WatchListener.EventType.PUT) {
                    response.addChanges(withValue(item(event.pair()), value));
                } else if (event.previous() != null) {
                    response.addChanges(
                            item(event.previous()).toBuilder().setKind(EventType.DELETE));
                }
            }
            return response.getChangesCount() == 0
                    ? Optional.empty()
                    : Optional.of(response.build());
        }

        @Override
        public WatchGlobalConfigResponse compacted(long compactRevision) {
            return WatchGlobalConfigResponse.newBuilder()
                    .setHeader(
                            Headers.failure(
                                    clusterId.getAsLong(),
                                    DataErrors.WATCH_COMPACTED.header(),
                                    DataErrors.WATCH_COMPACTED.text(
                                            startRevision, compactRevision)))
                    .build();
        }
    }
}
