package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tools.certs.CertsCommand;

/**
 * Turns on roles in an {@link EmbeddedCluster} of two members and a proxy, and has its credentials.
 *
 * <p>For each of {@link #ROLES} there is an etcd user of that name with the password {@link
 * #PASSWORD} and, with TLS, a certificate of that name. The user and the certificate {@code
 * stranger} have no role.
 */
final class TestRoles {
    static final List<String> ROLES = List.of("reader", "store", "operator", "admin");
    static final String PASSWORD = "hunter2:é";

    private final Path directory;
    private final boolean tls;
    private final EmbeddedCluster cluster;

    /** Creates the cluster without starting it. */
    TestRoles(Path directory, boolean tls) {
        this.directory = directory;
        this.tls = tls;
        ClusterSpec spec =
                ClusterSpec.of(2, directory)
                        .flags(EmbeddedCluster.STEADY)
                        .flags("--leader-priority-check-interval=1h")
                        .flags(this::ownFlags);
        cluster = new EmbeddedCluster(spec, certificate("admin"));
    }

    EmbeddedCluster cluster() {
        return cluster;
    }

    private List<String> ownFlags(String name) {
        List<String> flags = new ArrayList<>(List.of("--log-file=" + logFile(name)));
        if (!name.equals("proxy")) {
            flags.add("--config=" + cluster.file(name));
        }
        if (tls) {
            flags.addAll(tlsFlags(directory, name));
            flags.add("--client-cert-auth");
        }
        return flags;
    }

    /** Starts and bootstraps the cluster, and grants the usual roles. */
    void start() {
        if (tls) {
            issueCertificates(directory);
        }
        cluster.spec().names().forEach(name -> cluster.write(name, ""));
        cluster.start();
        cluster.bootstrap();
        for (String user : List.of("stranger", "reader", "store", "operator", "admin")) {
            cluster.eventually(
                    "etcdserverpb.Auth/UserAdd",
                    "name: '" + user + "' password: '" + PASSWORD + "'");
        }
        for (String member : cluster.running()) {
            cluster.client(member).require("etcdserverpb.Auth/UserList", "");
        }
        cluster.running().forEach(name -> reload(name, grants()));
        cluster.authenticate(tls ? Map.of() : basic("admin", PASSWORD));
        // Without certificates, a proxy has no role, so it reads the members from a peer port.
        String source =
                tls ? "--endpoints=" + cluster.clientUrl("pd1") : cluster.spec().initialCluster();
        cluster.startProxy(cluster.spec().arguments("proxy", "--proxy=on", source));
    }

    static void issueCertificates(Path directory) {
        List<String> args = new ArrayList<>(List.of("init", directory.resolve("tls").toString()));
        for (String name : List.of("pd1", "pd2", "pd3", "proxy")) {
            args.add("--member=" + name + "=127.0.0.1");
        }
        ROLES.forEach(name -> args.add("--client=" + name));
        args.add("--client=stranger");
        PrintStream quiet =
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        assertEquals(0, CertsCommand.run(args.toArray(String[]::new), quiet, System.err));
    }

    /** Returns the flags that grant the usual roles. */
    List<String> grants() {
        List<String> flags = new ArrayList<>();
        for (String role : ROLES) {
            flags.add("--role-" + role + "=user:" + role + (tls ? ",cert:" + role : ""));
        }
        if (tls) {
            flags.add("--role-member=cert:pd1,cert:pd2,cert:pd3");
            flags.add("--role-proxy=cert:proxy");
        }
        return flags;
    }

    /** Replaces the roles of a member, as SIGHUP does. */
    void reload(String member, List<String> grants) {
        cluster.write(member, toml(grants));
        cluster.reload(member);
    }

    /** Converts flags that grant roles to the table of a configuration file. */
    static String toml(List<String> grants) {
        StringBuilder text = new StringBuilder("[security.roles]\n");
        for (String flag : grants) {
            String[] parts = flag.substring("--role-".length()).split("=", 2);
            text.append("%s = [\"%s\"]\n".formatted(parts[0], parts[1].replace(",", "\", \"")));
        }
        return text.toString();
    }

    /** Returns the certificate, key and CA file of a node or client. */
    TlsFiles files(String name) {
        return files(directory, name);
    }

    static List<String> tlsFlags(Path directory, String name) {
        TlsFiles files = files(directory, name);
        return List.of(
                "--cacert=" + files.authority().orElseThrow(),
                "--cert=" + files.certificate(),
                "--key=" + files.key());
    }

    private static TlsFiles files(Path directory, String name) {
        Path folder = directory.resolve("tls");
        return new TlsFiles(
                folder.resolve(name + ".pem"),
                folder.resolve(name + "-key.pem"),
                Optional.of(folder.resolve("ca.pem")));
    }

    /** Returns the file that a node searches. The nodes of this process do not write to it. */
    Path logFile(String node) {
        return directory.resolve(node + ".log");
    }

    /** Returns a client with this certificate, or without credentials if there is no TLS. */
    ApiClient withCertificate(String node, String certificate) {
        return cluster.client(node, certificate(certificate), Map.of());
    }

    /** Returns a client that sends this user's password, with a certificate that has no role. */
    ApiClient withPassword(String node, String user) {
        return cluster.client(node, certificate("stranger"), basic(user, PASSWORD));
    }

    static Map<String, String> basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return Map.of("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    private Optional<TlsFiles> certificate(String name) {
        return tls ? Optional.of(files(name)) : Optional.empty();
    }

    static String other(String member) {
        return member.equals("pd1") ? "pd2" : "pd1";
    }
}
