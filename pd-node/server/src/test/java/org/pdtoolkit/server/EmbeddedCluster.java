package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterFixture;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.JsonTree;

/** Complete nodes in this JVM, with clients. A method without a node's name calls pd1. */
final class EmbeddedCluster implements ClusterFixture<PdNode> {
    /** A request for pdpb.PD/Bootstrap with one store and one region. */
    static final String BOOTSTRAP =
            "store { id: 1 address: 'mock://1' version: '8.5.0' }"
                    + " region { id: 100 peers { id: 101 store_id: 1 } }";

    /** Slow elections and cheap password hashes. */
    static final List<String> STEADY = Elections.slowWith("--bcrypt-cost=4");

    private static final TestHttp HTTP = TestHttp.plain();

    /** The headers of each {@link #rpc}, for an authentication token. */
    final Metadata headers = new Metadata();

    /** A further part of each member. Set before the start. */
    Wiring extra = new Wiring() {};

    private final ClusterSpec spec;
    private final Optional<TlsFiles> tls;
    private final Map<String, PdNode> members = new ConcurrentHashMap<>();
    private final Map<String, Parts> parts = new ConcurrentHashMap<>();
    private final Map<ClientKey, ApiClient> clients = new ConcurrentHashMap<>();
    private Map<String, String> adminHeaders = Map.of();
    private boolean filesOnly;
    private ProxyNode proxy;
    private Router router;
    private volatile String clusterId = "0";

    private record Parts(NodeContext context, ConfigReloader reloader) {}

    private record ClientKey(String node, Optional<TlsFiles> tls, Map<String, String> headers) {}

    /** Creates a cluster without starting it. */
    EmbeddedCluster(ClusterSpec spec) {
        this(spec, Optional.empty());
    }

    /** Creates a cluster whose {@link #client} uses these files. The spec has the nodes' files. */
    EmbeddedCluster(ClusterSpec spec, Optional<TlsFiles> tls) {
        this.spec = tls.isPresent() ? spec.https() : spec;
        this.tls = tls;
    }

    /** Starts the only member, pd1, on a data directory that may already exist. */
    static EmbeddedCluster single(Path data, String... flags) {
        ClusterSpec spec = ClusterSpec.of(0, data).flags(STEADY).flags("--data-dir=" + data);
        EmbeddedCluster cluster = new EmbeddedCluster(spec.flags(flags));
        cluster.start("pd1");
        return cluster;
    }

    /** Starts and bootstraps the only member, pd1. */
    static EmbeddedCluster bootstrapped(Path directory, String... flags) {
        EmbeddedCluster cluster = single(directory.resolve("data"), flags);
        cluster.bootstrap();
        return cluster;
    }

    /** Returns the configuration for a command line, which must be valid. */
    static NodeConfig load(List<String> arguments) {
        LoadResult loaded = FileSettings.load(arguments.toArray(String[]::new), Map.of());
        return assertInstanceOf(LoadResult.Start.class, loaded, loaded::toString).config();
    }

    /** Makes each node start from its {@link #file} alone, and writes the initial members'. */
    EmbeddedCluster fromFiles() {
        spec.names().forEach(this::writeFlags);
        filesOnly = true;
        return this;
    }

    /** Writes a node's flags, and these, to its {@link #file}. */
    void writeFlags(String name, String... flags) {
        StringBuilder toml = new StringBuilder();
        for (String flag : spec.arguments(name, flags)) {
            String[] pair = flag.substring(2).split("=", 2);
            String value = pair[1].matches("true|false|\\d+") ? pair[1] : '"' + pair[1] + '"';
            toml.append(pair[0]).append(" = ").append(value).append('\n');
        }
        write(name, toml.toString());
    }

    /** Replaces a node's {@link #file}, without reloading it. */
    void write(String name, String toml) {
        try {
            Files.writeString(file(name), toml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of a node's configuration file. */
    Path file(String name) {
        return spec.directory().resolve(name + ".toml");
    }

    @Override
    public ClusterSpec spec() {
        return spec;
    }

    @Override
    public void start() {
        spec.names().forEach(this::start);
    }

    @Override
    public PdNode start(String name, String... flags) {
        List<String> arguments =
                filesOnly ? List.of("--config=" + file(name)) : spec.arguments(name, flags);
        NodeConfig config = load(arguments);
        ConfigReloader reloader =
                new ConfigReloader(
                        arguments.toArray(String[]::new), Map.of(), config, () -> node(name));
        members.put(name, PdNode.start(config, context -> wire(name, context, reloader), e -> {}));
        return node(name);
    }

    private NodeWiring wire(String name, NodeContext context, ConfigReloader reloader) {
        NodeWiring usual = NodeWiring.of(context, reloader);
        parts.put(name, new Parts(context, reloader));
        List<Wiring> all = new ArrayList<>(usual.all());
        all.add(extra);
        all.add(
                new Wiring() {
                    @Override
                    public List<HttpEndpoints> endpoints() {
                        return List.of(serving -> router = serving);
                    }
                });
        return new NodeWiring(all, usual.placement());
    }

    /** Starts the node "proxy" with exactly these flags, and returns its client. Call only once. */
    ApiClient startProxy(List<String> flags) {
        proxy = ProxyLauncher.start(load(spec.bareArguments("proxy", flags)));
        ApiClient client = client("proxy", tls, Map.of());
        client.await("GET /pd/api/v1/ping", "");
        return client;
    }

    @Override
    public void stop(String name) {
        members.remove(name).close();
        for (ClientKey key : clients.keySet()) {
            if (key.node().equals(name)) {
                clients.remove(key).close();
            }
        }
    }

    /** Restarts pd1 of a bootstrapped cluster, and waits until it serves. */
    void restart() {
        stop("pd1");
        start("pd1");
        eventually("pdpb.PD/GetStore", "store_id: 1");
    }

    /** Reloads a member's configuration, as SIGHUP does. */
    void reload(String name) {
        parts.get(name).reloader().run();
    }

    @Override
    public PdNode node(String name) {
        return members.get(name);
    }

    /** Returns the names of the running members. */
    List<String> running() {
        return List.copyOf(members.keySet());
    }

    NodeContext context(String name) {
        return parts.get(name).context();
    }

    /** Returns the HTTP routes of the member that started last, as "METHOD path". */
    List<String> routes() {
        return router.routes();
    }

    InetSocketAddress address(String name) {
        return new InetSocketAddress("127.0.0.1", spec.clientPort(name));
    }

    /** Sets the headers of the fixture's own clients, such as an administrator's password. */
    void authenticate(Map<String, String> with) {
        adminHeaders = with;
    }

    ApiClient client(String name) {
        return client(name, tls, adminHeaders);
    }

    /** Returns a client, which is closed with the node. */
    ApiClient client(String name, Optional<TlsFiles> files, Map<String, String> with) {
        return clients.computeIfAbsent(
                new ClientKey(name, files, with),
                key -> new ApiClient(address(name), files, with, () -> clusterId));
    }

    Response require(String endpoint, String request) {
        return client("pd1").require(endpoint, request);
    }

    Response call(String endpoint, String request) {
        return client("pd1").call(endpoint, request);
    }

    /** Sends a request to the leader until it succeeds. */
    Response eventually(String endpoint, String request) {
        return Await.value(
                endpoint, () -> client(awaitLeader()).call(endpoint, request), Response::ok);
    }

    /** Bootstraps the cluster with {@link #BOOTSTRAP}. */
    void bootstrap() {
        eventually("pdpb.PD/Bootstrap", BOOTSTRAP);
        eventually("pdpb.PD/GetStore", "store_id: 1");
        eventually("POST /pd/api/v1/config", "{\"keyspace.wait-region-split\":false}");
    }

    /** Waits until a member serves timestamps and all running members know that. */
    @Override
    public String awaitLeader() {
        return Await.value(
                        "a leader that all members know",
                        () -> running().stream().filter(this::leads).findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private boolean leads(String name) {
        for (String member : running()) {
            Response known = client(member).call("pdpb.PD/GetMembers", "");
            if (!known.text().contains(" leader { name: \"" + name + "\"")) {
                return false;
            }
            clusterId = known.field("cluster_id");
        }
        return client(name).call("pdpb.PD/Tso", "count: 1").ok();
    }

    /** Makes a gRPC call to a node, and repeats it after {@link TransientErrors}. */
    <T> T rpc(String name, Function<Channel, T> call) {
        Channel channel =
                ClientInterceptors.intercept(
                        client(name).channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
        return retry("a response of " + name, () -> call.apply(channel));
    }

    /** Makes a gRPC call, once pd1 leads. */
    <T> T rpc(Function<Channel, T> call) {
        awaitElection();
        return rpc("pd1", call);
    }

    /** Returns the JSON at a path as a {@link JsonTree}, once pd1 leads. The status must be 200. */
    Object get(String path) {
        awaitElection();
        return JsonTree.parse(Bytes.utf8(body(path)));
    }

    private void awaitElection() {
        Await.until("the election of pd1", () -> body("/pd/api/v1/leader").contains("\"pd1\""));
    }

    private String body(String path) {
        return retry(
                path,
                () -> {
                    HttpResponse<String> response = HTTP.get(clientUrl("pd1") + path);
                    if (response.statusCode() != 200) {
                        throw new IOException(
                                path + ": " + response.statusCode() + " " + response.body());
                    }
                    return response.body();
                });
    }

    private static <T> T retry(String what, Callable<T> call) {
        return Await.success(what, call, e -> TransientErrors.matches(e.toString()));
    }

    @Override
    public void close() {
        clients.values().forEach(ApiClient::close);
        if (proxy != null) {
            proxy.close();
        }
        running().forEach(name -> members.remove(name).close());
    }
}
