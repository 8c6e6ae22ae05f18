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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.net.support.KeyType;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * Runs a cluster with one member for each type of key, and calls it with each type. It does so on
 * each provider, with the Java of the tests and with the one in {@code OTHER_JAVA_HOME}.
 */
@Tag("long")
class KeyTypesTest {
    private static final Path SCRIPTS = Path.of("../../scripts").toAbsolutePath().normalize();

    @TempDir Path directory;

    private final List<NodeProcess> members = new ArrayList<>();
    private Map<KeyType, TlsFiles> keys;
    private int firstPort;

    static Stream<Arguments> platforms() {
        return Stream.of(System.getProperty("java.home"), System.getenv("OTHER_JAVA_HOME"))
                .filter(Objects::nonNull)
                .flatMap(java -> Stream.of(Arguments.of(java, true), Arguments.of(java, false)));
    }

    @AfterEach
    void stop() {
        members.forEach(NodeProcess::close);
    }

    @ParameterizedTest
    @MethodSource("platforms")
    void membersClientsAndPdctlMayHaveEachTypeOfKey(String java, boolean nativeCrypto)
            throws Exception {
        keys = KeyType.issueAll(directory);
        firstPort = Ports.free(2 * keys.size());
        for (KeyType type : KeyType.values()) {
            start(type, java, nativeCrypto);
        }
        for (NodeProcess member : members) {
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

    private String url(KeyType type, int offset) {
        int index = List.of(KeyType.values()).indexOf(type);
        return "https://127.0.0.1:" + (firstPort + 2 * index + offset);
    }

    private List<String> command(String program, KeyType type, String... words) {
        TlsFiles files = keys.get(type);
        List<String> command = new ArrayList<>(List.of(SCRIPTS.resolve(program).toString()));
        command.add("--cacert=" + files.authority().orElseThrow());
        command.add("--cert=" + files.certificate());
        command.add("--key=" + files.key());
        command.addAll(List.of(words));
        return command;
    }

    private void start(KeyType type, String java, boolean nativeCrypto) {
        String cluster =
                Stream.of(KeyType.values())
                        .map(each -> each + "=" + url(each, 1))
                        .collect(Collectors.joining(","));
        List<String> command =
                command(
                        "pd-node",
                        type,
                        "--name=" + type,
                        "--data-dir=" + directory.resolve("data-" + type),
                        "--client-urls=" + url(type, 0),
                        "--peer-urls=" + url(type, 1),
                        "--initial-cluster=" + cluster);
        String options =
                "-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dpd.tls.native=" + nativeCrypto;
        NodeProcess member =
                new NodeProcess(type.name(), directory.resolve(type + ".log"), command)
                        .with(Map.of("JAVA_HOME", java, "PD_NODE_JAVA_OPTS", options));
        members.add(member);
        member.start();
    }

    private HttpClient client(KeyType type) {
        return HttpClient.newBuilder().sslContext(TlsContexts.jdkClient(keys.get(type))).build();
    }

    private int get(HttpClient client, KeyType member, String path) throws Exception {
        URI uri = URI.create(url(member, 0) + "/pd/api/v1/" + path);
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(Await.LIMIT).build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** Returns the members, and the classes that pdctl has loaded. */
    private String pdctl(String java, KeyType type) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command("pdctl", type, "--timeout=2m", "member"))
                        .redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", java);
        builder.environment().put("PD_ADDR", url(type, 0));
        builder.environment().put("_JAVA_OPTIONS", "-Xlog:class+load");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), type + ": " + output.replaceAll("(?m)^\\[.*\n", ""));
        return output;
    }
}
