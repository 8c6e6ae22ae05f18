package org.pdtoolkit.tests.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.discovery.DnsStub.Target;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.Member;

/** Bootstraps real processes through discovery, without a static member list. */
@Tag("long")
class DiscoveryProcessTest {

    @TempDir Path directory;
    @AutoClose private ProcessCluster cluster;
    @AutoClose private PdEndpoints endpoints;

    @BeforeEach
    void prepare() {
        cluster = new ProcessCluster(ClusterSpec.of(0, directory));
        endpoints =
                new PdEndpoints(
                        List.of(
                                cluster.clientUrl("pd1"),
                                cluster.clientUrl("pd2"),
                                cluster.clientUrl("pd3")));
    }

    private int peerPort(int number) {
        return URI.create(cluster.peerUrl("pd" + number)).getPort();
    }

    /** Returns the member names once all three are published and a leader serves. */
    private Set<String> awaitCluster() {
        Await.until(
                "cluster of three with a leader",
                () -> endpoints.leaderUrl().isPresent() && published().size() == 3);
        return published();
    }

    private Set<String> published() {
        return endpoints
                .members(cluster.clientUrl("pd1"))
                .map(GetMembersResponse::getMembersList)
                .stream()
                .flatMap(List::stream)
                .filter(member -> member.getClientUrlsCount() > 0)
                .map(Member::getName)
                .collect(Collectors.toSet());
    }

    @Test
    void threeNodesBootstrapFromATokenAndRestartWithoutTheRegistry() {
        NodeProcess second;
        String flag;
        try (KeysApiStub registry = new KeysApiStub()) {
            registry.put("/t/_config/size", "3");
            flag = "--discovery=" + registry.url("t");
            cluster.start("pd1", flag);
            second = cluster.start("pd2", flag);
            cluster.start("pd3", flag);
            assertEquals(Set.of("pd1", "pd2", "pd3"), awaitCluster());

            NodeProcess fourth = cluster.start("pd4", flag, "--discovery-fallback=exit");
            assertEquals(1, fourth.await(Await.SECONDS), fourth.output());
            assertTrue(fourth.output().contains("discovery: cluster is full"), fourth.output());
            assertTrue(Files.notExists(cluster.dataDir("pd4")));

            NodeProcess proxy = cluster.start("pd4", flag);
            awaitProxy(proxy);
            proxy.kill();
        }
        awaitProxy(cluster.start("pd4", flag));
        second.kill();
        cluster.start("pd2", flag);
        Await.until(
                "second member back",
                () -> endpoints.members(cluster.clientUrl("pd2")).isPresent());
        String ignored = "discovery is ignored: the data directory is already initialized";
        Await.value(ignored, second::output, output -> output.contains(ignored));
    }

    /**
     * Waits until the proxy returns PD's member list. The error has the last call's status and the
     * proxy's log.
     */
    private void awaitProxy(NodeProcess proxy) {
        proxy.awaitWhileAlive(
                "three members behind the proxy",
                () -> endpoints.awaitMembers(cluster.clientUrl("pd4")).getMembersCount() == 3);
    }

    @Test
    void threeNodesBootstrapFromSrvRecords() {
        try (DnsStub dns = new DnsStub()) {
            dns.add(
                    "_etcd-server._tcp.pd.test",
                    new Target("localhost", peerPort(1)),
                    new Target("localhost", peerPort(2)),
                    new Target("localhost", peerPort(3)));
            String flag = "--discovery-srv=" + dns.domain("pd.test");
            cluster.start("pd1", flag);
            cluster.start("pd2", flag);
            cluster.start("pd3", flag);
            assertEquals(Set.of("pd1", "pd2", "pd3"), awaitCluster());

            NodeProcess stranger = cluster.start("pd4", flag);
            assertEquals(1, stranger.await(Await.SECONDS), stranger.output());
            assertTrue(
                    stranger.output().contains("cannot find local etcd member \"pd4\""),
                    stranger.output());
            awaitProxy(cluster.start("pd4", flag, "--proxy=on"));
        }
    }

    @Test
    void twoSourcesAreRefusedBeforeTheDataDirIsTouched() {
        NodeProcess node =
                cluster.start(
                        "pd1",
                        "--initial-cluster=pd1=" + cluster.peerUrl("pd1"),
                        "--discovery-srv=pd.test");
        assertEquals(2, node.await(Await.SECONDS), node.output());
        assertTrue(
                node.output()
                        .contains(
                                "multiple discovery or bootstrap flags are set. Choose one of"
                                        + " \"initial-cluster\", \"discovery-endpoints\" or"
                                        + " \"discovery-srv\""),
                node.output());
        assertTrue(Files.notExists(cluster.dataDir("pd1")));
    }

    @Test
    void aNodeThatWaitsForTheOthersStopsWhenToldTo() {
        try (KeysApiStub registry = new KeysApiStub()) {
            registry.put("/t/_config/size", "3");
            NodeProcess node = cluster.start("pd1", "--discovery=" + registry.url("t"));
            Await.until(
                    "registration",
                    () ->
                            node.output()
                                    .contains(
                                            "waiting for the other initial members to"
                                                    + " register: missing=2 of=3"));
            assertEquals(0, node.stop(), node.output());
        }
    }
}
