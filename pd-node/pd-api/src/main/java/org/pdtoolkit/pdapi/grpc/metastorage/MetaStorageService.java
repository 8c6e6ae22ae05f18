package org.pdtoolkit.pdapi.grpc.metastorage;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.pdapi.grpc.CallAdmission;
import org.pdtoolkit.pdapi.grpc.KeyWatch;
import org.pdtoolkit.pdapi.grpc.UnaryCall;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.meta_storagepb.DeleteRequest;
import org.pdtoolkit.wire.meta_storagepb.DeleteResponse;
import org.pdtoolkit.wire.meta_storagepb.Error;
import org.pdtoolkit.wire.meta_storagepb.ErrorType;
import org.pdtoolkit.wire.meta_storagepb.Event;
import org.pdtoolkit.wire.meta_storagepb.GetRequest;
import org.pdtoolkit.wire.meta_storagepb.GetResponse;
import org.pdtoolkit.wire.meta_storagepb.KeyValue;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.meta_storagepb.PutRequest;
import org.pdtoolkit.wire.meta_storagepb.PutResponse;
import org.pdtoolkit.wire.meta_storagepb.ResponseHeader;
import org.pdtoolkit.wire.meta_storagepb.WatchRequest;
import org.pdtoolkit.wire.meta_storagepb.WatchResponse;

/**
 * Implements {@code meta_storagepb.MetaStorage}: access to the KV store through the PD leader.
 *
 * <p>Every Go client calls Get at startup to discover router services, and retries for seconds if
 * the call is UNIMPLEMENTED. The store must be an {@link AuthenticatedKv}, because clients choose
 * the keys.
 *
 * <p>Runs on the network event loops. A response is sent by the thread that completes the store
 * operation.
 */
public final class MetaStorageService extends MetaStorageGrpc.MetaStorageImplBase {
    private final CallAdmission admission;
    private final PdCluster cluster;
    private final ReplicatedKv kv;

    public MetaStorageService(CallAdmission admission, PdCluster cluster, ReplicatedKv kv) {
        this.admission = admission;
        this.cluster = cluster;
        this.kv = kv;
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> client) {
        admission.whenServing(client, () -> serveGet(request, client));
    }

    private void serveGet(GetRequest request, StreamObserver<GetResponse> client) {
        if (request.getKey().isEmpty()) {
            UnaryResponses.replyWithError(
                    client,
                    GetResponse.newBuilder().setHeader(errorHeader(KvError.KEY_EMPTY)).build(),
                    ErrorCatalogue.ETCD_KEY_EMPTY);
            return;
        }
        KeyRange keys = new KeyRange(bytes(request.getKey()), bytes(request.getRangeEnd()));
        kv.range(
                        new Op.Range(
                                keys,
                                request.getRevision(),
                                request.getLimit(),
                                Op.SortTarget.KEY,
                                Op.SortOrder.NONE,
                                false,
                                false,
                                0,
                                0,
                                0,
                                0,
                                false))
                .whenComplete((found, failure) ->
                        answer(
                                client,
                                failure,
                                () -> response(found),
                                error ->
                                        GetResponse.newBuilder()
                                                .setHeader(errorHeader(error))
                                                .build()));
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
        admission.whenServing(client, () -> servePut(request, client));
    }

    private void servePut(PutRequest request, StreamObserver<PutResponse> client) {
        Bytes key = bytes(request.getKey());
        Bytes value = bytes(request.getValue());
        kv.put(new Op.Put(key, value, request.getLease(), request.getPrevKv(), false, false))
                .whenComplete((put, failure) ->
                        answer(
                                client,
                                failure,
                                () -> response(put),
                                error ->
                                        PutResponse.newBuilder()
                                                .setHeader(errorHeader(error))
                                                .build()));
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> client) {
        admission.whenServing(client, () -> serveDelete(request, client));
    }

    private void serveDelete(DeleteRequest request, StreamObserver<DeleteResponse> client) {
        kv.delete(new Op.Delete(KeyRange.single(bytes(request.getKey())), request.getPrevKv()))
                .whenComplete((deleted, failure) ->
                        answer(
                                client,
                                failure,
                                () -> response(deleted),
                                error ->
                                        DeleteResponse.newBuilder()
                                                .setHeader(errorHeader(error))
                                                .build()));
    }

    /** Opens a watch. It survives a leader change, because every member has the same data. */
    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> client) {
        if (!admission.leadership().promotedWithoutRegions()) {
            client.onError(ErrorCatalogue.NOT_LEADER.status().asRuntimeException());
            return;
        }
        Bytes key = request.getKey().isEmpty() ? KeyRange.OPEN_END : bytes(request.getKey());
        KeyRange keys = new KeyRange(key, bytes(request.getRangeEnd()));
        if (keys.isEmpty()) {
            client.onNext(watchEnded(DataErrors.WATCH_RANGE_EMPTY.text()));
            client.onError(DataErrors.WATCH_RANGE_EMPTY.status().asRuntimeException());
            return;
        }
        KeyWatch.open(
                kv,
                new org.pdtoolkit.kv.WatchRequest(
                        keys, request.getStartRevision(), request.getPrevKv()),
                client,
                new WatchForm(request.getStartRevision()));
    }

    private WatchResponse watchEnded(String reason) {
        return WatchResponse.newBuilder()
                .setHeader(errorHeader(ErrorType.UNKNOWN, DataErrors.WATCH_ENDED.text(reason)))
                .build();
    }

    private final class WatchForm implements KeyWatch.Encoder<WatchResponse> {
        private final long startRevision;

        WatchForm(long startRevision) {
            this.startRevision = startRevision;
        }

        @Override
        public Optional<WatchResponse> changes(long revision, List<WatchListener.Event> events) {
            WatchResponse.Builder response = WatchResponse.newBuilder().setHeader(header(revision));
            events.forEach(event -> response.addEvents(event(event)));
            return Optional.of(response.build());
        }

        @Override
        public WatchResponse compacted(long compactRevision) {
            String text = DataErrors.WATCH_COMPACTED.text(startRevision, compactRevision);
            return WatchResponse.newBuilder()
                    .setHeader(errorHeader(ErrorType.DATA_COMPACTED, text))
                    .setCompactRevision(compactRevision)
                    .build();
        }
    }

    private static Event event(WatchListener.Event change) {
        org.pdtoolkit.kv.KeyValue now = change.pair();
        Event.Builder event =
                Event.newBuilder()
                        .setType(
                                change.type() == WatchListener.EventType.PUT
                                        ? Event.EventType.PUT
                                        : Event.EventType.DELETE)
                        .setKv(
                                pair(now).toBuilder()
                                        .setCreateRevision(now.createRevision())
                                        .setModRevision(now.modRevision())
                                        .setVersion(now.version())
                                        .setLease(now.lease()));
        if (change.previous() != null) {
            event.setPrevKv(pair(change.previous()));
        }
        return event.build();
    }

    private static <T> void answer(
            StreamObserver<T> client,
            Throwable failure,
            Supplier<T> success,
            Function<KvError, T> refusal) {
        if (failure == null) {
            UnaryResponses.reply(client, success.get());
        } else if (KvException.unwrapped(failure) instanceof KvException refused) {
            UnaryResponses.replyWithError(
                    client, refusal.apply(refused.error()), KvErrorMapping.of(refused.error()));
        } else {
            client.onError(UnaryCall.internal(failure).asRuntimeException());
        }
    }

    private PutResponse response(OpResult.Put put) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header(put.revision()));
        if (put.previous() != null) {
            response.setPrevKv(pair(put.previous()));
        }
        return response.build();
    }

    /** Builds the response. Like PD's, it omits the number of deleted keys. */
    private DeleteResponse response(OpResult.Delete deleted) {
        DeleteResponse.Builder response =
                DeleteResponse.newBuilder().setHeader(header(deleted.revision()));
        deleted.previous().forEach(pair -> response.addPrevKvs(pair(pair)));
        return response.build();
    }

    private ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(cluster.clusterId())
                .setRevision(revision)
                .build();
    }

    /** Converts a key-value pair. Like PD, it copies only the key and the value. */
    private static KeyValue pair(org.pdtoolkit.kv.KeyValue pair) {
        return KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(pair.key().asByteBuffer()))
                .setValue(UnsafeByteOperations.unsafeWrap(pair.value().asByteBuffer()))
                .build();
    }

    private GetResponse response(OpResult.Range found) {
        GetResponse.Builder response =
                GetResponse.newBuilder()
                        .setHeader(header(found.revision()))
                        .setCount(found.count())
                        .setMore(found.more());
        found.pairs().forEach(pair -> response.addKvs(pair(pair)));
        return response.build();
    }

    private ResponseHeader errorHeader(KvError error) {
        return errorHeader(
                error == KvError.COMPACTED ? ErrorType.DATA_COMPACTED : ErrorType.UNKNOWN,
                KvErrorMapping.of(error).text());
    }

    private ResponseHeader errorHeader(ErrorType type, String text) {
        return ResponseHeader.newBuilder()
                .setClusterId(cluster.clusterId())
                .setError(Error.newBuilder().setType(type).setMessage(text))
                .build();
    }

    private static Bytes bytes(ByteString source) {
        return Bytes.wrap(source.toByteArray());
    }
}
