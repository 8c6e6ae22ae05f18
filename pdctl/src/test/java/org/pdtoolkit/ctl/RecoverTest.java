package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.Inspection;

/**
 * Tests the decisions of {@code recover} in states that real members reach only by chance. The
 * mocks serve no gRPC, like members that require etcd authentication.
 */
class RecoverTest {
    private static final String API = "GET /pd/api/v1/";
    private static final String SHOW = API + "admin/unsafe/remove-failed-stores/show";
    private static final String FORCE = "FORCE_NEW_CLUSTER";
    private static final String NOT_BOOTSTRAPPED = "\"TiKV cluster not bootstrapped\"";
    private static final String STATUS =
            "{\"raft_bootstrap_time\":\"%s-01-01T00:00:00Z\",\"is_initialized\":false}";

    private final List<PdServer> servers = new ArrayList<>();
    private final List<String> health = new ArrayList<>();

    private boolean pdNode = true;

    @TempDir private Path folder;

    @AfterEach
    void stop() {
        servers.forEach(PdServer::close);
    }

    private void listed(String name, String url) {
        health.add(
                "{\"name\":%s,\"member_id\":%d,\"client_urls\":[\"%s\"]}"
                        .formatted(Json.compact(name), health.size() + 1, url));
    }

    private void down(String... names) {
        Stream.of(names).forEach(name -> listed(name, PdServer.unusedUrl()));
    }

    /**
     * @param state the last term, last index and commit index, then the role if there is one
     */
    private PdServer up(String name, String state) {
        String[] words = state.split(" ", -1);
        String metrics =
                """
                pd_server_etcd_state{type="lastLogTerm"} %s
                pd_server_etcd_state{type="lastLogIndex"} %s
                etcd_server_proposals_committed_total %s
                etcd_server_is_learner %d
                etcd_server_has_leader %d
                etcd_server_is_leader %d
                """
                        .formatted(
                                words[0],
                                words[1],
                                words[2],
                                state.contains("learner") ? 1 : 0,
                                state.matches(".* (follower|leader)") ? 1 : 0,
                                state.contains("leader") ? 1 : 0);
        PdServer server = PdServer.abbreviated().on("GET /metrics", 200, metrics);
        if (pdNode) {
            server.on(API + "admin/identity", 200, "{}");
        }
        servers.add(server);
        listed(name, server.url());
        return server;
    }

    private Cli recover(String... flags) {
        servers.get(0).on(API + "health", 200, health.toString());
        List<String> words = new ArrayList<>(List.of("-u", servers.get(0).url(), "recover"));
        words.addAll(List.of(flags));
        Cli result = Cli.run(words.toArray(String[]::new));
        for (PdServer server : servers) {
            assertTrue(
                    server.requests().stream()
                            .noneMatch(r -> r.matches("(POST|PUT|DELETE) /pd.*")));
        }
        return result;
    }

    private static void assertPrints(int exit, String text, Cli result) {
        String output = (result.out() + result.err()).replaceAll("\\s+", " ");
        assertEquals(exit, result.exit(), output);
        assertTrue(output.contains(text), output);
    }

    @ParameterizedTest
    @CsvSource({"'', start pd-server b", "'--lost b,c', pd-recover --from-old-member"})
    void pdServerWithoutAQuorumGetsItsOwnSteps(String flags, String step) {
        pdNode = false;
        up("a", "0 0 50");
        down("b", "c");
        Cli result = recover(flags.isEmpty() ? new String[0] : flags.split(" ", -1));
        assertPrints(6, step, result);
        assertFalse(
                result.out().contains("pd-node") || result.out().contains("withholds"),
                result.out());
    }

    @Test
    void withoutAResponseTheCommandsAreLabelledAsPdNodes() {
        assertPrints(
                4,
                "for pd-node, not for pd-server",
                Cli.run("-u", PdServer.unusedUrl(), "recover"));
    }

    @ParameterizedTest
    @CsvSource({
        "4 90 50, 5 60 50, b",
        "5 60 60, 5 61 50, b",
        "5 60 60, 5 61 61 learner, b",
        "5 60 60 learner, 5 60 60, b",
        "5 60 60, 5 60 60, a",
        "5 90 50, 0 0 51, b"
    })
    void choosesTheNewestLogByTermAndThenIndex(String a, String b, String survivor) {
        up("a", a);
        up("b", b);
        down("c", "d", "e");
        Cli result = recover("--lost", "c,d,e");
        assertPrints(6, "Make " + survivor + " the only member", result);
        assertPrints(6, "disable --now pd-node@" + (survivor.equals("a") ? "b" : "a"), result);
        assertPrints(6, "c, d, e may only be cut off", result);
    }

    @Test
    void prefersAStoppedMemberWithANewerLog() throws IOException {
        up("a", "5 60 60");
        down("b", "c");
        String compacted =
                "{\"identity\":{\"member_id\":%d},"
                        + "\"log\":{\"last_index\":61,\"last_term\":0,\"base_term\":5}}";
        Path file =
                Files.writeString(
                        folder.resolve("b.json"),
                        Abbreviated.complete(Inspection.class, compacted.formatted(2)));
        assertPrints(6, "Make b the only member", recover("--lost=b,c", "--inspected=" + file));
        Files.writeString(file, Abbreviated.complete(Inspection.class, compacted.formatted(99)));
        assertPrints(2, "not in this cluster", recover("--lost=b,c", "--inspected=" + file));
        Files.writeString(file, "");
        assertPrints(2, "does not describe", recover("--lost=b,c", "--inspected=" + file));
    }

    @Test
    void forcesOnlyWhenTheRemainingMembersCannotFormAQuorum() {
        up("a", "5 60 60");
        down("b", "c");
        for (Cli result : List.of(recover(), recover("--lost=b"))) {
            assertPrints(6, "[next] Bring back 1 of b, c", result);
            assertFalse(result.out().contains(FORCE), result.out());
        }
        assertPrints(2, "the member responds", recover("--lost=a,b"));
        assertPrints(2, "no such member", recover("--lost=b,x"));
    }

    /** The evidence comes from real sockets, so it does not depend on the wording of an error. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"refused, true", "silent, false", "silent TLS, false", "no TLS, false"})
    void forcesOnlyIfNothingAcceptsConnectionsAtALostMember(String kind, boolean forces)
            throws IOException {
        up("a", "5 60 60");
        down("b");
        try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String scheme = kind.endsWith("TLS") ? "https" : "http";
            listed(
                    "c",
                    kind.equals("refused")
                            ? PdServer.unusedUrl()
                            : scheme + "://127.0.0.1:" + socket.getLocalPort());
            if (kind.equals("no TLS")) {
                new Thread(() -> respondInPlainText(socket)).start();
            }
            Cli result = recover("--lost=b,c");
            assertEquals(forces, result.out().contains(FORCE), result.out() + result.err());
            assertPrints(
                    6, forces ? "Make a the only member" : "a running member is not lost", result);
        }
    }

    private static void respondInPlainText(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                client.getOutputStream()
                        .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                // The client has given up, or the test has closed the server.
                continue;
            }
        }
    }

    @Test
    void neverForcesWhileAMemberKnowsALeader() {
        up("a", "5 60 60 follower").on(SHOW, 500, "\"no leader\"");
        down("b", "c");
        Cli result = recover("--lost=b,c");
        assertPrints(6, "Do not force a new cluster", result);
        assertFalse(result.out().contains(FORCE), result.out());
    }

    @ParameterizedTest
    @CsvSource({
        "leader, 503, 6, no quorum confirms it",
        "follower, 503, 6, no quorum confirms it",
        "leader, 200, 9, PD has a quorum",
        "follower, 200, 9, PD has a quorum",
        "learner, 200, 9, PD has a quorum"
    })
    void aMinorityProvesItsQuorumByARead(String role, int read, int exit, String expected) {
        up("a", "5 60 60 " + role)
                .on("GET /health?exclude=NOSPACE", read, "{}")
                .on(SHOW, 500, NOT_BOOTSTRAPPED)
                .on(API + "cluster/status", 200, STATUS.formatted("0001"));
        down("b", "c");
        Cli result = recover("--lost=b,c");
        assertPrints(exit, expected, result);
        assertFalse(result.out().contains(FORCE), result.out());
    }

    @ParameterizedTest
    @CsvSource({"0001, Build the data directories", "2026, --backup is ignored"})
    void aLeaderThatIsLoadingItsStoresIsNotEmpty(String year, String expected) throws IOException {
        up("a", "5 60 60 leader")
                .on(SHOW, 500, NOT_BOOTSTRAPPED)
                .on(API + "cluster/status", 200, STATUS.formatted(year));
        Path backup = Files.writeString(folder.resolve("backup"), "");
        String members = "--initial-cluster=a=" + PdServer.unusedUrl();
        assertPrints(6, expected, recover("--backup=" + backup, members));
    }

    @Test
    void neverForcesWhileAMajorityResponds() {
        up("a", "5 60 60");
        up("b", "5 60 60");
        down("c");
        assertPrints(6, "Do not force a new cluster", recover("--lost=c"));
    }

    @Test
    void aMemberNameStaysOneWordInBothShells() {
        String name = "a'; touch $(x) `y`";
        up(name, "5 60 60");
        down("b", "c");
        Object plan = Json.parse(recover("--lost=b,c", "-o", "json").out());
        String restart =
                Trees.list(plan, "steps").stream()
                        .flatMap(step -> Trees.list(step, "commands").stream())
                        .map(String::valueOf)
                        .filter(command -> command.contains("restart"))
                        .findFirst()
                        .orElseThrow();
        String[] local = ShellWords.split(restart);
        assertEquals(3, local.length, restart);
        List<String> remote = List.of(ShellWords.split(local[2]));
        assertEquals("pd-node@" + name, remote.get(remote.indexOf("restart") + 1));
        assertTrue(
                remote.stream().filter(w -> w.contains("$(x)")).allMatch(w -> w.contains(name)),
                restart);
        assertTrue(Trees.text(plan, "check").startsWith("pdctl -u " + servers.get(0).url()));
    }

    /** After a leader change, the stores are tombstones and the recovery is forgotten. */
    @ParameterizedTest
    @CsvSource({
        "No on-going recovery., remove-failed-stores 2",
        "Unsafe recovery Failed: Exceeds timeout, Exceeds timeout. The lost stores",
        "Collecting reports from alive stores(0/1), [waiting] Collecting",
        "Unsafe recovery Finished, [waiting] 1 recovered regions"
    })
    void followsAnUnsafeRecovery(String info, String expected) {
        String stores =
                """
                {"stores":[{"store":{"id":1,"state_name":"Up"},
                 "status":{"capacity":"1GiB","available":"1GiB","region_count":0}},
                {"store":{"id":2,"state_name":"Tombstone"},"status":{"region_count":1}}]}\
                """;
        up("a", "5 60 60 follower")
                .on(SHOW, 200, "[{\"info\":\"" + info + "\"}]")
                .on(API + "stores?state=0&state=1&state=2", 200, stores)
                .on(
                        API + "regions/store/2?distinct",
                        200,
                        "{\"regions\":[{\"id\":7,\"peers\":[{\"store_id\":1},{\"store_id\":2}]}]}")
                .on(API + "regions/range-holes", 200, "null");
        assertPrints(9, expected, recover());
    }

    @ParameterizedTest
    @CsvSource({
        "--backup=x, must be given together",
        "--rejoin=pd2, expected NAME=HOST",
        "--rejoin=pd2=-oProxyCommand, expected NAME=HOST",
        "--initial-cluster=../x=http://h:1, expected NAME=PEER_URL",
        "--initial-cluster=pd1=h:2380, expected NAME=PEER_URL",
        "--inspected=/nonexistent, expected a readable file",
        "--wait=soon, --wait"
    })
    void rejectsInvalidFlags(String flag, String expected) {
        assertPrints(2, expected, Cli.run("-u", PdServer.unusedUrl(), "recover", flag));
    }

    @Test
    void showIsATableOnATerminalAndUnchangedInAPipe() {
        String body =
                """
                [{"info":"Unsafe recovery enters force leader stage",
                  "time":"2026-01-02 03:04:05.678",
                  "actions":{"store 1":["force leader on regions: 2","demote peers"]}},
                 {"info":"Unsafe recovery Finished","time":"2026-01-02 03:04:09.000",
                  "details":["affected table ids: 45"]}]\
                """;
        PdServer pd = PdServer.abbreviated().on(SHOW, 200, body);
        servers.add(pd);
        String[] words = {"-u", pd.url(), "unsafe", "remove-failed-stores", "show"};
        assertEquals(body + "\n", Cli.run(words).out());
        assertPrints(
                0,
                "TIME STAGE DETAILS 03:04:05 force leader store 1: 2 actions 03:04:09"
                        + " Finished affected table ids: 45",
                Cli.onTerminal(80, words));
    }
}
