package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.GrpcFrames.CONTINUATION;
import static org.pdtoolkit.ctl.GrpcFrames.DATA;
import static org.pdtoolkit.ctl.GrpcFrames.GO_AWAY;
import static org.pdtoolkit.ctl.GrpcFrames.HEADERS;
import static org.pdtoolkit.ctl.GrpcFrames.OK_TRAILERS;
import static org.pdtoolkit.ctl.GrpcFrames.PING;
import static org.pdtoolkit.ctl.GrpcFrames.RST_STREAM;
import static org.pdtoolkit.ctl.GrpcFrames.SETTINGS;
import static org.pdtoolkit.ctl.GrpcFrames.STATE;
import static org.pdtoolkit.ctl.GrpcFrames.answer;
import static org.pdtoolkit.ctl.GrpcFrames.field;
import static org.pdtoolkit.ctl.GrpcFrames.header;
import static org.pdtoolkit.ctl.GrpcFrames.message;
import static org.pdtoolkit.ctl.GrpcFrames.server;
import static org.pdtoolkit.ctl.GrpcFrames.string;

import java.net.ServerSocket;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code gc-state} and the gRPC client against scripted HTTP/2 frames. */
class GcStateTest {
    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli ask(ServerSocket server, String line) {
        pd.on("GET /pd/api/v1/members", 200, GrpcFrames.ledBy(server));
        return Cli.run(("-u " + pd.url() + " gc-state " + line).split(" "));
    }

    @Test
    void showsTheStateAndHidesWhatIsExpired() throws Exception {
        try (ServerSocket server = server()) {
            String body = message(field(2, STATE) + field(3, ""));
            CompletableFuture<byte[]> request =
                    answer(
                            server,
                            new Object[] {SETTINGS, 0, ""},
                            new Object[] {PING, 0, "0102030405060708"},
                            new Object[] {HEADERS, 4, "88"},
                            new Object[] {DATA, 0, body.substring(0, 20)},
                            new Object[] {DATA, 8, "02" + body.substring(20) + "0000"},
                            new Object[] {HEADERS, 5, OK_TRAILERS});

            Cli cli = ask(server, "keyspace 7");

            assertEquals(
                    """
                    {
                      "requested_keyspace_id": 7,
                      "effective_keyspace_id": 4294967295,
                      "is_keyspace_level_gc": false,
                      "txn_safe_point": 100,
                      "gc_safe_point": 90,
                      "gc_barriers": [
                        {
                          "barrier_id": "b",
                          "barrier_ts": 120,
                          "ttl_seconds": 5
                        }
                      ],
                      "global_gc_barriers": []
                    }
                    """,
                    cli.out(),
                    cli.err());
            String asked = HexFormat.of().formatHex(request.get());
            assertTrue(asked.endsWith("1202" + "0807" + "2001"), asked);
        }
    }

    @Test
    void errorInTheResponseHeaderIsReported() throws Exception {
        try (ServerSocket server = server()) {
            String error = field(1, field(2, "0802" + field(2, "6f6f7073")));
            answer(
                    server,
                    new Object[] {DATA, 0, message(error)},
                    new Object[] {HEADERS, 5, OK_TRAILERS});

            Cli cli = ask(server, "all");

            assertEquals(1, cli.exit());
            assertTrue(cli.err().contains("GC state: oops"), cli.err());
        }
    }

    /** Runs {@code gc-state all} against a server that responds with the given frames. */
    private Cli respond(Object[]... frames) throws Exception {
        try (ServerSocket server = server()) {
            CompletableFuture<byte[]> request = answer(server, frames);
            Cli cli = ask(server, "all");
            request.get();
            return cli;
        }
    }

    private static void assertFails(int exit, String message, Cli cli) {
        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(message), cli.err());
    }

    @ParameterizedTest
    @CsvSource({
        "2, UNKNOWN, 1",
        "3, INVALID_ARGUMENT, 1",
        "4, DEADLINE_EXCEEDED, 5",
        "5, NOT_FOUND, 3",
        "7, PERMISSION_DENIED, 8",
        "8, RESOURCE_EXHAUSTED, 1",
        "9, FAILED_PRECONDITION, 7",
        "12, UNIMPLEMENTED, 1",
        "13, INTERNAL, 1",
        "14, UNAVAILABLE, 6",
        "16, UNAUTHENTICATED, 8",
        "99, UNKNOWN, 1"
    })
    void eachStatusHasItsExitCode(String code, String name, int exit) throws Exception {
        String trailers = "88" + header("grpc-status", code) + header("grpc-message", "oops");

        Cli cli = respond(new Object[] {HEADERS, 5, trailers});

        assertFails(exit, "returned gRPC status " + name + ": oops", cli);
        assertEquals(code.equals("12"), cli.err().contains("does not implement"), cli.err());
    }

    @Test
    void decodesHuffmanCodingAndPercentEncoding() throws Exception {
        // Captured from grpc-go 1.81.
        String trailers =
                "885f8b1d75d0620d263d4c4d656440889acac8b21234da8f013740899acac8b52542"
                        + "07317f95b15bccab75aa0aa0ffdc77140800a89b5242d462c9";

        Cli cli = respond(new Object[] {HEADERS, 5, trailers});

        assertFails(8, "PERMISSION_DENIED: r\u00f4le a+b: 100% denied", cli);
    }

    @Test
    void trailersMayUseTheDynamicTableAndSpanFrames() throws Exception {
        // In HPACK, byte 0x7e starts a header that reuses the name of the newest entry in the
        // dynamic table.
        String trailers = "7e" + string("50% off") + header("grpc-status", "9");
        String paddedWithPriority = "01" + "0000000010" + trailers.substring(0, 6) + "00";

        Cli cli =
                respond(
                        new Object[] {HEADERS, 4, "88" + header("grpc-message", "")},
                        new Object[] {HEADERS, 0x29, paddedWithPriority},
                        new Object[] {CONTINUATION, 4, trailers.substring(6)});

        assertFails(7, "FAILED_PRECONDITION: 50% off", cli);
    }

    @Test
    void errorStatusOverridesAMessage() throws Exception {
        Cli cli =
                respond(
                        new Object[] {DATA, 0, message("")},
                        new Object[] {HEADERS, 5, header("grpc-status", "13")});

        assertFails(1, "returned gRPC status INTERNAL", cli);
        assertEquals("", cli.out());
    }

    @Test
    void gracefulShutdownFinishesTheCall() throws Exception {
        Cli cli =
                respond(
                        new Object[] {GO_AWAY, 0, "7fffffff00000000"},
                        new Object[] {DATA, 0, message("")},
                        new Object[] {HEADERS, 5, OK_TRAILERS});

        assertEquals(0, cli.exit(), cli.err());
    }

    @ParameterizedTest
    @CsvSource({
        GO_AWAY + ", 0, 0000000000000000, closed the connection",
        RST_STREAM + ", 0, 00000007, reset the stream with HTTP/2 error 7",
        RST_STREAM + ", 0, 00, not valid HTTP/2",
        DATA + ", 9, ff, not valid HTTP/2",
        HEADERS + ", 5, 8d, no grpc-status was sent (HTTP status 404)",
        HEADERS + ", 5, ff00, not valid HPACK",
        HEADERS + ", 5, 4005, not valid HPACK",
        HEADERS + ", 5, " + OK_TRAILERS + ", expected exactly one"
    })
    void brokenResponseIsAConnectionFailure(int type, int flags, String payload, String message)
            throws Exception {
        assertFails(4, message, respond(new Object[] {type, flags, payload}));
    }
}
