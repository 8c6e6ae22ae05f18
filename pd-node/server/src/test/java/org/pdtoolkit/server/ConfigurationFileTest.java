package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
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

    private final InetSocketAddress client = Ports.address();
    private final InetSocketAddress peer = Ports.address();
    private final ManagedChannel channel =
            NettyChannelBuilder.forAddress(client).usePlaintext().build();
    private PdNode node;

    @AfterEach
    void close() {
        channel.shutdownNow();
        node.close();
    }

    private void start(String toml) throws IOException {
        String[] args = {
            "--config=" + Files.writeString(directory.resolve("pd.toml"), toml),
            "--data-dir=" + directory.resolve("data"),
            "--client-urls=http://127.0.0.1:" + client.getPort(),
            "--peer-urls=http://127.0.0.1:" + peer.getPort(),
            "--sync-store-config=false"
        };
        LoadResult loaded = FileSettings.load(args, Map.of());
        node = PdNode.start(assertInstanceOf(LoadResult.Start.class, loaded).config(), e -> {});
    }

    /** Waits for status 200 and checks the body, ignoring whitespace. */
    private void assertShows(String target, String expected) throws IOException {
        RawHttp.Response response =
                Await.value(target, () -> RawHttp.get(client, target), r -> r.status() == 200);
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
        start(FILE);
        assertShows("/pd/api/v1/config/replicate", "\"max-replicas\":5");
        assertEquals(404, RawHttp.get(client, "/v3/kv/range").status());

        PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(channel);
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

        node.close();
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
