package org.pdtoolkit.tools.training;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.port.Outbound;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Sends timestamp requests, writes and reads to a node while {@code scripts/class-data} records the
 * classes that it loads, and its profile for the AOT cache.
 */
final class TrainingClient {
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** Writes that are in flight together share a sync. */
    private static final int PENDING_MAX = 64;

    private TrainingClient() {}

    /**
     * Sends the requests, for a minute at most.
     *
     * @param args the client URL of a node without TLS, and the number of requests of each kind
     */
    public static void main(String[] args)
            throws ExecutionException, InterruptedException, StatusException {
        int count = Integer.parseInt(args[1]);
        ManagedChannel channel =
                Outbound.grpc(MemberUrl.of(args[0])).usePlaintext().directExecutor().build();
        try {
            PDGrpc.PDBlockingV2Stub pd = PDGrpc.newBlockingV2Stub(channel);
            KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel);
            long clusterId =
                    pd.getMembers(GetMembersRequest.getDefaultInstance())
                            .getHeader()
                            .getClusterId();
            TsoRequest timestamp =
                    TsoRequest.newBuilder()
                            .setHeader(RequestHeader.newBuilder().setClusterId(clusterId))
                            .setCount(1)
                            .setDcLocation("global")
                            .build();
            ByteString key = ByteString.copyFromUtf8("training");
            BlockingClientCall<TsoRequest, TsoResponse> timestamps = pd.tso();
            Queue<Future<?>> pending = new ArrayDeque<>();
            long start = System.nanoTime();
            for (int i = 0; i < count && System.nanoTime() - start < NANOS_MAX; i++) {
                timestamps.write(timestamp);
                timestamps.read();
                pending.add(kv.put(PutRequest.newBuilder().setKey(key).setValue(key).build()));
                pending.add(kv.range(RangeRequest.newBuilder().setKey(key).build()));
                while (pending.size() > PENDING_MAX) {
                    pending.remove().get();
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
