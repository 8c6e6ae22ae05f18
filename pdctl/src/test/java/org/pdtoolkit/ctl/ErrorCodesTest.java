package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.schedule.forecast.Outcome;

/** Tests how pdctl prints the code and hint that pd-node sends with an error. */
class ErrorCodesTest {
    private static final String STORE = "GET /pd/api/v1/store/9";
    private static final String MISSING = "\"[PD:core:ErrStoreNotFound]store 9 not found\"";

    private final PdServer pd = PdServer.abbreviated().on(STORE, 404, MISSING);

    @AfterEach
    void stop() {
        pd.close();
    }

    private void send(String code, String hint) {
        pd.setHeaders(Map.of("PD-Error-Code", code, "PD-Error-Hint", hint));
    }

    private Cli run(String line) {
        return Cli.run(("-u " + pd.url() + " " + line).split(" "));
    }

    private static Object field(Cli cli, String name) {
        return Trees.field(Trees.field(Json.parse(cli.err()), "error"), name);
    }

    @Test
    void theServersHintReplacesTheDerivedOne() {
        Cli derived = run("store 9");
        send("PD-1905", "ask the server");

        Cli cli = run("store 9");

        List<String> before = derived.err().lines().toList();
        assertEquals("hint: run 'pdctl store' to list the existing ones", before.get(1));
        assertEquals(
                List.of(before.get(0) + " [PD-1905]", "hint: ask the server"),
                cli.err().lines().toList());
        assertEquals(derived.exit(), cli.exit());
    }

    @Test
    void jsonGainsOneField() {
        Cli derived = run("store 9 -o json");
        send("PD-1905", "ask the server");

        Cli cli = run("store 9 -o json");

        assertFalse(derived.err().contains("server_code"), derived.err());
        assertEquals("PD-1905", field(cli, "server_code"));
        assertEquals("ask the server", field(cli, "hint"));
        assertEquals("not_found", field(cli, "code"));
        assertEquals(field(derived, "message"), field(cli, "message"));
    }

    @Test
    void aHintCannotControlTheTerminalOrFillIt() {
        send("PD-1905", "a\033[2Jb\u009bc" + "x".repeat(5_000));

        Cli cli = run("store 9");

        assertTrue(cli.err().contains("\nhint: a"), cli.err());
        assertFalse(cli.err().contains("\033") || cli.err().contains("\u009b"), cli.err());
        assertTrue(cli.err().length() < 1_000, cli.err());
    }

    @Test
    void aMalformedCodeIsIgnored() {
        Cli derived = run("store 9");
        send("\033[2J", "ask the server");

        assertEquals(derived, run("store 9"));
    }

    @Test
    void aDryRunFailsWithTheCodeOfTheRealRequest() {
        DryRunApi.Report report = DryRunApi.Report.of(404, MISSING, List.of(), Outcome.NONE);
        pd.on("GET /pd/api/v1/dry-run", 200, Json.compact(report));
        send("PD-1905", "ask the server");

        Cli cli = run("--dry-run store weight 9 1 1");

        assertTrue(cli.err().endsWith(" [PD-1905]\nhint: ask the server\n"), cli.err());
    }

    @Test
    void grpcTrailersArePrintedToo() throws IOException {
        String trailers =
                GrpcFrames.header("pd-error-code", "PD-2043")
                        + GrpcFrames.header("pd-error-hint", "one\ntwo");
        try (EtcdServer etcd = new EtcdServer()) {
            etcd.on("MemberList", call -> call.end(7, "etcdserver: permission denied", trailers));

            Cli cli = Cli.run("-u", etcd.url(), "member", "promote", "pd2");

            List<String> lines = cli.err().lines().toList();
            assertEquals(8, cli.exit(), cli.err());
            assertEquals(2, lines.size(), cli.err());
            assertTrue(lines.get(0).endsWith("permission denied [PD-2043]"), cli.err());
            assertTrue(lines.get(1).matches("hint: one.+two"), cli.err());
        }
    }
}
