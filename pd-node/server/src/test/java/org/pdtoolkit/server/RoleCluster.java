package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tools.certs.CertsCommand;

/**
 * Two real members and a proxy in this process, bootstrapped and with roles on.
 *
 * <p>For each of {@link #ROLES} there is an etcd user of that name with the password {@link
 * #PASSWORD} and, with TLS, a certificate of that name. The user and the certificate {@code
 * stranger} have no role.
 */
final class RoleCluster implements AutoCloseable {
    static final List<String> ROLES = List.of("reader", "store", "operator", "admin");
    static final String PASSWORD = "hunter2:é";

    /** A further part of each member. Set before the start. */
    Wiring extra = new Wiring() {};

    private final Path directory;
    private final boolean tls;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, PdNode> members = new ConcurrentHashMap<>();
    private final Map<String, ConfigReloader> reloaders = new HashMap<>();
    private final Map<String, ApiClient> clients = new HashMap<>();
    private ProxyNode proxy;
    private String clusterId = "0";

    RoleCluster(Path directory, boolean tls) {
        this.directory = directory;
        this.tls = tls;
    }

    void start() {
        if (tls) {
            issueCertificates(directory);
        }
        String peers = "--initial-cluster=pd1=" + url("pd1-peer") + ",pd2=" + url("pd2-peer");
        List.of("pd1", "pd2").forEach(name -> startMember(name, List.of(peers)));
        clusterId = TestNodes.awaitClusterId(withCertificate("pd1", "admin"));
        eventually("pdpb.PD/Bootstrap", TestNodes.BOOTSTRAP);
        eventually("pdpb.PD/GetStore", "store_id: 1");
        eventually("POST /pd/api/v1/config", "{\"keyspace.wait-region-split\":false}");
        for (String user : List.of("stranger", "reader", "store", "operator", "admin")) {
            eventually(
                    "etcdserverpb.Auth/UserAdd",
                    "name: '" + user + "' password: '" + PASSWORD + "'");
        }
        for (String member : members.keySet()) {
            withCertificate(member, "admin").require("etcdserverpb.Auth/UserList", "");
        }
        members.keySet().forEach(name -> reload(name, grants()));
        // Without certificates, a proxy has no role, so it reads the members from a peer port.
        String source = tls ? "--endpoints=" + url("pd1") : peers;
        proxy = ProxyLauncher.start(config("proxy", List.of("--proxy=on", source)));
        TestNodes.awaitOk(withCertificate("proxy", "admin"), "GET /pd/api/v1/ping", "");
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

    void startMember(String name, List<String> flags) {
        write(name, "");
        List<String> all = new ArrayList<>(flags);
        all.add("--config=" + directory.resolve(name + ".toml"));
        NodeConfig config = config(name, all);
        ConfigReloader reloader =
                new ConfigReloader(args(name, all), Map.of(), config, () -> members.get(name));
        reloaders.put(name, reloader);
        members.put(
                name, PdNode.start(config, context -> wiring(context, reloader), failure -> {}));
    }

    private NodeWiring wiring(NodeContext context, ConfigReloader reloader) {
        NodeWiring usual = NodeWiring.of(context, reloader);
        return new NodeWiring(
                Stream.concat(usual.all().stream(), Stream.of(extra)).toList(), usual.placement());
    }

    PdNode member(String name) {
        return members.get(name);
    }

    List<String> members() {
        return List.copyOf(members.keySet());
    }

    void stopMember(String name) {
        members.remove(name).close();
    }

    /** Replaces the roles of a member, as SIGHUP does. */
    void reload(String member, List<String> grants) {
        write(member, toml(grants));
        reloaders.get(member).run();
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

    /** Replaces the configuration file of a member, without reloading it. */
    void write(String member, String toml) {
        try {
            Files.writeString(directory.resolve(member + ".toml"), toml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the certificate, key and CA file of a node or client. */
    TlsFiles files(String name) {
        return files(directory, name);
    }

    private NodeConfig config(String name, List<String> more) {
        return TestNodes.load(List.of(args(name, more)));
    }

    private String[] args(String name, List<String> more) {
        List<String> flags =
                TestNodes.flags(
                        name, directory.resolve(name), url(name), url(name + "-peer"), more);
        flags.add("--leader-priority-check-interval=1h");
        flags.add("--log-file=" + logFile(name));
        if (tls) {
            flags.addAll(tlsFlags(directory, name));
            flags.add("--client-cert-auth");
        }
        return flags.toArray(String[]::new);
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

    String url(String node) {
        return (tls ? "https" : "http") + "://127.0.0.1:" + port(node);
    }

    private int port(String node) {
        return ports.computeIfAbsent(node, name -> Ports.free(1));
    }

    /** Returns a client with this certificate, or without credentials if there is no TLS. */
    ApiClient withCertificate(String node, String certificate) {
        return client(node, certificate, Map.of());
    }

    /** Returns a client that sends this user's password, with a certificate that has no role. */
    ApiClient withPassword(String node, String user) {
        return client(node, "stranger", basic(user, PASSWORD));
    }

    static Map<String, String> basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return Map.of("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    private ApiClient client(String node, String certificate, Map<String, String> headers) {
        return clients.computeIfAbsent(
                node + " " + certificate + " " + headers,
                key ->
                        new ApiClient(
                                new InetSocketAddress("127.0.0.1", port(node)),
                                tls ? Optional.of(files(directory, certificate)) : Optional.empty(),
                                headers,
                                () -> clusterId));
    }

    private ApiClient admin(String node) {
        return tls ? withCertificate(node, "admin") : withPassword(node, "admin");
    }

    /** Waits until a member serves timestamps and the other knows that, and returns its name. */
    String leader() {
        List<String> found = new ArrayList<>();
        Await.until(
                "a leader that all members know",
                () -> {
                    for (String name : members.keySet()) {
                        if (admin(name).call("pdpb.PD/Tso", "count: 1").ok()
                                && members.keySet().stream().allMatch(one -> knows(one, name))) {
                            return found.add(name);
                        }
                    }
                    return false;
                });
        return found.get(0);
    }

    private boolean knows(String member, String leader) {
        return admin(member)
                .call("pdpb.PD/GetMembers", "")
                .text()
                .contains(" leader { name: \"" + leader + "\"");
    }

    static String other(String member) {
        return member.equals("pd1") ? "pd2" : "pd1";
    }

    /** Sends a request to the leader as admin until it succeeds. */
    Response eventually(String endpoint, String request) {
        return Await.value(endpoint, () -> admin(leader()).call(endpoint, request), Response::ok);
    }

    @Override
    public void close() {
        clients.values().forEach(ApiClient::close);
        if (proxy != null) {
            proxy.close();
        }
        members.values().forEach(PdNode::close);
    }
}
