package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.metapb.Cluster;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetClusterConfigRequest;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutClusterConfigRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Tests the effect of a configuration file on a complete node, at the first start and at a restart.
 */
class ConfigurationFileTest {

    private static final String FILE =
            """
            enable-grpc-gateway = false
            [replication]
            max-replicas = 5
            location-labels = ["zone", "host"]
            [[schedule.schedulers]]
            type = "evict-leader"
            args = ["1"]
            [keyspace]
            pre-alloc = ["first"]
            [controller]
            ltb-max-wait-duration = "7s"
            """;

    @TempDir private Path directory;

    @AutoClose private EmbeddedCluster cluster;

    private void start(String toml) {
        cluster.write("pd1", toml);
        cluster.start("pd1", "--config=" + cluster.file("pd1"), "--sync-store-config=false");
    }

    /** Waits for status 200 and checks the body, ignoring whitespace. */
    private void assertShows(String target, String expected) throws IOException {
        RawHttp.Response response =
                Await.value(
                        target,
                        () -> RawHttp.get(cluster.address("pd1"), target),
                        r -> r.status() == 200);
        assertTrue(response.body().replaceAll("\\s", "").contains(expected), response.body());
    }

    private RequestHeader bootstrap(PDGrpc.PDBlockingStub pd) {
        long id = pd.getMembers(GetMembersRequest.getDefaultInstance()).getHeader().getClusterId();
        RequestHeader header = RequestHeader.newBuilder().setClusterId(id).build();
        BootstrapRequest request =
                BootstrapRequest.newBuilder()
                        .setHeader(header)
                        .setStore(Store.newBuilder().setId(1).setAddress("one"))
                        .setRegion(
                                Region.newBuilder()
                                        .setId(2)
                                        .setRegionEpoch(RegionEpoch.newBuilder().setVersion(1))
                                        .addPeers(Peer.newBuilder().setId(3).setStoreId(1)))
                        .build();
        assertFalse(pd.bootstrap(request).getHeader().hasError());
        return header;
    }

    @Test
    void theFileSeedsANewClusterAndLaterTheStoredValuesWin() throws IOException {
        cluster = new EmbeddedCluster(ClusterSpec.of(1, directory));
        start(FILE);
        assertShows("/pd/api/v1/config/replicate", "\"max-replicas\":5");
        assertEquals(404, RawHttp.get(cluster.address("pd1"), "/v3/kv/range").status());

        PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(cluster.client("pd1").channel());
        RequestHeader header = bootstrap(pd);
        Cluster tooMany =
                Cluster.newBuilder().setId(header.getClusterId()).setMaxPeerCount(-1).build();
        assertTrue(
                pd.putClusterConfig(
                                PutClusterConfigRequest.newBuilder()
                                        .setHeader(header)
                                        .setCluster(tooMany)
                                        .build())
                        .getHeader()
                        .hasError());
        GetClusterConfigRequest get =
                GetClusterConfigRequest.newBuilder().setHeader(header).build();
        assertEquals(5, pd.getClusterConfig(get).getCluster().getMaxPeerCount());
        assertSeeded();

        cluster.stop("pd1");
        start(FILE.replace("= 5", "= 1").replace("7s", "8s"));
        assertSeeded();
    }

    private void assertSeeded() throws IOException {
        assertShows("/pd/api/v1/config/rule/pd/default", "\"count\":5");
        assertShows("/pd/api/v1/config/rule/pd/default", "[\"zone\",\"host\"]");
        assertShows("/pd/api/v1/schedulers", "evict-leader-scheduler");
        assertShows("/pd/api/v1/schedulers", "balance-region-scheduler");
        assertShows("/pd/api/v2/keyspaces", "\"name\":\"first\"");
        assertShows(
                "/resource-manager/api/v1/config/controller", "\"ltb-max-wait-duration\":\"7s\"");
    }
}
