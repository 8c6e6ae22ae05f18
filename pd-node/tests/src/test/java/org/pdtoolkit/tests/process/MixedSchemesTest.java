package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveRequest;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * Tests that members, a proxy and pdctl reach members whose first client URL refuses plaintext.
 * Loopback is exempt from that refusal, so the members listen on another address of this machine.
 */
@Tag("long")
class MixedSchemesTest {
    @TempDir Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final int base = Ports.free(4);
    @AutoClose private ProcessCluster cluster;
    private String host;
    private TlsFiles files;
    private TestHttp http;

    @BeforeEach
    void issueCertificate() throws Exception {
        Optional<String> address = ownAddress();
        assumeTrue(address.isPresent(), "not applicable: this machine has only loopback");
        host = address.get();
        X509Bundle authority = Certificates.authority("CN=test authority");
        X509Bundle node =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=node")
                        .addSanIpAddress(host)
                        .addSanIpAddress("127.0.0.1")
                        .buildIssuedBy(authority);
        Certificates certificates = new Certificates(authority, node);
        files = certificates.files(directory, true);
        http = TestHttp.tls(certificates.clientContext());
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(0, directory).flags(Elections.SLOW), Optional.of(files));
    }

    private static Optional<String> ownAddress() throws IOException {
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            for (InetAddress address : Collections.list(device.getInetAddresses())) {
                if (device.isUp()
                        && address instanceof Inet4Address
                        && !address.isLoopbackAddress()) {
                    return Optional.of(address.getHostAddress());
                }
            }
        }
        return Optional.empty();
    }

    private String plain(int member) {
        return "http://" + host + ":" + (base + member);
    }

    private String secure(int member) {
        return "https://" + host + ":" + (base + 2 + member);
    }

    private void startMember(int member, boolean advertisesHttps, String members) {
        String both = plain(member) + "," + secure(member);
        String advertised = "--advertise-client-urls=" + (advertisesHttps ? both : plain(member));
        nodes.add(cluster.start("pd" + member, members, "--client-urls=" + both, advertised));
    }

    /** Returns the status and the body, or the error. */
    private String get(String url) {
        nodes.forEach(node -> assertTrue(node.isAlive(), node::output));
        return http.outcome("GET", url, "");
    }

    private String awaitOk(String url) {
        return Await.value(url, () -> get(url), response -> response.startsWith("200 "));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theProductsOwnCallsUseTls(boolean advertisesHttps) {
        startMember(0, advertisesHttps, "--initial-cluster=pd0=" + cluster.peerUrl("pd0"));
        awaitOk(secure(0) + "/pd/api/v1/config/replicate");
        assertTrue(get(plain(0) + "/version").startsWith("403 "));
        startMember(1, advertisesHttps, "--join=" + cluster.peerUrl("pd0"));
        awaitOk(secure(1) + "/pd/api/v1/config/replicate");
        Await.until(
                "two healthy members",
                () ->
                        awaitOk(secure(1) + "/pd/api/v1/health")
                                        .split("\"health\": true", -1)
                                        .length
                                == 3);

        try (PdEndpoints endpoints = new PdEndpoints(List.of(secure(1)), Optional.of(files))) {
            assertFollowerCallsLeader(endpoints);
            assertProxyForwards(endpoints);
        }
        String flags = " -u " + secure(1) + " " + String.join(" ", ProcessCluster.flags(files));
        for (String command : List.of("tso now", "member list -o json", "wait ready --members 2")) {
            Pdctl.Output output = Pdctl.inProcess(Map.of(), command + flags);
            assertEquals(0, output.exitCode(), output::toString);
            assertFalse(output.out().contains("null"), output::toString);
        }
    }

    private void assertFollowerCallsLeader(PdEndpoints endpoints) {
        GetMembersResponse members = endpoints.awaitMembers(secure(1));
        assertEquals("pd0", members.getLeader().getName());
        Metadata forwarded = new Metadata();
        forwarded.put(
                Metadata.Key.of("pd-forwarded-host", Metadata.ASCII_STRING_MARSHALLER), plain(0));
        BootstrapRequest bootstrap =
                BootstrapRequest.newBuilder()
                        .setHeader(
                                RequestHeader.newBuilder()
                                        .setClusterId(members.getHeader().getClusterId()))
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
        // The follower's first call must succeed: it has no connection to the leader yet.
        assertFalse(
                PDGrpc.newBlockingStub(endpoints.channel(secure(1)))
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(forwarded))
                        .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS)
                        .bootstrap(bootstrap)
                        .getHeader()
                        .hasError());
        assertLeaseIsServed(endpoints, secure(1));
        Await.until("region sync", () -> nodes.get(1).output().contains("region cache is in sync"));
    }

    /** Only the Raft leader knows the remaining time of a lease. */
    private static void assertLeaseIsServed(PdEndpoints endpoints, String url) {
        LeaseGrpc.LeaseBlockingStub leases =
                LeaseGrpc.newBlockingStub(endpoints.channel(url))
                        .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS);
        long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build()).getID();
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        assertEquals(3600, leases.leaseTimeToLive(request).getGrantedTTL());
    }

    private void assertProxyForwards(PdEndpoints endpoints) {
        String proxy = cluster.clientUrl("proxy");
        nodes.add(cluster.start("proxy", "--proxy=on", "--endpoints=" + secure(1)));
        // The first response of a member must be a success.
        String response =
                Await.value(
                        "a member's response",
                        () -> get(proxy + "/pd/api/v1/config/replicate"),
                        text -> text.matches("(?s)[24]\\d\\d .*"));
        assertTrue(response.startsWith("200 "), response);
        assertLeaseIsServed(endpoints, proxy);
    }
}
