package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.stub.AbstractStub;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.meta_storagepb.PutRequest;
import org.pdtoolkit.wire.pdpb.GlobalConfigItem;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.StoreGlobalConfigRequest;

/**
 * Plants secrets and region keys in a cluster with TLS and roles, and searches its debug bundles.
 *
 * <p>In the templates, {@code <name>} is a secret and {@code <raw:name>} a region key; see {@link
 * #fill}.
 */
@Tag("long")
class DebugBundleProcessTest {
    private static final Pattern PLACEHOLDER = Pattern.compile("<(?:(\\w+):)?([\\w-]+)>");

    /** The start of the keys of the simulated TiDB tables. */
    private static final String TABLE_PREFIX = "t\u0080\0\0\0\0\0\0\u00ff";

    /** With the long lease below, keeps pd1 the leader on an overloaded machine. */
    private static final String SLOW_ELECTION = "--election-interval=30s";

    private static final String CONFIG =
            """
            initial-cluster-token = "<cluster-token-in-file>"
            lease = 120
            [log]
            level = "debug"
            [schedule]
            hot-regions-write-interval = "1s"
            [metering]
            access-key = "<metering-key>"
            [security.encryption.master-key]
            key-id = "<kms-key>"
            [controller]
            push-metrics-address = "https://push:<push-password>@PD/"
            [security.roles]
            admin = ["cert:node"]
            member = ["cert:node"]
            store = ["cert:tikv"]
            operator = ["user:bob"]
            reader = ["user:viewer"]
            """;

    /** Requests that carry secrets, each with its expected status. Each is audited. */
    private static final String SECRET_REQUESTS =
            """
            200 POST v1/config {"metric-storage":"https://prom:<old-url-password>@PD/"}
            200 POST v1/config {"metric-storage":"https://prom:<url-password>@PD/?auth=<url-query>"}
            400 POST v1/config {"no-such-setting":"<unknown-setting>"}
            400 POST v1/config {"leader-schedule-policy":"<invalid-setting>"}
            400 POST v1/config <not-json>
            200 POST v1/config?auth=<query> {"leader-schedule-limit":7}
            200 POST v1/store/1/label {"password":"<store-label>"}
            200 PATCH v2/keyspaces/DEFAULT/config {"config":{"s3":"<keyspace-config>"}}
            """;

    /** The secrets of those requests that the member itself recognizes. */
    private static final List<String> MASKED =
            List.of("old-url-password", "url-password", "url-query", "store-label");

    /** Each way to give PD a region key. */
    private static final String KEY_REQUESTS =
            """
            200 POST v1/regions/split {"split_keys":["<encoded:split>"]}
            200 POST v1/config/rule {"group_id":"pd","id":"r","role":"voter","count":3,"index":1,\
            "override":true,"start_key":"<encoded:rule1>","end_key":"<encoded:rule2>"}
            400 POST v1/config/rule {"group_id":"pd","id":"bad","role":"voter","count":1,\
            "start_key":"<hex:bad2>","end_key":"<hex:bad1>"}
            200 POST v1/config/region-label/rule {"id":"l","rule_type":"key-range","labels":\
            [{"key":"a","value":"b"}],"data":\
            [{"start_key":"<hex:label1>","end_key":"<hex:label2>"}]}
            200 POST v1/schedulers {"name":"scatter-range-scheduler","range_name":"s",\
            "start_key":"<raw:range1>","end_key":"<raw:range2>"}
            200 POST v1/schedulers {"name":"balance-range-scheduler","engine":"tikv","alias":"a",\
            "rule":"leader-scatter","start-key":"<raw:job1>","end-key":"<raw:job2>"}
            200 POST v1/schedulers {"name":"evict-leader-scheduler","store_id":1}
            200 POST v1/scheduler-config/balance-leader-scheduler/config \
            {"ranges":[{"start-key":"<hex:lead1>","end-key":"<hex:lead2>"}]}
            200 POST v1/regions/accelerate-schedule \
            {"start_key":"<hex:fast1>","end_key":"<hex:fast2>"}
            200 POST v2/affinity-groups {"affinity_groups":{"g":{"ranges":\
            [{"start_key":"<base64:near1>","end_key":"<base64:near2>"}]}}}
            """;

    private static final List<String> USERS = List.of("root", "bob", "viewer");

    @TempDir private Path directory;
    private final Map<String, String> secrets = new LinkedHashMap<>();
    private final Map<String, String> keys = new LinkedHashMap<>();
    private final List<NodeProcess> processes = new ArrayList<>();
    private final int port = Ports.free(5);
    private final String url = url(0);
    private TlsFiles tls;
    private TestHttp http;
    private String authorization;

    @AfterEach
    void stop() {
        processes.forEach(NodeProcess::close);
    }

    @Test
    void noPlantedSecretIsInABundleAndNoKeyInARedactedOne() throws Exception {
        Pdctl.assumePackaged();
        writeFiles();
        NodeProcess pd1 = member(1, "--initial-cluster=pd1=" + url(1), SLOW_ELECTION);
        failDiscovery();
        Await.value("the leader", () -> get("v1/leader"), body -> body.contains("client_urls"));
        NodeProcess stores = stores();
        plantInRequests();
        plantKeys();
        plantEtcdValues();
        addUsers();
        NodeProcess pd2 = member(2, "--join=" + url, SLOW_ELECTION);
        Await.value("pd2", () -> log("pd2"), log -> log.contains("ready to serve client requests"));
        Await.value(
                "two voters", () -> etcd("cluster/member/list", ""), s -> !s.contains("isLearner"));
        logIn();

        // An operator may look for TiDB servers, but this cluster has none.
        UnpackedBundle plain =
                collect(
                        "plain.zip",
                        missing ->
                                missing.matches(
                                        "\\s*Missing: no running TiDB.*--tidb\\s+table names\\s*"),
                        "--no-redact");
        assertHasAllParts(plain);
        assertAbsent(secrets, plain);
        assertHasKeys(plain);
        assertReadable("plain.zip");

        UnpackedBundle redacted = collect("redacted.zip", String::isEmpty);
        assertHasAllParts(redacted);
        assertAbsent(secrets, redacted);
        assertAbsent(keys, redacted);
        assertReadable("redacted.zip");

        assertAReaderGetsNoLogs();

        stores.kill();
        pd2.kill();
        pd1.kill();
        assertCollectsWithoutAQuorum();
    }

    @Test
    void theSearchFindsEncodedValues() {
        String secret = fill("<any>");
        Map<String, String> files = new LinkedHashMap<>();
        for (String before : List.of("", "a", "ab")) {
            files.put("base64" + before, base64(before + secret + "?"));
        }
        files.put("hex", hex(secret));
        files.put("HEX", HexFormat.of().withUpperCase().formatHex(bytes(secret)));
        files.put("plain", secret);
        files.put(secret, "in the name");
        assertEquals(files.size(), new UnpackedBundle(files).find(secret).size());
        assertEquals(List.of(), new UnpackedBundle(files).find(fill("<other>")));
    }

    private void writeFiles() throws Exception {
        Certificates certificates = Certificates.issue();
        tls = certificates.files(directory, true);
        http = TestHttp.tls(certificates.clientContext());
        secrets.put("node.key", privatePart(certificates.node()));
        for (String name : List.of("staff", "tikv")) {
            X509Bundle client =
                    new CertificateBuilder()
                            .ecp256()
                            .subject("CN=" + name)
                            .buildIssuedBy(certificates.authority());
            write(name + ".pem", client.getCertificatePathPEM());
            write(name + ".key", client.getPrivateKeyPEM());
            secrets.put(name + ".key", privatePart(client));
        }
        write("jwt.key", fill("<jwt-key>"));
        write("pd.toml", fill(CONFIG));
        write("bob.password", fill("<bob>"));
        write("viewer.password", fill("<viewer>"));
    }

    /** Returns bytes of the private number that are on one line of the PEM file. */
    private static String privatePart(X509Bundle certificate) {
        byte[] der = certificate.getKeyPair().getPrivate().getEncoded();
        return new String(der, StandardCharsets.ISO_8859_1).substring(48, 66);
    }

    private void write(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Starts a member with secrets in its flags, file, environment and system properties. */
    private NodeProcess member(int number, String... extra) {
        String name = "pd" + number;
        List<String> flags = new ArrayList<>(tlsFlags("node"));
        flags.addAll(
                List.of(
                        "--name=" + name,
                        "--config=" + directory.resolve("pd.toml"),
                        "--data-dir=" + directory.resolve(name),
                        "--log-file=" + directory.resolve(name + ".log"),
                        "--client-urls=" + url(2 * number - 2),
                        "--peer-urls=" + url(2 * number - 1),
                        "--bcrypt-cost=4",
                        "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key="
                                + directory.resolve("jwt.key"),
                        fill("--discovery-user=name:<discovery-user>")));
        flags.addAll(List.of(extra));
        List<String> jvm = List.of(fill("-Djavax.net.ssl.keyStorePassword=<system-property>"));
        Map<String, String> environment =
                Map.of(
                        "PD_NODE_INITIAL_CLUSTER_TOKEN", fill("<cluster-token>"),
                        "PD_NODE_DISCOVERY_PASSWORD", fill("<discovery-password>"),
                        "AWS_SECRET_ACCESS_KEY", fill("<environment>"));
        return start(
                new NodeProcess(name, flags, directory.resolve(name + ".out"), jvm)
                        .with(environment));
    }

    private List<String> tlsFlags(String name) {
        return List.of(
                "--cert=" + directory.resolve(name + ".pem"),
                "--key=" + directory.resolve(name + ".key"),
                "--cacert=" + tls.authority().orElseThrow());
    }

    private NodeProcess start(NodeProcess process) {
        processes.add(process);
        process.start();
        return process;
    }

    /** Makes pd2 log a failure to use a token URL. Nothing listens on that port of this test. */
    private void failDiscovery() {
        NodeProcess pd2 = member(2, fill("--discovery=" + url(4) + "/<discovery-url>"));
        Await.value(
                "a failed discovery",
                () -> log("pd2"),
                log -> log.contains("service is unavailable"));
        pd2.kill();
    }

    private NodeProcess stores() {
        List<String> flags = new ArrayList<>(List.of("stores", "--pd=" + url, "--workload=tidb"));
        flags.addAll(List.of("--heartbeat=1", "--region-heartbeat=2"));
        flags.addAll(tlsFlags("tikv"));
        NodeProcess stores = start(new NodeProcess("stores", flags, directory.resolve("stores")));
        Await.value("the last region", () -> get("v1/region/key/z"), s -> s.contains("\"leader\""));
        Await.value(
                "the schedulers", () -> get("v1/schedulers"), s -> s.contains("balance-leader"));
        return stores;
    }

    private void plantInRequests() {
        List<String> before = List.copyOf(secrets.keySet());
        sendAll(SECRET_REQUESTS);
        secrets.forEach((name, secret) -> {
            if (!before.contains(name) && !MASKED.contains(name)) {
                Await.value(name, () -> get("v1/audit"), audit -> audit.contains(secret));
                Await.value(name, () -> log("pd1"), log -> log.contains(secret));
            }
        });
        for (String name : MASKED) {
            assertFalse((get("v1/audit") + log("pd1")).contains(secrets.get(name)), name);
        }
        String config = get("v1/config");
        for (String name : List.of("url-password", "url-query", "push-password")) {
            assertTrue(config.contains(secrets.get(name)), name);
        }
        assertTrue(get("v1/stores").contains(secrets.get("store-label")));
        assertTrue(get("v2/keyspaces").contains(secrets.get("keyspace-config")));
    }

    private void plantKeys() {
        sendAll(KEY_REQUESTS);
        for (String name : List.of("split", "rule1", "label1")) {
            Await.value(
                    "a split at " + name,
                    () -> new UnpackedBundle(Map.of("", get("v1/history/events?kind=split"))),
                    events -> !events.find(keys.get(name)).isEmpty());
        }
        Await.value("a heat sample", () -> get("v1/history/heat"), s -> s.contains("\"74800000"));
        keys.put("tables", TABLE_PREFIX);
    }

    private void plantEtcdValues() {
        List<String> before = List.copyOf(secrets.keySet());
        put("/tidb/cdc/default/changefeed/info", fill("mysql://cdc:<etcd-value>@db/"));
        // Doctor reads these keys, and a write under /pd/ is audited.
        put("/tidb/server/minstartts/a", fill("<min-start-ts>"));
        put("/pd/mine", fill("<audited-value>"));
        try (PdEndpoints endpoints = new PdEndpoints(List.of(url), Optional.of(tls))) {
            Channel channel = endpoints.channel(url);
            GlobalConfigItem.Builder item =
                    GlobalConfigItem.newBuilder()
                            .setName("a")
                            .setPayload(ByteString.copyFromUtf8(fill("<global-config>")));
            bounded(PDGrpc.newBlockingStub(channel))
                    .storeGlobalConfig(
                            StoreGlobalConfigRequest.newBuilder().addChanges(item).build());
            bounded(MetaStorageGrpc.newBlockingStub(channel))
                    .put(
                            PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("/pd/meta"))
                                    .setValue(ByteString.copyFromUtf8(fill("<meta-storage>")))
                                    .build());
        }
        UnpackedBundle stored =
                new UnpackedBundle(Map.of("", etcd("kv/range", "'key':'AA==','range_end':'AA=='")));
        secrets.forEach((name, secret) ->
                assertTrue(before.contains(name) || !stored.find(secret).isEmpty(), name));
    }

    private static <S extends AbstractStub<S>> S bounded(S stub) {
        return stub.withWaitForReady().withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS);
    }

    private void put(String key, String value) {
        etcd("kv/put", "'key':'" + base64(key) + "','value':'" + base64(value) + "'");
    }

    private void addUsers() {
        for (String user : USERS) {
            etcd("auth/user/add", fill("'name':'" + user + "','password':'<first-password>'"));
            etcd("auth/user/changepw", fill("'name':'" + user + "','password':'<" + user + ">'"));
            etcd("auth/user/grant", "'user':'" + user + "','role':'root'");
        }
        secrets.put("password hashes", "$2a$04$");
    }

    /** Sends a token and a wrong password, and saves a password in pdctl's context. */
    private void logIn() {
        etcd("auth/enable", "");
        String login = etcd("auth/authenticate", fill("'name':'root','password':'<root>'"));
        String token = (String) ((Map<?, ?>) JsonTree.parse(Bytes.utf8(login))).get("token");
        secrets.put("JWT signature", token.substring(token.lastIndexOf('.') + 1));
        authorization = "Basic " + base64(fill("bob:<wrong-password>"));
        sendAll("401 POST v1/config {}");
        authorization = token;
        sendAll("200 POST v1/config {\"region-schedule-limit\":99}");
        etcd("auth/user/list", "");
        List<String> words = new ArrayList<>(List.of("context", "add", "test", "--pd=" + url));
        words.addAll(tlsFlags("staff"));
        words.addAll(List.of("--user=bob", "--password-file=" + directory.resolve("bob.password")));
        String added = Pdctl.run(environment(), words);
        assertTrue(added.startsWith("0 "), added);
    }

    /**
     * Collects a bundle, again if an overloaded member has missed a timeout.
     *
     * @param expected accepts the lines that list the missing parts
     */
    private UnpackedBundle collect(String name, Predicate<String> expected, String... flags) {
        Path file = directory.resolve(name);
        List<String> words =
                new ArrayList<>(List.of("debug", "bundle", file.toString(), "--force"));
        words.addAll(List.of(flags));
        Predicate<String> done =
                text ->
                        text.startsWith("0 ")
                                && expected.test(text.replaceFirst("(?s).*?Saved [^\n]*", ""));
        String output =
                Await.value(
                        name,
                        () -> pdctl(words.toArray(String[]::new)),
                        done.or(text -> !TransientErrors.matches(text)));
        assertTrue(done.test(output), output);
        assertTrue(output.contains("Writing the archive"), output);
        assertAbsent(secrets, new UnpackedBundle(Map.of("pdctl's output", output)));
        return UnpackedBundle.of(file);
    }

    private static void assertAbsent(Map<String, String> values, UnpackedBundle bundle) {
        List<String> found = new ArrayList<>();
        values.forEach((name, v) -> bundle.find(v).forEach(at -> found.add(name + " in " + at)));
        assertEquals("", String.join("\n", found));
    }

    /** Checks that the bundle has the parts that held the secrets, with their harmless content. */
    private static void assertHasAllParts(UnpackedBundle bundle) {
        String expected =
                """
                doctor.json quorum
                cluster/config.json "metric-storage": "https://***@
                cluster/config.json "push-metrics-address": "https://***@
                cluster/stores.json "password"
                cluster/keyspaces.json "s3": "***"
                cluster/config-rules.json "override": true
                cluster/config-region-label-rules.json "id": "l"
                cluster/scheduler-config-scatter-range "range-name": "s"
                cluster/scheduler-config-balance-range "alias": "a"
                cluster/regions/ "start_key"
                members/pd1/audit no-such-setting
                members/pd1/audit UserChangePassword
                members/pd1/audit "status": 401
                members/pd1/history-events "kind": "split"
                members/pd1/history-heat "ranges"
                members/pd1/log.txt no-such-setting
                members/pd1/log.txt region split:
                members/pd1/log.txt PD_NODE_INITIAL_CLUSTER_TOKEN overrides
                members/pd1/log.txt metering
                members/pd1/log.txt master-key
                members/pd2/log.txt service is unavailable
                members/*/options.json "discovery-user": "***"
                members/*/options.json "discovery-password": "***"
                members/*/options.json "initial-cluster-token": "***"
                members/*/threads.txt java.lang.Thread.State
                members/*/metrics.txt etcd_server_has_leader
                """;
        for (String member : List.of("pd1", "pd2")) {
            for (String line : expected.replace("/*/", "/" + member + "/").lines().toList()) {
                String[] parts = line.split(" ", 2);
                assertTrue(bundle.text(parts[0]).contains(parts[1]), line);
            }
        }
    }

    /** Checks that there are keys for the redaction to hide. */
    private void assertHasKeys(UnpackedBundle plain) {
        keys.forEach((name, key) -> assertFalse(plain.find(key).isEmpty(), name));
        String splits = plain.find(keys.get("split")).toString();
        for (String file : List.of("regions/0", "pd1/log.txt", "pd1/audit", "pd1/history-events")) {
            assertTrue(splits.contains(file), file + " in " + splits);
        }
        assertTrue(plain.find(TABLE_PREFIX).toString().contains("pd1/history-heat"));
    }

    private void assertReadable(String name) throws IOException {
        String output =
                offline(
                        name,
                        """
                        member
                        store
                        region
                        config show --jq '"limit \\(.schedule["leader-schedule-limit"])"'
                        events --since 1h
                        hot map --since 1h
                        doctor
                        store ok-to-stop 1 --jq '"verdict"'
                        scheduler describe balance-leader-scheduler
                        explain store 1
                        """);
        for (String text :
                List.of(url(2), "simulated-store-1", "limit 7", "was split", "Writes,", "quorum")) {
            assertTrue(output.contains(text), text + " in " + output);
        }
        assertFalse(output.contains("not in the bundle"), output);
    }

    private String offline(String name, String commands) throws IOException {
        write("script", commands);
        return Pdctl.run(
                environment(),
                List.of(
                        "--bundle=" + directory.resolve(name),
                        "--continue-on-error",
                        "--file=" + directory.resolve("script")));
    }

    private void assertAReaderGetsNoLogs() {
        UnpackedBundle bundle =
                collect(
                        "reader.zip",
                        missing ->
                                List.of("log", "thread dump", "options", "audit log").stream()
                                                .allMatch(part -> missing.contains("pd1: " + part))
                                        && !missing.contains("regions"),
                        "--user=viewer",
                        "--password-file=" + directory.resolve("viewer.password"));
        assertTrue(bundle.text("manifest.json").contains("user:viewer"));
        assertTrue(bundle.text("cluster/regions/").contains("start_key"));
        assertFalse(bundle.files().containsKey("members/pd1/log.txt"));
        assertAbsent(secrets, bundle);
    }

    /** Restarts pd1 alone. With its data, it ignores the discovery flags. */
    private void assertCollectsWithoutAQuorum() throws IOException {
        member(1, "--discovery-endpoints=" + url(4), fill("--discovery-token=<discovery-token>"));
        Await.value("pd1", () -> get("v1/debug/options"), s -> s.contains("\"discovery-token\""));
        UnpackedBundle bundle =
                collect(
                        "alone.zip",
                        missing ->
                                missing.contains("pd2: everything")
                                        && missing.contains("stores, regions, scheduling")
                                        && !missing.matches(
                                                "(?s).*pd1: (log|thread|options|events).*"),
                        "--redact");
        assertTrue(bundle.text("manifest.json").contains("pd2: everything"));
        assertTrue(bundle.text("members/pd1/options.json").contains("\"discovery-token\""));
        assertTrue(bundle.text("members/pd1/log.txt").contains("no-such-setting"));

        assertTrue(bundle.text("members/pd1/threads.txt").contains("Thread.State"));
        assertAbsent(secrets, bundle);
        assertAbsent(keys, bundle);
        String output = offline("alone.zip", "doctor\nevents --since 1h\nstore\n");
        for (String text :
                List.of("not a majority", "was split", "(the cluster has no PD leader)")) {
            assertTrue(output.contains(text), text + " in " + output);
        }
    }

    private String pdctl(String... words) {
        List<String> all = new ArrayList<>(List.of("--context=test"));
        all.addAll(List.of(words));
        return Pdctl.run(environment(), all);
    }

    private Map<String, String> environment() {
        return Map.of("XDG_CONFIG_HOME", directory.toString(), "PDCTL_OUTPUT", "table");
    }

    /**
     * Replaces each {@code <name>} by a random secret, and each {@code <FORM:name>} by a region key
     * in that form. Keys are in the order of their names.
     */
    private String fill(String template) {
        return PLACEHOLDER
                .matcher(template.replace("@PD", "@127.0.0.1:" + port))
                .replaceAll(
                        found -> Matcher.quoteReplacement(value(found.group(1), found.group(2))));
    }

    private String value(String form, String name) {
        if (form == null) {
            // A word that is not hex, so that the redaction does not hide it as a key.
            return secrets.computeIfAbsent(
                    name,
                    any -> "s" + UUID.randomUUID().toString().replace('-', 'x').substring(17));
        }
        String key = keys.computeIfAbsent(name, any -> ("z" + name + "ZQJX").substring(0, 8));
        return switch (form) {
            case "raw" -> key;
            case "hex" -> hex(key);
            case "base64" -> base64(key);
            case "encoded" -> hex(key) + "ff0000000000000000f7";
            default -> throw new IllegalArgumentException(form);
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(bytes(text));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(bytes(text));
    }

    private String url(int offset) {
        return "https://127.0.0.1:" + (port + offset);
    }

    private String log(String member) {
        try {
            return Files.readString(
                    directory.resolve(member + ".log"), StandardCharsets.ISO_8859_1);
        } catch (IOException notYetWritten) {
            return "";
        }
    }

    private void sendAll(String requests) {
        for (String line : fill(requests).lines().toList()) {
            String[] words = line.split(" ", 4);
            String response = send(words[1], "/pd/api/" + words[2], words[3]);
            assertTrue(response.startsWith(words[0]), line + ": " + response);
        }
    }

    /** Calls etcd's JSON gateway. The fields are written with single quotes. */
    private String etcd(String method, String fields) {
        String response = send("POST", "/v3/" + method, "{" + fields.replace('\'', '"') + "}");
        assertTrue(response.startsWith("200 "), method + ": " + response);
        return response.substring("200 ".length());
    }

    private String get(String path) {
        try {
            return send("GET", "/pd/api/" + path, "");
        } catch (UncheckedIOException notUp) {
            return notUp.toString();
        }
    }

    /** Returns the status and the body. */
    private String send(String method, String path, String body) {
        HttpRequest.Builder request = TestHttp.request(method, url + path, body);
        if (authorization != null) {
            request.header("Authorization", authorization);
        }
        HttpResponse<String> response = http.send(request);
        return response.statusCode() + " " + response.body();
    }
}
