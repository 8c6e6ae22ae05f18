package org.pdtoolkit.tools.training;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import java.net.URI;
import java.util.concurrent.TimeUnit;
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

    private TrainingClient() {}

    /**
     * Sends the requests, for a minute at most.
     *
     * @param args the client URL of a node without TLS, and the number of requests of each kind
     */
    public static void main(String[] args) throws InterruptedException, StatusException {
        URI url = URI.create(args[0]);
        int count = Integer.parseInt(args[1]);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(url.getHost(), url.getPort())
                        .usePlaintext()
                        .directExecutor()
                        .build();
        try {
            PDGrpc.PDBlockingV2Stub pd = PDGrpc.newBlockingV2Stub(channel);
            KVGrpc.KVBlockingV2Stub kv = KVGrpc.newBlockingV2Stub(channel);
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
            long start = System.nanoTime();
            for (int i = 0; i < count && System.nanoTime() - start < NANOS_MAX; i++) {
                timestamps.write(timestamp);
                timestamps.read();
                kv.put(PutRequest.newBuilder().setKey(key).setValue(key).build());
                kv.range(RangeRequest.newBuilder().setKey(key).build());
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
