package org.pdtoolkit.etcdapi.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.etcdserverpb.CompactionRequest;
import org.pdtoolkit.wire.etcdserverpb.CompactionResponse;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeRequest;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeResponse;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.PutResponse;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.etcdserverpb.RangeStreamResponse;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;
import org.pdtoolkit.wire.etcdserverpb.TxnResponse;

/**
 * Implements {@code etcdserverpb.KV}: ranges, puts, deletes, transactions and compaction.
 *
 * <p>Source: etcd's {@code v3rpc/key.go}.
 */
final class KvGrpcService extends KVGrpc.KVImplBase {
    /**
     * Maximum protobuf nesting depth. Each nested transaction takes two levels, and 129 nested
     * transactions must still parse so that they are rejected with etcd's error rather than a parse
     * error. A much higher limit would overflow the parser's stack.
     */
    private static final int MESSAGE_DEPTH_MAX = 1_000;

    private final EtcdKv kv;
    private final ReadPool reads;
    private final ResponseHeaders headers;
    private final int chunkBytes;

    /** Creates the service. {@code chunkBytes} is the target size of a RangeStream chunk. */
    KvGrpcService(EtcdKv kv, ReadPool reads, ResponseHeaders headers, int chunkBytes) {
        this.kv = kv;
        this.reads = reads;
        this.headers = headers;
        this.chunkBytes = chunkBytes;
    }

    /**
     * Returns the service definition, with a Txn parser that allows deeper nesting than protobuf's
     * default.
     */
    ServerServiceDefinition definition() {
        ServerServiceDefinition generated = bindService();
        MethodDescriptor<TxnRequest, TxnResponse> txn =
                KVGrpc.getTxnMethod().toBuilder()
                        .setRequestMarshaller(
                                ProtoUtils.marshallerWithRecursionLimit(
                                        TxnRequest.getDefaultInstance(), MESSAGE_DEPTH_MAX))
                        .build();
        ServiceDescriptor.Builder service =
                ServiceDescriptor.newBuilder(generated.getServiceDescriptor().getName())
                        .setSchemaDescriptor(
                                generated.getServiceDescriptor().getSchemaDescriptor());
        for (ServerMethodDefinition<?, ?> method : generated.getMethods()) {
            service.addMethod(isTxn(method) ? txn : method.getMethodDescriptor());
        }
        ServerServiceDefinition.Builder definition =
                ServerServiceDefinition.builder(service.build());
        for (ServerMethodDefinition<?, ?> method : generated.getMethods()) {
            if (isTxn(method)) {
                definition.addMethod(txn, ServerCalls.asyncUnaryCall(this::txn));
            } else {
                definition.addMethod(method);
            }
        }
        return definition.build();
    }

    private static boolean isTxn(ServerMethodDefinition<?, ?> method) {
        return method.getMethodDescriptor()
                .getFullMethodName()
                .equals(KVGrpc.getTxnMethod().getFullMethodName());
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
        EtcdResponses.send(
                client,
                () -> reads.range(KvRequests.range(request)),
                found -> KvResponses.range(found, headers.at(found.revision())));
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> client) {
        Op.Range whole;
        try {
            whole = KvRequests.range(request);
            requireStreamable(whole);
        } catch (RuntimeException e) {
            EtcdResponses.fail(client, e);
            return;
        }
        if (whole.sortTarget() != Op.SortTarget.KEY) {
            // Sorting by anything but the key needs all key-value pairs at once, so send a single
            // chunk.
            EtcdResponses.send(
                    client,
                    () -> reads.range(whole),
                    found ->
                            RangeStreamCall.wrap(
                                    KvResponses.range(found, headers.at(found.revision()))));
            return;
        }
        new RangeStreamCall(
                        reads,
                        headers,
                        (ServerCallStreamObserver<RangeStreamResponse>) client,
                        whole,
                        chunkBytes)
                .start();
    }

    private static void requireStreamable(Op.Range range) {
        if (range.range().key().isEmpty()) {
            throw new KvException(KvError.KEY_EMPTY);
        }
        boolean keyOrder =
                range.sortOrder() == Op.SortOrder.NONE
                        || (range.sortTarget() == Op.SortTarget.KEY
                                && range.sortOrder() == Op.SortOrder.ASCEND);
        if (!keyOrder) {
            throw ErrorCatalogue.ETCD_STREAM_SORT.status().asRuntimeException();
        }
        if ((range.minMod() | range.maxMod() | range.minCreate() | range.maxCreate()) != 0) {
            throw ErrorCatalogue.ETCD_STREAM_FILTER.status().asRuntimeException();
        }
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
        EtcdResponses.send(
                client,
                () -> kv.put(KvRequests.put(request)),
                put -> KvResponses.put(put, headers.at(put.revision())));
    }

    @Override
    public void deleteRange(
            DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
        EtcdResponses.send(
                client,
                () -> kv.delete(KvRequests.delete(request)),
                deleted -> KvResponses.delete(deleted, headers.at(deleted.revision())));
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
        EtcdResponses.send(
                client,
                () -> kv.txn(KvRequests.txn(request)),
                done -> KvResponses.txn(done, headers.at(done.revision())));
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
        EtcdResponses.send(
                client,
                () -> kv.compact(request.getRevision(), request.getPhysical()),
                revision ->
                        CompactionResponse.newBuilder().setHeader(headers.at(revision)).build());
    }
}
