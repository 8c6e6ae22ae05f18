package org.pdtoolkit.etcdapi.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveRequest;

/** Tests a leader that has not yet applied a grant which a follower has acknowledged. */
class UnappliedLeaseTest {
    private static final long TTL = 600;

    /** The lease that the store gets only when a read barrier waits for it; 0 if none. */
    private final AtomicLong unapplied = new AtomicLong();

    private EtcdKv lagging(EtcdKv store) {
        return (EtcdKv)
                Proxy.newProxyInstance(
                        EtcdKv.class.getClassLoader(),
                        new Class<?>[] {EtcdKv.class},
                        (proxy, method, arguments) -> {
                            long id =
                                    method.getName().equals("barrier") ? unapplied.getAndSet(0) : 0;
                            return id == 0
                                    ? method.invoke(store, arguments)
                                    : store.leaseGrant(id, TTL).thenAccept(lease -> {});
                        });
    }

    @Test
    void neitherLookupCallsTheLeaseGone(@TempDir Path directory) throws Exception {
        try (EtcdNode node = EtcdNode.start(directory, Optional.empty(), this::lagging)) {
            unapplied.set(1);
            assertEquals(TTL, renew(node, 1));
            unapplied.set(2);
            assertEquals(TTL, grantedTtl(node, 2));

            assertEquals(0, renew(node, 3));
            assertEquals(0, grantedTtl(node, 3));
        }
    }

    private static long renew(EtcdNode node, long id) {
        return ClientCalls.blockingUnaryCall(
                        node.channel,
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        CallOptions.DEFAULT,
                        LeaseKeepAliveRequest.newBuilder().setID(id).build())
                .getTTL();
    }

    private static long grantedTtl(EtcdNode node, long id) {
        return LeaseGrpc.newBlockingStub(node.channel)
                .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).build())
                .getGrantedTTL();
    }
}
