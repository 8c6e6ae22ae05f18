package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;

/** How pdctl finds a TiDB, and how little it trusts the address. */
class TidbSearchTest {
    private static final String TABLE =
            "{\"db_info\":{\"id\":2,\"db_name\":{\"O\":\"shop\"}},"
                    + "\"table_info\":{\"id\":45,\"name\":{\"O\":\"orders\"}}}";

    private final EtcdServer pd = new EtcdServer();
    private final PdServer tidb =
            PdServer.abbreviated().on("GET /status", 200, "{\"version\":\"8\"}");
    private final PdServer other = PdServer.abbreviated();

    @AfterEach
    void stop() throws IOException {
        pd.close();
        tidb.close();
        other.close();
    }

    /** Registers servers, each as a host, a URL with the port, and whether it is running. */
    private void register(Object... servers) {
        List<Object> pairs = new ArrayList<>();
        for (int i = 0; i < servers.length; i += 3) {
            String key = "/topology/tidb/host" + i + ":4000/";
            String info =
                    "{\"ip\":\"%s\",\"status_port\":%s}"
                            .formatted(
                                    servers[i], servers[i + 1].toString().replaceFirst(".*:", ""));
            pairs.addAll(List.of(2, EtcdServer.proto(1, key + "info", 5, info)));
            if (servers[i + 2].equals(true)) {
                pairs.addAll(List.of(2, EtcdServer.proto(1, key + "ttl", 5, "1")));
            }
        }
        pd.on("Range", call -> call.reply(EtcdServer.proto(pairs.toArray())));
    }

    private Cli key(Map<String, String> environment, String flags) {
        return Cli.run(
                environment,
                InputStream.nullInputStream(),
                ("-u " + pd.url() + " --timeout 4m key t45 --names " + flags).strip().split(" "));
    }

    @Test
    void aRunningServerIsFoundBesideSilentStoppedAndInvalidOnes() {
        tidb.on("GET /db-table/45", 200, TABLE);
        try (PdServer silent = PdServer.abbreviated().stall("GET /status")) {
            register(
                    "127.0.0.1",
                    silent.url(),
                    true,
                    "127.0.0.1",
                    other.url(),
                    false,
                    other.hostAndPort() + "/x?",
                    other.url(),
                    true,
                    "127.0.0.1",
                    tidb.url(),
                    true);
            Cli cli = key(Map.of("PDCTL_USER", "root", "PDCTL_PASSWORD", "secret"), "");
            assertTrue(cli.out().endsWith("shop.orders\n"), cli.toString());
        }
        assertEquals(List.of(), other.requests());
        assertNull(tidb.lastAuthorization());
    }

    @Test
    void aContextHasTheAddressOnlyForItsOwnCluster(@TempDir Path home) {
        tidb.on("GET /db-table/45", 200, TABLE);
        register();
        Map<String, String> environment = Map.of("HOME", home.toString());
        assertEquals(
                0,
                Cli.run(
                                environment,
                                InputStream.nullInputStream(),
                                "-u",
                                pd.url(),
                                "--tidb",
                                tidb.hostAndPort(),
                                "context",
                                "add",
                                "a")
                        .exit());
        assertTrue(key(environment, "").out().endsWith("shop.orders\n"));
        assertFalse(key(environment, "--tidb off").out().contains("shop"));
        assertFalse(
                key(Map.of("HOME", home.toString(), "PDCTL_CONTEXT", "a"), "-u " + other.url())
                        .out()
                        .contains("shop"));
    }

    @Test
    void aSilentServerCostsOneShortNoteAndNoFailure() {
        other.stall("GET /status");
        Cli cli = Cli.onTerminal(80, "--tidb", other.hostAndPort(), "-u", pd.url(), "key", "t45");
        assertEquals(0, cli.exit());
        assertEquals(
                "note: no table names: TiDB cannot be read; 'pdctl table' shows why\n", cli.err());
    }

    @Test
    void aRedirectIsNotFollowed() {
        tidb.on("GET /db-table/45", 302, "moved").setHeaders(Map.of("Location", other.url()));
        Cli cli = key(Map.of(), "--tidb " + tidb.hostAndPort());
        assertTrue(cli.exit() == 0 && cli.err().contains("HTTP status 302"), cli.toString());
        assertEquals(List.of(), other.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {"html", "cut", "deep", "long", "many", "busy", "empty", "noise"})
    void aBadResponseLeavesTheId(String kind) {
        String body =
                switch (kind) {
                    case "html" -> "<html>";
                    case "cut" -> TABLE.substring(0, 50);
                    case "deep" -> "[".repeat(100_000);
                    case "long" -> TABLE.replace("orders", "x".repeat(1 << 20));
                    case "many" -> "[" + "1,".repeat(300_000) + "1]";
                    case "busy" -> "[tikv:9005]Region is unavailable";
                    case "noise" -> "x".repeat(2 << 20);
                    default -> "";
                };
        tidb.on("GET /db-table/45", kind.equals("busy") || kind.equals("noise") ? 400 : 200, body);
        Cli cli = key(Map.of(), "--tidb " + tidb.hostAndPort());
        assertTrue(cli.exit() == 0 && cli.out().endsWith("table:  t45\n"), cli.toString());
        assertTrue(
                cli.err().startsWith("note: no table names") && cli.err().length() < 600,
                cli.err());
    }

    @Test
    void metaKeysAreReadableWithoutTidb() {
        Bytes name = EncodedKey.encode(Bytes.utf8("DB:2"));
        Bytes raw =
                Bytes.utf8("m")
                        .concat(name)
                        .concat(Bytes.ofLong('h'))
                        .concat(EncodedKey.encode(Bytes.utf8("Table:104")));
        assertTrue(
                Cli.run("-u", pd.url(), "--names", "key", EncodedKey.encode(raw).toHex())
                        .out()
                        .endsWith("name:   meta DB:2 Table:104\n"));
        assertEquals(List.of(), pd.calls());
    }
}
