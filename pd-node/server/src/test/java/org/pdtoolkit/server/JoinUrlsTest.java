package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tools.certs.CertsCommand;
import org.pdtoolkit.tools.storage.Tool;

/** Tests the lists that {@code --join} accepts, with complete nodes in this process. */
@Tag("slow")
class JoinUrlsTest {
    /** Stands for an address in a flag, such as {@code <pd1-peer>}. */
    private static final Pattern ADDRESS = Pattern.compile("<[a-z0-9-]+>");

    @TempDir Path folder;

    @AutoClose private EmbeddedCluster cluster;

    @BeforeEach
    void create() {
        cluster =
                new EmbeddedCluster(
                        ClusterSpec.of(0, folder)
                                .flags("--etcd-only", "--strict-reconfig-check=false"));
    }

    private String[] resolve(String... flags) {
        return Stream.of(flags)
                .map(flag -> ADDRESS.matcher(flag).replaceAll(found -> address(found.group())))
                .toArray(String[]::new);
    }

    private String address(String placeholder) {
        String name = placeholder.replaceAll("^<|(-client|-peer)?>$", "");
        String url =
                placeholder.endsWith("-peer>") ? cluster.peerUrl(name) : cluster.clientUrl(name);
        return URI.create(url).getAuthority();
    }

    private void start(String name, String... flags) {
        cluster.start(name, resolve(flags));
    }

    private NodeRuntime runtime(String name) {
        return cluster.context(name).runtime();
    }

    private int membersOf(String name) {
        runtime(name).ready().join();
        return runtime(name).consensus().members().size();
    }

    /** The second member starts at once, so the first may not have published its URLs yet. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    http  | http://<pd1-peer>
                    http  | http://<dead>,http://<pd1-peer>,http://<dead-too>
                    http  | http://<pd1-peer>,http://<pd1-client>,http://<dead>
                    http  | http://<pd2-client>,http://<pd2-peer>,<pd1-client>,<pd1-client>
                    https | https://<dead>,<pd1-peer>
                    """)
    void aMemberJoins(String scheme, String join) {

        if (scheme.equals("https")) {
            String[] init = {"init", folder.resolve("tls").toString(), "--member", "pd=127.0.0.1"};
            assertEquals(0, CertsCommand.run(init, System.out, System.err));
            cluster.spec()
                    .https()
                    .flags(
                            "--cacert=" + folder.resolve("tls/ca.pem"),
                            "--cert=" + folder.resolve("tls/pd.pem"),
                            "--key=" + folder.resolve("tls/pd-key.pem"));
        }
        start("pd1");
        start("pd2", "--join=" + join);

        assertEquals(2, membersOf("pd2"));
        assertEquals(runtime("pd1").raftClusterId(), runtime("pd2").raftClusterId());
    }

    /** A load balancer drops the first connection at once, or the response to the addition. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aJoinSurvivesADroppedConnection(int membersAtDrop) throws IOException {
        start("pd1");
        assertEquals(1, membersOf("pd1"));
        URI target = URI.create("http://" + address("<pd1-client>"));
        AtomicBoolean dropped = new AtomicBoolean();
        BooleanSupplier drop = () -> membersOf("pd1") == membersAtDrop && !dropped.getAndSet(true);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ServerSocket balancer = new ServerSocket()) {
            balancer.bind(Ports.address());
            Future<?> unused =
                    threads.submit(() -> {
                        while (true) {
                            Socket client = balancer.accept();
                            Socket server = new Socket(target.getHost(), target.getPort());
                            threads.execute(() -> relay(client, server, () -> false));
                            threads.execute(() -> relay(server, client, drop));
                        }
                    });
            start("pd2", "--join=http://127.0.0.1:" + balancer.getLocalPort());
        } finally {
            threads.shutdownNow();
        }
        assertTrue(dropped.get());
        assertEquals(2, membersOf("pd2"));
    }

    private static void relay(Socket from, Socket to, BooleanSupplier drop) {
        byte[] bytes = new byte[4_096];
        try (from;
                to) {
            for (int size = from.getInputStream().read(bytes);
                    size > 0 && !drop.getAsBoolean();
                    size = from.getInputStream().read(bytes)) {
                to.getOutputStream().write(bytes, 0, size);
            }
        } catch (IOException closed) {
            // The other direction has closed both sockets.
        }
    }

    @Test
    void simultaneousJoinsAllBecomeVoters() {
        start("pd1");
        List<String> names = List.of("pd2", "pd3", "pd4");

        names.stream()
                .map(name ->
                        CompletableFuture.runAsync(
                                () -> start(name, "--join=http://<pd1-client>"),
                                task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        names.forEach(this::membersOf);
        assertEquals(List.of("pd1", "pd2", "pd3", "pd4"), voters());
    }

    @Test
    void aJoinWithAWrongUrlKeepsTheQuorumAndSucceedsWhenCorrected() {
        start("pd1");
        start("pd2", "--join=http://<pd1-client>", "--advertise-peer-urls=http://<dead>");
        assertEquals(List.of("pd1"), voters());
        cluster.stop("pd2");

        start("pd2", "--join=http://<pd1-client>");

        assertEquals(2, membersOf("pd2"));
        assertEquals(List.of("pd1", "pd2"), voters());
    }

    @Test
    void aLearnerThatAnAdministratorAddedIsReadyAsALearner() {
        start("pd1");
        membersOf("pd1");
        runtime("pd1").members().add(List.of("http://" + address("<pd2-peer>")), true).join();

        start("pd2", "--join=http://<pd1-client>");

        assertEquals(2, membersOf("pd2"));
        assertEquals(List.of("pd1"), voters());
    }

    /** Reads linearizably, which needs a quorum. */
    private List<String> voters() {
        return runtime("pd1").members().list(true).join().stream()
                .filter(member -> !member.learner())
                .map(Member::name)
                .sorted()
                .toList();
    }

    @Test
    void aPeerUrlNeverLeadsToAnotherCluster() {
        start("other");
        start("pd1", "--advertise-client-urls=http://<other-client>");

        String message = refusal("--join=http://<pd1-peer>");

        assertTrue(message.contains("belongs to another cluster"), message);
        assertEquals(1, membersOf("other"));
    }

    @Test
    void aListWithoutAnotherLiveMemberIsRefused() {
        assertTrue(refusal("--join=<pd2-peer>,<pd2-client>").startsWith("join self is forbidden"));
        assertTrue(refusal("--join=<dead>").startsWith("cannot join http://" + address("<dead>")));
    }

    /** The client port is a real member's. Its advertised peer port responds as etcd's does. */
    @Test
    void aClusterOfPdServerIsRefusedAndStaysUnchanged() throws IOException {
        HttpServer peer =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String url = "http://127.0.0.1:" + peer.getAddress().getPort();
        peer.createContext(
                "/",
                exchange -> {
                    String id = Long.toHexString(runtime("pd1").raftClusterId());
                    exchange.getResponseHeaders().set("X-Etcd-Cluster-ID", id);
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write("[]".getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        peer.start();
        try {
            start("pd1", "--advertise-peer-urls=" + url);
            membersOf("pd1");
            String message = refusal("--join=http://<pd1-client>");
            assertTrue(message.contains("runs pd-server"), message);

            Path data = Files.createDirectories(cluster.dataDir("pd3"));
            List<Object> words = new ArrayList<>(List.of("repair", data, "--"));
            words.addAll(cluster.spec().arguments("pd3", resolve("--join=http://<pd1-client>")));
            Tool.Result repair = Tool.run(words.toArray());
            assertTrue(repair.err().contains("runs pd-server"), repair.err());
            assertEquals(1, membersOf("pd1"));
        } finally {
            peer.stop(0);
        }
    }

    private String refusal(String join) {
        return assertThrows(NodeStartException.class, () -> start("pd2", join)).getMessage();
    }

    @Test
    void aRepairFindsTheClusterThroughAPeerUrlInJoin() throws IOException {
        start("pd1");
        membersOf("pd1");
        Path data = Files.createDirectories(cluster.dataDir("pd2"));
        List<Object> words = new ArrayList<>(List.of("repair", data, "--"));
        words.addAll(cluster.spec().arguments("pd2", resolve("--join=http://<pd1-peer>")));

        Tool.runOk(words.toArray());

        assertEquals(2, membersOf("pd1"));
    }
}
