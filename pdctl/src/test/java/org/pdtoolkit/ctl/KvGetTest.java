package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Tests how {@code kv get} decodes and pages. KvGetProcessTest runs it against a real member. */
class KvGetTest {
    /** Returns a member that responds to every Range call with one key. */
    static EtcdServer serving(String key, byte[] value) {
        byte[] response = proto(1, proto(3, 9), 2, proto(1, key, 5, value), 4, 1);
        return new EtcdServer().on("Range", call -> call.reply(response));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /pd/cluster_id | ffffffffffffffff | u64 | 18446744073709551615
                    /pd/7/timestamp | 000000003b9aca01 | unix-nanos \
                    | {"unix_nanos":1000000001,"time":"1970-01-01T00:00:01.000000001Z"}
                    /pd/7/gc/safe_point | 66613030303030 | tso-hex \
                    | {"tso":262144000,"time":"1970-01-01T00:00:01Z"}
                    /tidb/server/minstartts/a | 30 | tso | {"tso":0}
                    /pd/7/recovery/pending | 6964733d35 | fields | {"ids":"5"}
                    /pd/7/events/1-a-1/tso | 00000000000003e8 00000001 61 07 | event \
                    | {"time":"1970-01-01T00:00:01Z","member":"a","payload":"07"}
                    /pd/7/raft | 08077801 | metapb.Cluster \
                    | {"id":7,"max_peer_count":0,"field_15":[1]}
                    /pd/7/keyspaces/meta/00000001 | 120161 1801 3a060a016b120176 \
                    | keyspacepb.KeyspaceMeta | {"id":0,"name":"a","state":"DISABLED",\
                    "created_at":0,"state_changed_at":0,"config":{"k":"v"}}
                    /app/json | 7b7d | text | "{}"
                    /app/escape | 1b5b324a | hex | "1b5b324a"
                    /app/latin1 | e4 | hex | "e4"
                    """)
    void decodesAValueByItsKey(String key, String hex, String type, String value)
            throws IOException {
        try (EtcdServer member = serving(key, HexFormat.of().parseHex(hex.replace(" ", "")))) {
            Cli cli = Cli.run("-u", member.url(), "kv", "get", key, "-o", "json");

            Object pair = Trees.list(Json.parse(cli.out()), "kvs").get(0);
            assertEquals(type, Trees.text(pair, "type"));
            assertEquals(value, Json.compact(Trees.field(pair, "value")));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft/s/1",
                "config",
                "alloc_id",
                "gc/safe_point",
                "elections/1",
                "events/1"
            })
    void anInvalidRecordIsShownAsItIs(String path) throws IOException {
        String key = "/pd/7/" + path;
        try (EtcdServer member = serving(key, "\nxyz".getBytes(StandardCharsets.UTF_8))) {
            String out = Cli.run("-u", member.url(), "kv", "get", key).out();

            assertTrue(out.startsWith(key + "  (text, not a valid "), out);
            assertTrue(out.endsWith(")\n  \n  xyz\n"), out);
        }
    }

    /** etcd reads a range_end that is present but empty as "all keys from this one". */
    @Test
    void aRequestForOneKeyHasNoRangeEnd() throws IOException {
        List<ProtoMessage> requests = new CopyOnWriteArrayList<>();
        EtcdServer.Handler empty =
                call -> {
                    requests.add(call.request());
                    call.reply(proto(1, proto(3, 9)));
                };
        try (EtcdServer member = new EtcdServer().on("Range", empty)) {
            assertEquals(3, Cli.run("-u", member.url(), "kv", "get", "k").exit());
            assertEquals(3, Cli.run("-u", member.url(), "kv", "get", "k", "--prefix").exit());

            assertEquals(List.of(), requests.get(0).texts(2));
            assertEquals(List.of("l"), requests.get(1).texts(2));
        }
    }

    @Test
    void keysAndValuesStayText() throws IOException {
        byte[] value = "a\r/forged\n\u202eb".getBytes(StandardCharsets.UTF_8);
        try (EtcdServer member = serving("k\n\033[2J", value)) {
            assertEquals(
                    "k\\n\\033[2J\n  a\\u000d/forged\n  \\u202eb\n",
                    Cli.run("-u", member.url(), "kv", "get", "k", "--prefix").out());
        }
    }

    @Test
    void valueOnlyPrintsTheBytesExceptOnATerminal() throws IOException {
        byte[] value = {0x1b, (byte) 0xff, 0};
        try (EtcdServer member = serving("k", value)) {
            String[] words = {"-u", member.url(), "kv", "get", "k", "--value-only"};
            ByteArrayOutputStream out = new ByteArrayOutputStream();

            assertEquals(0, Main.run(words, InputStream.nullInputStream(), out, out, Map.of()));
            assertArrayEquals(value, out.toByteArray());
            assertEquals("1bff00\n", Cli.onTerminal(80, words).out());
        }
    }

    @Test
    void laterPagesUseTheFirstRevisionAndLargeValuesEndTheOutput() throws IOException {
        List<ProtoMessage> requests = new CopyOnWriteArrayList<>();
        EtcdServer.Handler endless =
                call -> {
                    requests.add(call.request());
                    byte[] pair = proto(1, "k" + requests.size(), 5, "x".repeat(3 << 20));
                    call.reply(proto(1, proto(3, 40 + requests.size()), 2, pair, 3, 1, 4, 9));
                };
        try (EtcdServer member = new EtcdServer().on("Range", endless)) {
            Cli cli = Cli.run("-u", member.url(), "kv", "get", "k", "--prefix", "--timeout=1m");

            assertTrue(cli.err().contains("showing 3 of 9 keys"), cli.err());
            assertTrue(cli.err().contains("--rev 41 --from=k4"), cli.err());
            assertEquals(
                    List.of("k 16 0", "k1\0 1 41", "k2\0 1 41", "k3\0 1 41"),
                    requests.stream()
                            .map(each -> each.text(1) + " " + each.number(3) + " " + each.number(4))
                            .toList());
        }
    }

    @Test
    void withoutAQuorumTheHintNamesAReadThatWorks() throws IOException {
        EtcdServer.Handler leaderless =
                call -> {
                    if (call.request().number(7) == 0) {
                        call.end(14, "etcdserver: no leader");
                    } else {
                        call.reply(proto(1, proto(3, 9), 2, proto(1, "k", 5, "v"), 4, 1));
                    }
                };
        try (EtcdServer member = new EtcdServer().on("Range", leaderless)) {
            Cli failed = Cli.run("-u", member.url(), "kv", "get", "k");
            Cli stale = Cli.run("-u", member.url(), "kv", "get", "k", "--serializable");

            assertEquals(6, failed.exit());
            assertTrue(failed.err().contains("--serializable"), failed.err());
            assertEquals("k\n  v\n", stale.out());
            assertTrue(stale.err().contains("revision 9, which may be old"), stale.err());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "k --limit=0",
                "k --limit=50001",
                "k --rev=x",
                "k --from=k1",
                "k --prefix --from=a",
                "k --format=table",
                "k --format=hex",
                "k --keys-only --count-only",
                "k --value-only -o json"
            })
    void invalidArgumentsSendNoRequest(String arguments) throws IOException {
        try (EtcdServer member = new EtcdServer()) {
            Cli cli = Cli.run(("-u " + member.url() + " kv get " + arguments).split(" ", -1));

            assertEquals(2, cli.exit(), cli.err());
            assertEquals(List.of(), member.calls());
        }
    }
}
