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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.server.start.discovery.ClusterFullException;
import org.pdtoolkit.tests.discovery.KeysApiStub.Fault;

/** Tests etcd v2 discovery with a token URL. */
class TokenUrlTest {
    @TempDir Path directory;
    private final KeysApiStub registry = new KeysApiStub();
    private DiscoveryRunner asker;

    @BeforeEach
    void prepare() {
        asker =
                new DiscoveryRunner(
                        directory, "--discovery=" + registry.url("t"), "--discovery-fallback=exit");
    }

    @AfterEach
    void close() {
        asker.close();
        registry.close();
    }

    @Test
    void theFirstThreeFindEachOtherAndTheFourthFindsThemComplete() throws Exception {
        registry.put("/t/_config/size", "3");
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
            assertEquals(
                    new InitialCluster(expected, registry.url("t").toString()),
                    awaitResult(answer));
        }
        ClusterFullException full =
                assertThrows(ClusterFullException.class, () -> asker.discover("m4", PORT + 4));
        assertTrue(full.getMessage().contains("(discovery: cluster is full)"), full.getMessage());
        assertEquals(expected, full.initialMembers());
        assertEquals(3, registry.texts("t").size());
    }

    @Test
    void anObserverDoesNotRegisterAndWaitsForAllMembers() throws Exception {
        registry.put("/t/_config/size", "2");
        registry.register("t", List.of("m1=http://127.0.0.1:1"));
        Future<List<String>> looking = asker.observeAsync();
        registry.register("t", List.of("m2=http://127.0.0.1:2", "m3=http://127.0.0.1:3"));
        assertEquals(List.of("http://127.0.0.1:1", "http://127.0.0.1:2"), awaitResult(looking));
        assertEquals(3, registry.texts("t").size());
    }

    @Test
    void lateNodesAreNotInitialMembers() throws Exception {
        registry.put("/t/_config/size", "3");
        registry.register("t", List.of("m1=http://127.0.0.1:1"));
        Future<InitialCluster> asking = asker.discoverAsync("m2", PORT);
        registry.awaitSignedIn("t", 2);
        registry.register("t", List.of("m3=http://127.0.0.1:3", "m4=http://127.0.0.1:4"));
        assertEquals(Set.of("m1", "m2", "m3"), awaitResult(asking).members().keySet());
    }

    @Test
    void aMissingSizeIsRefused() {
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("(discovery: size key not found)"), reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"many", "0", "-1", "", "99999999999"})
    void aBadSizeIsRefused(String size) {
        registry.put("/t/_config/size", size);
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("(discovery: size key is bad)"), reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    m1=http://h:1                | found duplicate name
                    m2=nowhere                   | invalid peer URL
                    m2                           | invalid peer URL
                    m2=http://127.0.0.1:20001    | has duplicate url
                    """)
    void anInvalidRegistryEntryFailsTheBootstrap(String other, String because) {
        registry.put("/t/_config/size", "2");
        registry.register("t", List.of(other));
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("failed to join discovery cluster (discovery"), reason);
        assertTrue(reason.contains(because), reason);
    }

    @Test
    void anAlreadyRegisteredIdIsRejected() throws Exception {
        registry.put("/t/_config/size", "1");
        awaitResult(asker.discoverAsync("m1", PORT));
        for (String name : List.of("m1", "other")) {
            String reason = asker.refusal(name, PORT);
            assertTrue(reason.contains("(discovery: found duplicate id)"), reason);
        }
        assertEquals(List.of("m1=http://127.0.0.1:" + PORT), registry.texts("t"));
    }

    @Test
    void aServerThatIsNotARegistryIsRejected() {
        registry.trouble(Fault.NOT_JSON);
        String reason = asker.refusal("m1", PORT);
        assertTrue(reason.contains("(discovery: bad discovery endpoint)"), reason);
    }

    @Test
    void aRegistryThatIsDownIsAskedUntilItIsUp() throws Exception {
        registry.put("/t/_config/size", "1");
        registry.trouble(Fault.UNAVAILABLE);
        Future<InitialCluster> asking = asker.discoverAsync("m1", PORT);
        registry.awaitFaultHit();
        registry.trouble(Fault.NONE);
        assertEquals(Set.of("m1"), awaitResult(asking).members().keySet());
    }

    @Test
    void aRetriedRegistrationIsNotADuplicate() throws Exception {
        registry.put("/t/_config/size", "1");
        registry.trouble(Fault.LOST_ANSWER);
        assertEquals(Set.of("m1"), awaitResult(asker.discoverAsync("m1", PORT)).members().keySet());
    }

    @Test
    void discoveryWorksThroughAnHttpProxy() {
        registry.put("/t/_config/size", "1");
        try (DiscoveryRunner far =
                new DiscoveryRunner(
                        directory,
                        "--discovery=http://registry.invalid/t",
                        "--discovery-proxy=" + registry.address())) {
            assertEquals(Set.of("m1"), far.discover("m1", PORT).members().keySet());
        }
    }
}
