package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.net.support.KeyType;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Runs a cluster with one member for each type of key, and calls it with each type. It does so on
 * each provider, with the Java of the tests and with the one in {@code OTHER_JAVA_HOME}.
 */
@Tag("long")
class KeyTypesTest {
    private static final Path SCRIPTS = Path.of("../../scripts").toAbsolutePath().normalize();

    @TempDir Path directory;

    @AutoClose private ProcessCluster cluster;
    private Map<KeyType, TlsFiles> keys;

    static Stream<Arguments> platforms() {
        return Stream.of(System.getProperty("java.home"), System.getenv("OTHER_JAVA_HOME"))
                .filter(Objects::nonNull)
                .flatMap(java -> Stream.of(Arguments.of(java, true), Arguments.of(java, false)));
    }

    @ParameterizedTest
    @MethodSource("platforms")
    void membersClientsAndPdctlMayHaveEachTypeOfKey(String java, boolean nativeCrypto)
            throws Exception {
        keys = KeyType.issueAll(directory);
        ClusterSpec spec =
                ClusterSpec.named(
                                Stream.of(KeyType.values()).map(KeyType::name).toList(), directory)
                        .program(SCRIPTS.resolve("pd-node").toString())
                        .flags(name -> ProcessCluster.flags(keys.get(KeyType.valueOf(name))));
        cluster = new ProcessCluster(spec.https());
        String options =
                "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dpd.tls.native=" + nativeCrypto;
        for (NodeProcess member : cluster.nodes()) {
            member.with(Map.of("JAVA_HOME", java, "PD_NODE_JAVA_OPTS", options)).start();
        }
        for (NodeProcess member : cluster.nodes()) {
            member.awaitOutput(nativeCrypto ? "TLS uses native" : "TLS uses the JDK's");
        }
        for (KeyType member : KeyType.values()) {
            HttpClient own = client(member);
            Await.value(
                    "a leader that " + member + " reaches",
                    () -> get(own, member, "members"),
                    status -> status == 200);
        }
        for (KeyType type : KeyType.values()) {
            HttpClient client = client(type);
            for (KeyType member : KeyType.values()) {
                assertEquals(200, get(client, member, "ping"), type + " to " + member);
            }
            String output = pdctl(java, type);
            assertTrue(output.contains("\"members\""), output);
            assertFalse(output.contains("AnchorCertificates"), "pdctl reads the system's CAs");
        }
    }

    private HttpClient client(KeyType type) {
        return HttpClient.newBuilder().sslContext(TlsContexts.jdkClient(keys.get(type))).build();
    }

    private int get(HttpClient client, KeyType member, String path) throws Exception {
        URI uri = URI.create(cluster.clientUrl(member.name()) + "/pd/api/v1/" + path);
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(Await.LIMIT).build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** Returns the members, and the classes that pdctl has loaded. */
    private String pdctl(String java, KeyType type) throws Exception {
        List<String> command = new ArrayList<>(List.of(SCRIPTS.resolve("pdctl").toString()));
        command.addAll(ProcessCluster.flags(keys.get(type)));
        command.addAll(List.of("--timeout=2m", "member"));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", java);
        builder.environment().put("PD_ADDR", cluster.clientUrl(type.name()));
        builder.environment().put("_JAVA_OPTIONS", "-Xlog:class+load");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), type + ": " + output.replaceAll("(?m)^\\[.*\n", ""));
        return output;
    }
}
