package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * The table of the callers of a member's client port, and the conditions under which they must
 * reach it, with real processes and TLS. Each condition is that of one member, which then leads.
 */
@Tag("long")
class MemberCallsTest {
    private static final String API = "/pd/api/v1/";
    private static final int STRANGER = 3;
    private static final int JOINER = 4;
    private static final int PROXY = 5;
    private static final int UNUSED = 6;

    /** Go accepts this name under TLS. The JDK rejects the underscore, and also the final dot. */
    private static final String ODD_NAME = "pd_2.test.";

    private static final String JOINER_NAME = "pd4.test.";

    @TempDir Path directory;

    private final int base = Ports.free(14);
    private ProcessCluster cluster;
    private final List<String> jvmFlags = new ArrayList<>();
    private String addressOfOddName;
    private TlsFiles files;
    private TestHttp http;
    private PdEndpoints pd;
    private boolean localTso;
    private int leader;

    @BeforeEach
    void issueCertificate() throws Exception {
        X509Bundle authority = Certificates.authority("CN=test authority");
        X509Bundle node =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=node")
                        .addExtensionOctetString("2.5.29.17", false, alternativeNames())
                        .buildIssuedBy(authority);
        Certificates certificates = new Certificates(authority, node);
        files = certificates.files(directory, true);
        ClusterSpec spec =
                ClusterSpec.of(0, directory).flags(Elections.SLOW).jvmFlags(name -> jvmFlags);
        cluster = new ProcessCluster(spec, Optional.of(files));
        http = TestHttp.tls(certificates.clientContext());
        moveOddName("127.0.0.1");
        jvmFlags.add("-Djdk.net.hosts.file=" + directory.resolve("hosts"));
        pd = new PdEndpoints(List.of(url(0), url(1)), Optional.of(files));
    }

    /** Encodes the extension, because the certificate builder rejects an underscore too. */
    private static byte[] alternativeNames() throws IOException {
        return new GeneralNames(
                        new GeneralName[] {
                            new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                            new GeneralName(GeneralName.iPAddress, "127.0.0.2"),
                            new GeneralName(GeneralName.dNSName, "pd_2.test"),
                            new GeneralName(GeneralName.dNSName, "pd4.test")
                        })
                .getEncoded();
    }

    @AfterEach
    void stop() {
        pd.close();
        cluster.close();
    }

    private void moveOddName(String address) throws IOException {
        addressOfOddName = address;
        Files.writeString(
                directory.resolve("hosts"),
                "%s %s\n127.0.0.1 localhost %s\n".formatted(address, ODD_NAME, JOINER_NAME));
    }

    /** Returns the URL at which the test calls a node. */
    private String url(int node) {
        return "https://" + (node == 2 ? addressOfOddName : "127.0.0.1") + ":" + (base + node);
    }

    private String advertised(int node) {
        return switch (node) {
            case 0 -> url(UNUSED) + "," + url(0);
            case 1 -> url(STRANGER) + "," + url(1);
            case 2 -> "https://" + ODD_NAME + ":" + (base + 2);
            case JOINER -> "https://" + JOINER_NAME + ":" + (base + JOINER);
            default -> url(node);
        };
    }

    private String peer(int node) {
        return "https://" + (node == 2 ? ODD_NAME : "127.0.0.1") + ":" + (base + 7 + node);
    }

    private void start(int node, String... more) {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.add("--client-urls=" + url(node));
        flags.add("--advertise-client-urls=" + advertised(node));
        flags.add("--peer-urls=" + url(node).replace(":" + (base + node), ":" + (base + 7 + node)));
        flags.add("--advertise-peer-urls=" + peer(node));
        flags.addAll(localTso ? List.of("--enable-local-tso=true", "--zone=dc" + node) : List.of());
        cluster.start("pd" + node, flags.toArray(String[]::new));
    }

    private String initialCluster() {
        return "--initial-cluster=pd0=%s,pd1=%s,pd2=%s".formatted(peer(0), peer(1), peer(2));
    }

    private String call(String method, int node, String path, String body) {
        return http.outcome(method, url(node) + path, body);
    }

    private String awaitOk(String method, int node, String path, String body) {
        return Await.value(
                path + " on pd" + node,
                () -> call(method, node, path, body),
                outcome -> outcome.startsWith("200 "));
    }

    private void startCluster() {
        start(STRANGER, "--initial-cluster-token=other");
        IntStream.range(0, 3).forEach(node -> start(node, initialCluster()));
        IntStream.rangeClosed(0, STRANGER)
                .forEach(node -> awaitOk("GET", node, API + "config/schedule", ""));
        leader =
                Await.value(
                                "a leader",
                                () -> IntStream.range(0, 3).filter(this::leads).findFirst(),
                                OptionalInt::isPresent)
                        .getAsInt();
        BootstrapRequest.Builder bootstrap = BootstrapRequest.newBuilder().setHeader(header());
        bootstrap.getStoreBuilder().setId(1).setAddress("mock://1").setVersion("8.5.0");
        bootstrap.getRegionBuilder().setId(2).addPeersBuilder().setId(3).setStoreId(1);
        assertFalse(stub(leader).bootstrap(bootstrap.build()).getHeader().hasError());
    }

    private boolean leads(int node) {
        return call("GET", node, API + "leader", "").contains("\"pd" + node + "\"");
    }

    private RequestHeader header() {
        return RequestHeader.newBuilder()
                .setClusterId(pd.awaitMembers(url(1)).getHeader().getClusterId())
                .build();
    }

    private PDGrpc.PDBlockingStub stub(int node) {
        return PDGrpc.newBlockingStub(pd.channel(url(node)));
    }

    private BlockingClientCall<TsoRequest, TsoResponse> timestamps(int node) {
        return PDGrpc.newBlockingV2Stub(pd.channel(url(node))).tso();
    }

    private TsoRequest timestampRequest() {
        return TsoRequest.newBuilder().setHeader(header()).setCount(1).build();
    }

    private void transferTo(int node) {
        Await.until(
                "pd" + node + " to lead",
                () -> {
                    if (!leads(node)) {
                        call("POST", leader, API + "leader/transfer/pd" + node, "");
                    }
                    return leads(node);
                });
        leader = node;
    }

    private long count(int node, String text) {
        return Pattern.compile(Pattern.quote(text))
                .matcher(cluster.node("pd" + node).output())
                .results()
                .count();
    }

    /** Lets a member lead, and checks each caller on the member that has led before. */
    private void checkCallers(String condition, int target) throws Exception {
        int caller = leader;
        String inSync = "region cache is in sync with the PD leader";
        long syncs = count(caller, inSync);
        if (localTso) {
            transferTo(target);
            Await.success(
                    condition + ": local allocators",
                    () -> {
                        BlockingClientCall<TsoRequest, TsoResponse> global = timestamps(target);
                        global.write(timestampRequest());
                        return global.read();
                    },
                    StatusException.class::isInstance);
            return;
        }
        checkTimestampRelay(condition, caller, target);

        String forwarded = call("GET", caller, API + "config/schedule", "");
        assertTrue(forwarded.startsWith("200 "), condition + ": HTTP forwarding: " + forwarded);

        Metadata host = new Metadata();
        host.put(
                Metadata.Key.of("pd-forwarded-host", Metadata.ASCII_STRING_MARSHALLER),
                advertised(target).split(",", -1)[0]);
        assertTrue(
                stub(caller)
                                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(host))
                                .getAllStores(
                                        GetAllStoresRequest.newBuilder()
                                                .setHeader(header())
                                                .build())
                                .getStoresCount()
                        > 0,
                condition + ": gRPC forwarding");

        LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(pd.channel(url(caller)));
        long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
        assertTrue(
                leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                                .getTTL()
                        > 0,
                condition + ": leases");

        Await.until(condition + ": region sync", () -> count(caller, inSync) > syncs);
        Await.until(
                condition + ": health",
                () ->
                        call("GET", caller, API + "health", "")
                                .matches("(?s).*\"pd" + target + "\"[^}]*\"health\": true.*"));
        checkProxy(condition);
    }

    /** Keeps a request in flight during the transfer, which only the next leader can serve. */
    private void checkTimestampRelay(String condition, int caller, int target) throws Exception {
        // For an election timeout, the leader takes a killed member for alive. A transfer to it
        // would fail and end the stream, so wait until the new process follows the leader.
        awaitOk("GET", target, "/pd/api/v2/ready", "");
        long before = timestampStreams(target);
        TsoRequest request = timestampRequest();
        ClientCall<TsoRequest, TsoResponse> stream =
                pd.channel(url(caller)).newCall(PDGrpc.getTsoMethod(), CallOptions.DEFAULT);
        CompletableFuture<Void> served = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        ClientCall.Listener<TsoResponse> client =
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(TsoResponse response) {
                        served.complete(null);
                        stream.sendMessage(request);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(null);
                    }
                };
        stream.start(client, new Metadata());
        IntStream.range(0, 200).forEach(i -> stream.sendMessage(request));
        stream.request(Integer.MAX_VALUE);
        served.get(Await.SECONDS, TimeUnit.SECONDS);
        transferTo(target);
        ended.get(Await.SECONDS, TimeUnit.SECONDS);
        assertTrue(timestampStreams(target) > before, condition + ": timestamp relay");
    }

    private long timestampStreams(int node) {
        Matcher count =
                Pattern.compile("grpc_server_started_total.*\"Tso\".* (\\d+)")
                        .matcher(awaitOk("GET", node, "/metrics", ""));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    private void checkProxy(String condition) {
        String key = Base64.getEncoder().encodeToString(condition.getBytes(StandardCharsets.UTF_8));
        String pair = "{\"key\":\"" + key + "\"}";
        awaitOk("POST", PROXY, "/v3/kv/put", pair);
        RangeRequest read =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(condition)).build();
        assertEquals(
                1,
                KVGrpc.newBlockingStub(pd.channel(url(PROXY))).range(read).getCount(),
                condition + ": proxy");
        assertFalse(
                awaitOk("POST", STRANGER, "/v3/kv/range", pair).contains(key),
                condition + ": proxy");
    }

    private void checkConditions() throws Exception {
        transferTo(1);
        checkCallers("a dead first URL", 0);
        checkCallers("a stranger at the address", 1);
        cluster.node("pd0").kill();
        checkCallers("an odd host name", 2);
        // Calls to the absent member fail, which once made its callers back off.
        assertTrue(awaitOk("GET", 2, API + "health", "").contains("\"health\": false"));
        start(0, initialCluster());
        checkCallers("a long absence", 0);

        cluster.node("pd2").kill();
        moveOddName("127.0.0.2");
        start(2, initialCluster());
        checkCallers("a name that moves", 2);
    }

    @Test
    void everyCallerReachesTheLeaderUnderEveryCondition() throws Exception {
        start(PROXY, "--proxy=on", initialCluster());
        startCluster();
        checkConditions();

        // The peer lists the client URLs of all members, with all their faults.
        start(JOINER, "--join=" + peer(2));
        Await.until(
                "the joined member",
                () ->
                        call("GET", 1, API + "health", "")
                                .matches("(?s).*\"pd4\"[^}]*\"health\": true.*"));
        assertFalse(awaitOk("GET", STRANGER, API + "members", "").contains("pd4"));

        for (int node : List.of(2, JOINER)) {
            List<String> words = new ArrayList<>(ProcessCluster.flags(files));
            words.addAll(List.of("-u", advertised(node), "member"));
            assertTrue(
                    Pdctl.run(
                                    Map.of(
                                            "JAVA_TOOL_OPTIONS",
                                            "-Djdk.net.hosts.file=" + directory.resolve("hosts")),
                                    words)
                            .contains("pd4"));
        }
    }

    /** With Local TSO there is no relay, and a global timestamp needs a call to each allocator. */
    @Test
    @Tag("long")
    void theLocalAllocatorsReachEachOtherUnderEveryCondition() throws Exception {
        localTso = true;
        startCluster();
        checkConditions();
    }

    @Test
    @Tag("long")
    void callsThatKeepFailingAreLoggedOnceAndShownByDoctor() throws Exception {
        // A member caches an address for a second, and a connection made from the cache would stay.
        Path security = directory.resolve("java.security");
        Files.writeString(security, "networkaddress.cache.ttl=0\n");
        jvmFlags.add("-Djava.security.properties=" + security);
        startCluster();
        transferTo(2);
        // The open peer connections stay, but the client port can no longer be found.
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        String warning = "calls to a member keep failing";
        Await.until(
                "the warning",
                () -> {
                    awaitOk("GET", 0, API + "health", "");
                    return count(0, warning) > 0;
                });
        List<String> words = new ArrayList<>(ProcessCluster.flags(files));
        words.addAll(List.of("-u", url(0) + "," + url(2), "doctor", "-o", "json"));
        String report = Pdctl.inProcess(Map.of(), words).out();
        assertTrue(report.contains("the calls of pd0 to pd2 have failed"), report);
        assertEquals(1, count(0, warning));
    }
}
