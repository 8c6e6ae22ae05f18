package org.pdtoolkit.tests.discovery;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/** Reads and writes the discovery keys of a one-member cluster that acts as the registry. */
record RegistryClient(ProcessCluster cluster) {
    private static final int CALL_SECONDS = 5;

    /** Starts the member and waits until it serves. */
    void start() {
        cluster.start();
        Await.until(
                "registry",
                () -> {
                    channel().resetConnectBackoff();
                    try {
                        put("ready", "?");
                        return true;
                    } catch (StatusRuntimeException e) {
                        return false;
                    }
                });
    }

    /** Returns {@code host:port}. */
    String address() {
        return URI.create(cluster.clientUrl("pd1")).getAuthority();
    }

    ManagedChannel channel() {
        return cluster.channel(cluster.clientUrl("pd1"));
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private void put(String key, String value) {
        PutRequest request =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build();
        kv().put(request);
    }

    void size(String token, String text) {
        put(prefix(token) + "_config/size", text);
    }

    void register(String token, String id, String text) {
        put(prefix(token) + "members/" + id, text);
    }

    /** Returns the entries of the registered members. */
    List<String> members(String token) {
        RangeRequest request =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(prefix(token) + "members/"))
                        .setRangeEnd(ByteString.copyFromUtf8(prefix(token) + "members0"))
                        .build();
        return kv().range(request).getKvsList().stream()
                .map(kv -> kv.getValue().toStringUtf8())
                .toList();
    }

    /** Returns the etcd key prefix under which the registry stores a discovery token's data. */
    static String prefix(String token) {
        return "/_etcd/registry/" + token + "/";
    }
}
