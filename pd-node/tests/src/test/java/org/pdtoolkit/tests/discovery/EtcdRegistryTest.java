package org.pdtoolkit.tests.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.discovery.DiscoveryRunner.PORT;
import static org.pdtoolkit.tests.discovery.DiscoveryRunner.awaitResult;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.server.start.discovery.ClusterFullException;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;

/** Tests etcd v3 discovery, with a running node as the registry. */
class EtcdRegistryTest {

    @TempDir private static Path registryDirectory;
    @AutoClose private static ProcessCluster cluster;
    private static RegistryClient registry;

    @TempDir Path directory;
    private String token;
    private DiscoveryRunner asker;

    @BeforeAll
    static void startRegistry() {
        cluster = new ProcessCluster(ClusterSpec.of(1, registryDirectory).flags("--etcd-only"));
        registry = new RegistryClient(cluster);
        registry.start();
    }

    @BeforeEach
    void prepare(TestInfo test) {
        token = test.getTestMethod().orElseThrow().getName() + test.getDisplayName().hashCode();
        asker =
                new DiscoveryRunner(
                        directory,
                        "--discovery-endpoints=" + registry.address(),
                        "--discovery-token=" + token);
    }

    @AfterEach
    void close() {
        asker.close();
    }

    private void size(String text) {
        registry.size(token, text);
    }

    private void signedIn(String id, String text) {
        registry.register(token, id, text);
    }

    private List<String> members() {
        return registry.members(token);
    }

    @Test
    void theFirstThreeFindEachOtherAndTheFourthIsRefused() throws Exception {
        size("3");
        List<Future<InitialCluster>> asking = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            asking.add(asker.discoverAsync("m" + i, PORT + i));
        }
        Map<String, List<String>> expected =
                Map.of(
                        "m1", List.of("http://127.0.0.1:" + (PORT + 1)),
                        "m2", List.of("http://127.0.0.1:" + (PORT + 2)),
                        "m3", List.of("http://127.0.0.1:" + (PORT + 3)));
        for (Future<InitialCluster> answer : asking) {
            assertEquals(new InitialCluster(expected, token), awaitResult(answer));
        }
        ClusterFullException full =
                assertThrows(ClusterFullException.class, () -> asker.discover("m4", PORT + 4));
        assertTrue(full.getMessage().contains("(discovery: cluster is full)"), full.getMessage());
        assertEquals(3, members().size());
        assertEquals(
                new InitialCluster(expected, token),
                asker.discover("m2", PORT + 2),
                "a registered node that restarts must be accepted again");
    }

    @Test
    void lateNodesAreNotInitialMembers() throws Exception {
        size("3");
        signedIn("fff1", "m1=http://127.0.0.1:1");
        Future<InitialCluster> asking = asker.discoverAsync("m2", PORT);
        Await.until("registration", () -> members().size() == 2);
        signedIn("fff4", "m3=http://127.0.0.1:3");
        signedIn("fff3", "m4=http://127.0.0.1:4");
        assertEquals(Set.of("m1", "m2", "m3"), awaitResult(asking).members().keySet());
    }

    @Test
    void aMissingSizeIsRefused() {
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("(discovery: size key not found)"), reason);
        assertEquals(List.of(), members());
    }

    @ParameterizedTest
    @ValueSource(strings = {"many", "0", "-1", "99999999999"})
    void aBadSizeIsRefused(String size) {
        size(size);
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("(discovery: size key is bad)"), reason);
        assertEquals(List.of(), members());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    m1=http://h:1                | found duplicate name
                    m2=nowhere                   | invalid peer URL
                    m2=http://127.0.0.1:20001    | has duplicate url
                    """)
    void anInvalidRegistryEntryFailsTheBootstrap(String other, String because) {
        size("2");
        signedIn("fff1", other);
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("failed to join discovery cluster (discovery"), reason);
        assertTrue(reason.contains(because), reason);
    }

    @Test
    void anIdThatAnotherNameHasTakenIsRefused() throws Exception {
        size("1");
        awaitResult(asker.discoverAsync("m1", PORT));
        String reason = asker.refusal("other", PORT);
        assertTrue(reason.contains("(discovery: found duplicate id)"), reason);
        assertEquals(List.of("m1=http://127.0.0.1:" + PORT), members());
    }

    @Test
    void anEndpointThatIsDownIsAskedUntilItIsUp() throws Exception {
        size("2");
        Future<InitialCluster> asking = asker.discoverAsync("m1", PORT);
        Await.until("registration", () -> members().size() == 1);
        cluster.node("pd1").kill();
        registry.start();
        signedIn("fff2", "m2=http://127.0.0.1:2");
        assertEquals(Set.of("m1", "m2"), awaitResult(asking).members().keySet());
    }

    @Test
    void discoveryFailsOverToAWorkingEndpoint() {
        size("1");
        String endpoints =
                "--discovery-endpoints=127.0.0.1:"
                        + Ports.free(1)
                        + ",http://"
                        + registry.address();
        try (DiscoveryRunner careful =
                new DiscoveryRunner(directory, endpoints, "--discovery-token=" + token)) {
            assertEquals(Set.of("m1"), careful.discover("m1", PORT).members().keySet());
        }
    }
}
