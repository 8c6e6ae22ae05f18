package org.pdtoolkit.tests.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.discovery.DiscoveryRunner.PORT;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.authpb.Permission;
import org.pdtoolkit.wire.authpb.UserAddOptions;
import org.pdtoolkit.wire.etcdserverpb.AuthEnableRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserGrantRoleRequest;

/** Tests a TLS registry that requires a client certificate, a user and a password. */
@Tag("long")
class SecureRegistryTest {
    private static final String TOKEN = "t";

    @TempDir private static Path registryDirectory;
    private static TlsFiles papers;
    @AutoClose private static ProcessCluster cluster;
    private static RegistryClient registry;

    @TempDir Path directory;

    @BeforeAll
    static void startRegistry() throws Exception {
        papers = Certificates.issue().files(registryDirectory, true);
        ClusterSpec spec =
                ClusterSpec.of(1, registryDirectory).flags("--etcd-only", "--bcrypt-cost=4");
        cluster = new ProcessCluster(spec, Optional.of(papers));
        registry = new RegistryClient(cluster);
        registry.start();
        registry.size(TOKEN, "1");
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(registry.channel());
        auth.userAdd(user("root"));
        auth.userGrantRole(role("root", "root"));
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("founders").build());
        auth.roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("founders")
                        .setPerm(
                                Permission.newBuilder()
                                        .setPermType(Permission.Type.READWRITE)
                                        .setKey(ByteString.copyFromUtf8("/_etcd/registry/"))
                                        .setRangeEnd(ByteString.copyFromUtf8("/_etcd/registry0")))
                        .build());
        auth.userAdd(user("founder"));
        auth.userGrantRole(role("founder", "founders"));
        auth.userAdd(user("stranger"));
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static AuthUserAddRequest user(String name) {
        return AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword("secret")
                .setOptions(UserAddOptions.getDefaultInstance())
                .build();
    }

    private static AuthUserGrantRoleRequest role(String user, String role) {
        return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    }

    /**
     * Returns the flags of a node that presents the certificate of {@code shows} and trusts the CA
     * of {@code trusts}.
     */
    private static List<String> flags(String endpoint, TlsFiles shows, TlsFiles trusts) {
        return List.of(
                "--discovery-endpoints=" + endpoint,
                "--discovery-token=" + TOKEN,
                "--discovery-cert=" + shows.certificate(),
                "--discovery-key=" + shows.key(),
                "--discovery-cacert=" + trusts.authority().orElseThrow());
    }

    private DiscoveryRunner asker(String endpoint) {
        return new DiscoveryRunner(
                directory, flags(endpoint, papers, papers).toArray(String[]::new));
    }

    private static String url() {
        return "https://" + registry.address();
    }

    @Test
    void aNodeWithValidCredentialsIsAccepted() {
        try (DiscoveryRunner asker = asker(url())) {
            assertFound(asker, "--discovery-user=founder:secret");
            assertFound(asker, "--discovery-user=founder", "--discovery-password=secret");
        }
        try (DiscoveryRunner asker = asker(registry.address())) {
            assertFound(
                    asker,
                    "--discovery-user=founder:secret",
                    "--discovery-insecure-transport=false");
        }
    }

    private static void assertFound(DiscoveryRunner asker, String... flags) {
        assertEquals(Set.of("m1"), asker.discover("m1", PORT, flags).members().keySet());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    founder:wrong   | authentication failed, invalid user ID or password
                    nobody:secret   | authentication failed, invalid user ID or password
                    stranger:secret | permission denied
                    ''              | user name is empty
                    """)
    void invalidCredentialsAreRejectedWithEtcdsErrors(String login, String because) {
        try (DiscoveryRunner asker = asker(url())) {
            String reason =
                    login.isEmpty()
                            ? asker.refusal("m1", PORT)
                            : asker.refusal("m1", PORT, "--discovery-user=" + login);
            assertTrue(
                    reason.startsWith(
                            "failed to join discovery cluster (etcdserver: " + because + ")"),
                    reason);
            assertTrue(reason.contains("--discovery-user"), reason);
            assertTrue(!reason.contains("secret") && !reason.contains("wrong"), reason);
        }
    }

    /**
     * The registry may be misconfigured and get fixed later, so the node logs the error and keeps
     * retrying.
     */
    @Test
    void anUntrustedRegistryIsLoggedAndRetried() throws Exception {
        TlsFiles other = Certificates.issue().files(directory, true);
        goesOnTrying(flags(url(), papers, other), "PKIX path");
    }

    @Test
    void aRejectedClientCertificateIsLogged() throws Exception {
        TlsFiles other = Certificates.issue().files(directory, true);
        goesOnTrying(flags(url(), other, papers), "certificate");
    }

    private void goesOnTrying(List<String> flags, String because) {
        try (ProcessCluster asker = new ProcessCluster(ClusterSpec.of(0, directory).flags(flags))) {
            NodeProcess node = asker.start("m1");
            node.awaitOutput(because);
            assertTrue(node.isAlive());
        }
    }
}
