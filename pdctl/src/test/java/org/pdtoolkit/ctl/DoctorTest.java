package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/**
 * Injects faults into a healthy mock cluster and checks that {@code doctor} reports those faults
 * and nothing else.
 */
class DoctorTest {
    private static final String API = "GET /pd/api/v1/";
    private static final String HEALTHY = "[{\"name\":\"pd1\",\"health\":true}]";
    private static final String NONE = "{\"count\":0,\"regions\":null}";

    private final PdServer pd = PdServer.start();

    @BeforeEach
    void serveWhatNeverChanges() {
        pd.on(API + "ping", 200, "").on(API + "config/replicate", 200, "{\"max-replicas\":3}");
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private String member(String name, String url, String rest) {
        return "{\"name\":\""
                + name
                + "\",\"member_id\":7,\"client_urls\":["
                + (url.isEmpty() ? "" : "\"" + url + "\"")
                + "],\"binary_version\":\"v8.5.0\""
                + rest
                + "}";
    }

    private void serve(String health, String others, String metrics, String store, String missing) {
        String leader = member("pd1", pd.url(), "");
        String members = "{\"members\":[" + leader + others + "]";
        pd.on(API + "members", 200, members + ",\"leader\":" + leader + "}")
                .on(API + "health", 200, health)
                .on("GET /metrics", 200, metrics)
                .on(API + "stores", 200, "{\"stores\":[" + store + "]}")
                .on(API + "regions/check/miss-peer", 200, missing)
                .on(API + "regions/check/down-peer", 200, NONE)
                .on(API + "regions/check/pending-peer", 200, NONE);
    }

    private static String store(String state, String available) {
        return "{\"store\":{\"id\":4,\"state_name\":\""
                + state
                + "\"},\"status\":{\"capacity\":\"100GiB\",\"available\":\""
                + available
                + "\"}}";
    }

    private static String fsync(String bound) {
        String name = "etcd_disk_wal_fsync_duration_seconds";
        return name + "_bucket{le=\"" + bound + "\"} 100\n" + name + "_count 100\n";
    }

    /** Runs {@code doctor} and returns the checks that did not pass, with their verdicts. */
    private List<String> findings(int exit) {
        Cli cli = Cli.run("-u", pd.url(), "doctor");
        assertEquals(exit, cli.exit(), cli.out() + cli.err());
        List<String> findings = new ArrayList<>();
        for (Object finding : (List<?>) Json.parse(cli.out())) {
            String verdict = Json.text(finding, "verdict");
            boolean ok = verdict.equals("ok");
            assertEquals(ok, Json.text(finding, "next_step").isEmpty(), finding.toString());
            if (!ok) {
                findings.add(Json.text(finding, "check") + " " + verdict);
            }
        }
        return findings;
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ERROR AGE IN MINUTES | RECORD BLOCKS | FOUND           | EXIT
                    5                    |               | errors warning  | 0
                    120                  |               |                 | 0
                    120                  | false         | records warning | 0
                    120                  | true          | records failed  | 9
                    """)
    void showsRecentInternalErrorsAndInvalidRecords(
            int minutes, Boolean blocks, String found, int exit) {
        serve(HEALTHY, "", "", store("Up", "60GiB"), NONE);
        String error =
                "{\"source\":\"checkers\",\"count\":3,\"last_time\":\"%s\",\"last_error\":\"x\"}"
                        .formatted(Instant.now().minusSeconds(60L * minutes));
        String record =
                blocks == null ? "" : "{\"path\":\"rules/a\",\"blocks_scheduling\":" + blocks + "}";
        pd.on(
                API + "admin/failures",
                200,
                "{\"internal_errors\":[" + error + "],\"invalid_records\":[" + record + "]}");

        assertEquals(found == null ? List.of() : List.of(found), findings(exit));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FAULT         | FOUND               | EXIT
                    none          |                     | 0
                    slow disk     | disk warning        | 0
                    blocked disk  | disk failed         | 9
                    full quota    | quota warning       | 0
                    store silent  | stores failed       | 9
                    store full    | space warning       | 0
                    peers missing | replicas warning    | 0
                    never started | members warning     | 0
                    other version | versions warning    | 0
                    wrong leader  | priorities warning  | 0
                    one ill of 3  | quorum warning      | 0
                    no majority   | quorum failed       | 9
                    memory on disk| swap warning        | 0
                    local URL     | urls warning        | 0
                    """)
    void findsTheFaultAndNothingElse(String fault, String found, int exit) {
        String ill = "[{\"name\":\"pd1\",\"health\":true},{\"name\":\"pd2\"}";
        String second = member("pd2", pd.url(), "");
        serve(
                switch (fault) {
                    case "one ill of 3" -> ill + ",{\"name\":\"pd3\",\"health\":true}]";
                    case "no majority" -> ill + "]";
                    default -> HEALTHY;
                },
                switch (fault) {
                    case "never started" -> "," + member("", "", "");
                    case "other version" -> "," + second.replace("v8.5.0", "v8.1.0");
                    // 127.0.0.1 as a decimal number, which doctor does not recognize as loopback.
                    case "local URL" -> "," + second.replace("127.0.0.1", "2130706433");
                    case "wrong leader" -> "," + member("pd2", pd.url(), ",\"leader_priority\":5");
                    default -> "";
                },
                switch (fault) {
                    case "slow disk" -> fsync("0.256");
                    case "blocked disk" -> fsync("+Inf");
                    case "full quota" ->
                            "etcd_mvcc_db_total_size_in_bytes 9\n"
                                    + "etcd_server_quota_backend_bytes 10\n";
                    case "memory on disk" -> fsync("0.008") + "process_swap_bytes 4096\n";
                    default -> fsync("0.008") + "process_swap_bytes 0\n";
                },
                store(
                        fault.equals("store silent") ? "Disconnected" : "Up",
                        fault.equals("store full") ? "5GiB" : "60GiB"),
                fault.equals("peers missing") ? "{\"count\":12}" : NONE);

        assertEquals(found == null ? List.of() : List.of(found), findings(exit));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    NAME | ADVERTISED            | SAYS
                    pd1  | http://h:1,<URL>      | pd1 advertises http://h:1,<URL>, but the member
                    pd9  | <URL>                 | pd9 responds at <URL>, the address of pd1
                    """)
    void aMemberListThatLeadsElsewhereIsFound(String name, String advertised, String says) {
        String urls = advertised.replace("<URL>", pd.url());
        String config = "{\"name\":\"" + name + "\",\"advertise-client-urls\":\"" + urls + "\"}";
        pd.on(API + "config", 200, config);
        serve(HEALTHY, "", "", store("Up", "60GiB"), NONE);

        assertEquals(List.of("urls warning"), findings(0));
        String out = Cli.run("-u", pd.url(), "doctor").out();
        assertTrue(out.contains(says.replace("<URL>", pd.url())), out);
    }

    @Test
    void aMemberThatDoesNotAnswerIsNamed() {
        serve(
                HEALTHY,
                "," + member("pd2", PdServer.unusedUrl(), ""),
                "",
                store("Up", "60GiB"),
                NONE);

        assertEquals(List.of("ports failed"), findings(9));
    }

    @Test
    void clocksThatDifferAreFound() throws IOException {
        try (ServerSocket late = lateServer()) {
            String url = "http://127.0.0.1:" + late.getLocalPort();
            serve(HEALTHY, "," + member("pd2", url, ""), "", store("Up", "60GiB"), NONE);

            assertEquals(List.of("clock failed"), findings(9));
        }
    }

    /** Starts a server whose Date header is in 1999. */
    private static ServerSocket lateServer() throws IOException {
        int port = Integer.parseInt(PdServer.unusedUrl().replaceAll(".*:", ""));
        ServerSocket server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        Thread thread =
                new Thread(
                        () -> {
                            while (!server.isClosed()) {
                                try (Socket socket = server.accept()) {
                                    answer(socket);
                                } catch (IOException e) {
                                    // The test or the client closed the socket.
                                }
                            }
                        });
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    private static void answer(Socket socket) throws IOException {
        byte[] request = new byte[8192];
        assertTrue(socket.getInputStream().read(request) > 0);
        String date = "Date: Fri, 31 Dec 1999 23:59:59 GMT\r\n";
        String answer = "HTTP/1.1 200 OK\r\n" + date + "Content-Length: 0\r\n\r\n";
        socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void aClusterWithoutStoresIsHealthyToo() {
        serve(HEALTHY, "", "", "", NONE);
        try (PdServer fresh = PdServer.start()) {
            String leader = member("pd1", fresh.url(), "");
            fresh.on(
                            API + "members",
                            200,
                            "{\"members\":[" + leader + "],\"leader\":" + leader + "}")
                    .on(API + "health", 200, HEALTHY)
                    .on(API + "stores", 500, "\"[PD:cluster:ErrNotBootstrapped]no\"");

            assertEquals(0, Cli.run("-u", fresh.url(), "doctor").exit());
        }
    }
}
