package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/** A client of a {@link ProcessCluster} that repeats nothing, so that it sees every failure. */
final class PlainClient {
    private final TestHttp http = TestHttp.plain();
    private final ProcessCluster cluster;

    PlainClient(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Bootstraps the cluster with store 1 and region 2. */
    void bootstrap() {
        String leader = cluster.leaderUrl();
        BootstrapRequest request =
                BootstrapRequest.newBuilder()
                        .setHeader(
                                RequestHeader.newBuilder()
                                        .setClusterId(cluster.endpoints().clusterId()))
                        .setStore(
                                Store.newBuilder()
                                        .setId(1)
                                        .setAddress("mock://1")
                                        .setVersion("8.5.0"))
                        .setRegion(
                                Region.newBuilder()
                                        .setId(2)
                                        .addPeers(Peer.newBuilder().setId(3).setStoreId(1)))
                        .build();
        BootstrapResponse response =
                PDGrpc.newBlockingStub(cluster.endpoints().channel(leader)).bootstrap(request);
        assertFalse(response.getHeader().hasError(), response.toString());
    }

    /** Returns the status and the body, separated by a space. */
    String send(String member, String method, String path, String body, String... headers) {
        return http.outcome(method, cluster.clientUrl(member) + path, body, headers);
    }
}
