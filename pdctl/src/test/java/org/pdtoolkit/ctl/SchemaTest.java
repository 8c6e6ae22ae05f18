package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.StoreStatus;

/**
 * Checks that the output matches the published schema, and that no published field is removed. Run
 * with {@code -Dschema.rewrite=true} to add new fields to {@code promises.txt}.
 */
@Tag("slow")
class SchemaTest {
    private static final String API = "GET /pd/api/v1/";
    private static final String LOCAL = "\"tso_allocator_leaders\":{\"dc1\":{\"name\":\"pd1\"}},";
    private static final Path PROMISES = Path.of("src/test/resources/schema/promises.txt");

    private final PdServer pd = PdServer.abbreviated();
    private final Map<String, Object> schemas = new TreeMap<>();

    SchemaTest() {
        Object all = Json.parse(Cli.run("schema").out());
        ((Map<?, ?>) Trees.field(all, "$defs")).forEach((k, v) -> schemas.put(k.toString(), v));
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    @Test
    void outputMatchesTheSchema() {
        String health =
                "[{\"name\":\"pd1\",\"member_id\":1,\"client_urls\":[\"%s\"],\"health\":true}]";
        pd.on(API + "members", 200, Bodies.members("pd1"))
                .on(API + "members", 200, Bodies.members("pd2").replaceFirst("\\{", "{" + LOCAL))
                .on(API + "health", 200, health.formatted(pd.url()))
                .on(API + "ping", 200, "")
                .on(
                        "GET " + StoreStatus.ALL.path(),
                        200,
                        "{\"stores\":[{\"store\":{\"id\":1,\"state_name\":\"Down\"},"
                                + "\"status\":{\"capacity\":\"1GiB\",\"available\":\"1GiB\","
                                + "\"region_count\":0}}]}")
                .on(API + "regions/key?key=&limit=10240", 200, "{\"regions\":[{\"id\":7}]}")
                .on(API + "config/replication-mode", 200, "{\"replication-mode\":\"majority\"}")
                .on(API + "schedulers", 200, "[]")
                .on(API + "operators", 200, "[]")
                .on(API + "config/temporary", 200, "[{\"name\":\"a\",\"value\":\"0\"}]")
                .on(API + "stores", 500, "[PD:cluster:ErrNotBootstrapped]not bootstrapped")
                .on(API + "regions", 200, "{\"regions\":[{\"id\":7,\"leader\":{\"store_id\":1}}]}")
                .on("POST /pd/api/v1/members/name/pd1", 200, "\"success\"")
                .on(API + "config/replicate", 200, "{\"location-labels\":\"zone\"}")
                .on(API + "regions/key?key=&limit=8192", 200, cutRow())
                .on("POST /pd/api/v1/operators", 500, "\"region 7 is hot\"");
        Map<String, String> lines = new LinkedHashMap<>();
        // The mock reports a new leader at the second poll, which makes events print a change.
        for (String own :
                List.of(
                        "events",
                        "doctor",
                        "recover",
                        "ping",
                        "region map",
                        "version",
                        "context")) {
            lines.put(own, own);
        }
        lines.put("config show temporary", "config show temporary");
        lines.put("key", "key t45_r7");
        lines.put("keyspace range", "keyspace range id 1");
        lines.put("tso", "tso 435994838032056321");
        lines.put("success", "member leader_priority pd1 1");
        lines.put("dry-run", "member leader_priority pd1 1 --dry-run");
        lines.put("error", "store nosuch");
        lines.put("region invalid-tiflash-key", "region invalid-tiflash-key --auto-fix");
        lines.put("member ok-to-stop", "member ok-to-stop pd1");
        lines.put("store ok-to-stop", "store ok-to-stop 1");
        lines.put("tso allocators", "tso allocators");
        lines.put("certs", "certs");
        lines.put("member status", "member status");
        lines.put("explain leader", "explain leader");
        TreeSet<String> tried = new TreeSet<>(lines.keySet());
        tried.addAll(List.of("gc-state all", "gc-state keyspace", "label isolation"));
        tried.addAll(List.of("log", "member add", "member list", "snapshot save", "tso now"));
        tried.addAll(List.of("member reload", "kv get", "debug bundle"));
        tried.addAll(List.of("config export", "config diff", "config apply"));
        tried.addAll(List.of("store maintenance", "store restart"));
        tried.addAll(List.of("hot map", "table", "table DB.TABLE"));
        tried.addAll(List.of("member history", "member update", "config delete temporary"));
        tried.addAll(List.of("gc-state hold", "audit", "audit show", "explain"));
        // MigrateTest and TiupTest check these, because they have the cluster and the mirror.
        tried.addAll(List.of("migrate plan", "migrate leader", "migrate save-regions"));
        tried.addAll(List.of("migrate pin", "tiup publish"));
        // EverydayTasksTest has the settings for this one.
        tried.add("config show changed");
        assertEquals(schemas.keySet(), tried);

        lines.forEach(this::assertFits);
    }

    private void assertFits(String name, String line) {
        Cli cli = Cli.run(("-u " + pd.url() + " -o json " + line).split(" "));
        String text = name.equals("error") ? cli.err() : cli.out();
        List<String> wrong = new ArrayList<>();
        assertFalse(text.isEmpty(), line + ": " + cli.err());
        check(name, schemas.get(name), Json.parse(text), wrong);
        assertEquals(List.of(), wrong, text + cli.err());
    }

    /** Checks the JSON output of a command against the schema that pdctl prints for it. */
    static void assertFitsSchemaOf(String command, Cli cli) {
        assertEquals(0, cli.exit(), cli.err());
        Map<?, ?> schema = (Map<?, ?>) Json.parse(Cli.run(("schema " + command).split(" ")).out());
        Map<Object, Object> rules = new LinkedHashMap<>(schema);
        rules.keySet().removeAll(List.of("$schema", "title"));
        List<String> wrong = new ArrayList<>();
        check(command, rules, Json.parse(cli.out()), wrong);
        assertEquals(List.of(), wrong, cli.out());
    }

    /** {@code OutputSchemaTest} compares the fields of these responses with the server's. */
    @Test
    void responsesOfPdNodeMatchTheSchema() {
        pd.on(API + "members/elections", 200, ElectionsTest.HISTORY)
                .on(API + "audit?limit=20", 200, "[" + AuditTest.RECORD + "]")
                .on(API + "audit?limit=1", 200, "[" + AuditTest.RECORD + "]")
                .on(API + "gc/hold", 200, "{\"held\":false}")
                .on(API + "explain/store/1", 200, "[{\"who\":\"a\",\"reason\":\"b\",\"store\":1}]")
                .on(API + "config/temporary", 200, "[]");

        for (String name : List.of("member history", "audit", "audit show", "gc-state hold")) {
            assertFits(name, name);
        }
        assertFits("explain", "explain store 1");
        assertFits("config delete temporary", "config delete temporary --all");
    }

    /** Returns a region whose end key is invalid for TiFlash, and the next region. */
    private static String cutRow() {
        return "{\"regions\":[{\"id\":7,\"end_key\":\""
                + TableKeysTest.CUT
                + "\"},{\"id\":8,\"end_key\":\"\"}]}";
    }

    @Test
    void memberCommandsMatchTheSchema(@TempDir Path directory) throws IOException {
        try (EtcdServer member = SnapshotSaveTest.member(7, true)) {
            MemberChangesTest.cluster(member, "vvl");
            member.on(
                    "Snapshot",
                    call -> SnapshotSaveTest.stream(call, SnapshotSaveTest.snapshot(512)));
            Map.of(
                            "log",
                            "",
                            "member add",
                            " pd4 http://h4:2380",
                            "member list",
                            "",
                            "member update",
                            " pd3 --peer-urls http://h3:2380",
                            "snapshot save",
                            " " + directory.resolve("file"),
                            "debug bundle",
                            " " + directory.resolve("bundle.zip"),
                            "tso now",
                            "")
                    .forEach((name, arguments) ->
                            assertFits(name, name + arguments + " -u " + member.url()));
        }
    }

    @Test
    void storeRestartsMatchTheSchema(@TempDir Path home) throws IOException {
        try (RestartableStores stores = new RestartableStores(home)) {
            stores.maintenance.put("2", "ana");
            assertFits("store maintenance", "store maintenance -u " + stores.url());
            for (String flag : List.of("--dry-run", "--yes")) {
                String command = "--exec=printf x >>'" + home + "/1'";
                String[] words = {
                    "-u", stores.url(), "-o", "json", "store", "restart", "1", flag, command
                };
                Cli cli =
                        Cli.run(
                                Map.of("HOME", home.toString()),
                                InputStream.nullInputStream(),
                                words);
                List<String> wrong = new ArrayList<>();
                assertFalse(cli.out().isEmpty(), cli.err());
                check("store restart", schemas.get("store restart"), Json.parse(cli.out()), wrong);
                assertEquals(List.of(), wrong, cli.out());
            }
        }
    }

    @Test
    void kvGetMatchesTheSchema() throws IOException {
        try (EtcdServer member = KvGetTest.serving("/pd/cluster_id", new byte[3])) {
            assertFits("kv get", "kv get /pd/cluster_id -u " + member.url());
        }
    }

    @Test
    void hotMapMatchesTheSchema() {
        HotMapTest.members(pd, pd.url(), PdServer.unusedUrl());
        HotMapTest.secondHalf(pd);

        assertFits("hot map", "hot map" + HotMapTest.HOUR);
    }

    @Test
    void memberReloadMatchesTheSchema() {
        pd.on(API + "health", 200, MemberReloadTest.health(pd.url(), PdServer.unusedUrl()))
                .on(MemberReloadTest.RELOAD, 200, MemberReloadTest.RELOADED);

        assertFits("member reload", "member reload");
    }

    @Test
    void settingsFileCommandsMatchTheSchema(@TempDir Path directory) throws IOException {
        SettingsFileTest.serve(pd);
        Path file = Files.writeString(directory.resolve("f"), "replication.max-replicas: 5");

        assertFits("config export", "config export");
        assertFits("config diff", "config diff " + file);
        assertFits("config apply", "config apply --dry-run " + file);
    }

    @Test
    void labelIsolationMatchesTheSchema() {
        String store = "{\"store\":{\"id\":1,\"labels\":[{\"key\":\"zone\",\"value\":\"z\"}]}}";
        pd.on(API + "stores", 200, "{\"stores\":[" + store + "]}")
                .on(API + "regions", 200, "{\"regions\":[{\"id\":7,\"peers\":[{\"store_id\":1}]}]}")
                .on(API + "config/replicate", 200, "{\"location-labels\":\"zone\"}");

        assertFits("label isolation", "label isolation");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gc-state all", "gc-state keyspace"})
    void gcStateMatchesTheSchema(String name) throws IOException {
        boolean one = name.endsWith("keyspace");
        String barrier = "0a016210781805";
        String global = GrpcFrames.field(3, one ? GrpcFrames.field(1, barrier) : barrier);
        String answer = GrpcFrames.message(GrpcFrames.field(2, GrpcFrames.STATE) + global);
        try (ServerSocket server = GrpcFrames.server()) {
            pd.on(API + "members", 200, GrpcFrames.ledBy(server));
            GrpcFrames.answer(
                    server,
                    new Object[] {GrpcFrames.HEADERS, 4, "88"},
                    new Object[] {GrpcFrames.DATA, 0, answer},
                    new Object[] {GrpcFrames.HEADERS, 5, GrpcFrames.OK_TRAILERS});

            assertFits(name, name + (one ? " 7" : ""));
        }
    }

    /**
     * Validates against the subset of JSON Schema that pdctl uses. An unknown keyword fails the
     * test.
     */
    static void check(String at, Object schema, Object value, List<String> wrong) {
        ((Map<?, ?>) schema)
                .forEach((word, rule) -> {
                    boolean fits =
                            switch (word.toString()) {
                                case "type" -> typed(rule, value);
                                case "const" -> rule.equals(value);
                                case "enum" -> ((List<?>) rule).contains(value);
                                case "required" ->
                                        value == null || keys(value).containsAll((List<?>) rule);
                                case "additionalProperties" ->
                                        rule instanceof Map
                                                || known(schema).containsAll(keys(value));
                                case "properties", "items", "description", "format" -> true;
                                default -> false;
                            };
                    if (!fits) {
                        wrong.add(at + ": " + word + " is " + rule + ", not " + value);
                    }
                });
        if (value instanceof Map<?, ?> object) {
            Object others = Trees.field(schema, "additionalProperties");
            object.forEach((name, inner) -> {
                Object own = Trees.field(Trees.field(schema, "properties"), name.toString());
                Object rule = own == null ? others : own;
                if (rule instanceof Map) {
                    check(at + "." + name, rule, inner, wrong);
                }
            });
        } else if (value instanceof List<?> list && keys(schema).contains("items")) {
            list.forEach(item -> check(at + "[]", Trees.field(schema, "items"), item, wrong));
        }
    }

    private static Set<?> keys(Object value) {
        return value instanceof Map<?, ?> object ? object.keySet() : Set.of();
    }

    private static Set<?> known(Object schema) {
        return keys(Trees.field(schema, "properties"));
    }

    private static boolean typed(Object types, Object value) {
        if (types instanceof List<?> several) {
            return several.stream().anyMatch(type -> typed(type, value));
        }
        return switch (types.toString()) {
            case "object" -> value instanceof Map;
            case "array" -> value instanceof List;
            case "string" -> value instanceof String;
            case "boolean" -> value instanceof Boolean;
            case "null" -> value == null;
            case "integer" -> Json.compact(value).matches("-?\\d+");
            default -> false;
        };
    }

    @Test
    void nothingThatWasPromisedGoesAway() throws IOException {
        TreeSet<String> now = new TreeSet<>();
        schemas.forEach((name, schema) -> promises(name, schema, now));
        TreeSet<String> kept = new TreeSet<>();
        if (Files.exists(PROMISES)) {
            kept.addAll(Files.readAllLines(PROMISES));
        }
        if (Boolean.getBoolean("schema.rewrite")) {
            kept.addAll(now);
            Files.writeString(PROMISES, String.join("\n", kept) + "\n");
        }

        assertEquals(kept, now, "scripts rely on each line; new ones: -Dschema.rewrite=true");
    }

    private static void promises(String at, Object schema, TreeSet<String> lines) {
        Object type = Trees.field(schema, "type");
        Object fixed = Trees.field(schema, "const");
        Object words = Trees.field(schema, "enum");
        lines.add(at + " " + (type != null ? type : fixed != null ? fixed : words));
        for (Object name : Trees.list(schema, "required")) {
            lines.add(at + "." + name + " always");
        }
        Object fields = Trees.field(schema, "properties");
        keys(fields).forEach(n -> promises(at + "." + n, Trees.field(fields, n + ""), lines));
        Object items = Trees.field(schema, "items");
        if (items != null) {
            promises(at + "[]", items, lines);
        }
    }

    @Test
    void allCodesOfErrorsAreNamed() {
        Object error = Trees.field(Trees.field(schemas.get("error"), "properties"), "error");
        List<?> codes = Trees.list(Trees.field(Trees.field(error, "properties"), "code"), "enum");

        for (ExitCode code : ExitCode.values()) {
            assertEquals(code != ExitCode.OK, codes.contains(code.word()), code.word());
        }
    }

    @Test
    void oneCommandIsASchemaOfItsOwn() {
        Cli tso = Cli.run("schema", "tso");
        Cli member = Cli.run("schema", "member");

        assertTrue(Trees.text(Json.parse(tso.out()), "$schema").contains("2020-12"), tso.out());
        assertEquals(3, member.exit(), member.err());
    }
}
