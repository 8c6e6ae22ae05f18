package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.server.TestRoles.PASSWORD;
import static org.pdtoolkit.server.TestRoles.basic;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.net.tls.CommonName;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.GuardRows.Row;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.wire.JsonTree;

/** Tests how real members with mutual TLS identify callers, and what they audit. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RolesTest {
    private static final String STORES = "GET /pd/api/v1/stores";
    private static final String DELETE_STORE = "DELETE /pd/api/v1/store/99";
    private static final String ALLOC_ID = "pdpb.PD/AllocID";
    private static final String RELOAD = "POST /pd/api/v1/admin/reload";
    private static final String AUTH = "etcdserverpb.Auth/";
    private static final String KV = "etcdserverpb.KV/";
    private static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";

    private static TestRoles roles;
    @AutoClose private static EmbeddedCluster cluster;

    private String leader;
    private String follower;

    @BeforeAll
    static void start(@TempDir Path directory) {
        roles = new TestRoles(directory, true);
        cluster = roles.cluster();
        roles.start();
    }

    @BeforeEach
    void findLeader() {
        leader = cluster.awaitLeader();
        follower = TestRoles.other(leader);
    }

    @AfterEach
    void restoreRoles() {
        cluster.running().forEach(member -> roles.reload(member, roles.grants()));
    }

    private static void assertDenied(String expected, Response response) {
        assertFalse(response.ok(), response.text());
        assertTrue(response.text().contains(expected), response.text());
    }

    private Map<String, String> viaLeader(String header, String value) {
        return Map.of("pd-forwarded-host", cluster.clientUrl(leader), header, value);
    }

    /** Waits for an audit record that has all these fields, and returns the whole log. */
    private static String awaitRecord(Map<String, ?> fields) {
        return Await.value(
                "an audit record with " + fields,
                () -> cluster.eventually("GET /pd/api/v1/audit?limit=2000", "").text(),
                log ->
                        ((List<?>) JsonTree.parse(Bytes.utf8(log.substring(4))))
                                .stream()
                                        .anyMatch(record ->
                                                ((Map<?, ?>) record)
                                                        .entrySet()
                                                        .containsAll(fields.entrySet())));
    }

    @Test
    @Order(1)
    void theAuditLogNamesTheOriginalCallerAndHoldsNoSecrets() {
        roles.withPassword("proxy", "admin")
                .require(AUTH + "UserAdd", "name: 'dave' password: 'TOPSECRET'");
        awaitRecord(
                Map.of(
                        "method", "gRPC",
                        "target", "/etcdserverpb.Auth/UserAdd",
                        "etcd_user", "admin",
                        "certificate", "stranger",
                        "roles", "admin",
                        "via", "127.0.0.1 proxy",
                        "body", "name: \"dave\"",
                        "status", 200L));
        ApiClient admin = roles.withCertificate(follower, "admin");
        admin.require(
                "POST /v3/auth/user/changepw", "{\"name\":\"dave\",\"password\":\"TOPSECRET\"}");
        awaitRecord(Map.of("target", "/" + AUTH + "UserChangePassword", "certificate", "admin"));
        admin.require(KV + "Txn", "success { request_put { key: '/pd/x' value: 'TOPSECRET' } }");
        awaitRecord(Map.of("body", "success { request_put { key: \"/pd/x\" } }"));
        assertFalse(admin.call("etcdserverpb.Cluster/MemberRemove", "ID: 5").ok());
        awaitRecord(Map.of("body", "ID: 5", "status", 0L));
        awaitRecord(Map.of("body", "ID: 5", "status", 404L));
        roles.withPassword(follower, "operator").require("DELETE /pd/api/v1/operators", "");
        awaitRecord(Map.of("etcd_user", "operator", "via", "127.0.0.1 " + follower));

        ApiClient reader = roles.withCertificate(leader, "reader");
        for (int i = 0; i < 5; i++) {
            assertFalse(reader.call(AUTH + "UserAdd", "name: 'x' password: 'TOPSECRET'").ok());
        }
        assertFalse(reader.call(STORES, "", basic("dave", "TOPSECRET!")).ok());
        awaitRecord(Map.of("certificate", "reader", "method", "gRPC", "status", 403L));
        String log =
                awaitRecord(
                        Map.of(
                                "status",
                                401L,
                                "note",
                                "earlier denials that were not recorded: 4"));
        assertFalse(log.matches("(?s).*(TOPSECRET|hunter2|Basic ).*"), log);
    }

    @Test
    void aReaderSeesTidbServersAndChangefeedsButNoCredentials() {
        String value =
                "{\"ip\":\"h\",\"sink-uri\":\"mysql://u:hunter2@h\""
                        + ",\"error\":{\"state\":\"hunter2\"},\"state\":\"stopped\"}";
        ApiClient reader = roles.withCertificate(follower, "reader");
        String list = "GET /pd/api/v1/component-records?prefix=";
        for (String prefix : List.of("/topology/tidb/", "/tidb/cdc/", "/tidb/br-stream/info/")) {
            roles.withCertificate(leader, "admin")
                    .require(
                            KV + "Put",
                            "key: '" + prefix + "a/b/changefeed/info/c' value: '" + value + "'");
            String shown =
                    Await.value(
                            "the record",
                            () -> reader.call(list + prefix, "").text(),
                            text -> text.contains("stopped"));
            assertFalse(shown.contains("hunter2"), shown);
        }
        assertDenied("invalid prefix", reader.call(list + "/", ""));
    }

    @Test
    void thePeerPortFollowsTheRolesWithoutARestart() {
        assertEquals(List.of("pd3", "proxy"), acceptedByPeerPort());
        roles.reload(
                "pd1", roles.grants().stream().map(flag -> flag.replace(",cert:pd3", "")).toList());
        assertEquals(List.of("proxy"), acceptedByPeerPort());
        roles.reload("pd1", List.of());
        assertEquals(List.of("pd3", "proxy", "reader", "store", "stranger"), acceptedByPeerPort());
    }

    @Test
    void theCertificateCheckKnowsTheLimitOfThePeerPort() throws Exception {
        assertTrue(checkCertificate("peer", "pd3").contains("\"\""));
        roles.reload(
                "pd1", roles.grants().stream().map(flag -> flag.replace(",cert:pd3", "")).toList());
        assertTrue(checkCertificate("peer", "pd3").contains("role-member"));
        assertTrue(checkCertificate("client", "pd3").contains("\"\""));
    }

    @Test
    void theCertificateCheckRefusesDeeplyNestedValues() throws Exception {
        // Each pair of bytes opens a sequence of indefinite length.
        byte[] nested = HexFormat.of().parseHex("3080".repeat(20_000));
        String chain = Base64.getUrlEncoder().withoutPadding().encodeToString(nested);
        assertEquals(
                "400",
                roles.withCertificate("pd1", "admin")
                        .call("GET /pd/api/v1/admin/certificates/check?chain=peer." + chain, "")
                        .text()
                        .substring(0, 3));
    }

    private static String checkCertificate(String use, String name) throws Exception {
        byte[] der =
                PemFile.read(roles.files(name).certificate()).certificates().get(0).getEncoded();
        String chain = Base64.getUrlEncoder().withoutPadding().encodeToString(der);
        return roles.withCertificate("pd1", "admin")
                .call("GET /pd/api/v1/admin/certificates/check?chain=" + use + "." + chain, "")
                .text();
    }

    private static List<String> acceptedByPeerPort() {
        List<String> accepted = new ArrayList<>();
        for (String name : List.of("pd3", "proxy", "reader", "store", "stranger")) {
            try {
                PeerHttpClient.members(
                        URI.create(cluster.peerUrl("pd1")),
                        TlsContexts.jdkClient(roles.files(name)).getSocketFactory(),
                        Await.MILLIS);
                accepted.add(name);
            } catch (IOException refused) {
                continue;
            }
        }
        return accepted;
    }

    @Test
    void administrativeCallsAreAuditedWhileRolesAreOff() {
        roles.reload(leader, List.of());
        roles.withCertificate(leader, "stranger").require(AUTH + "RoleAdd", "name: 'off'");
        awaitRecord(Map.of("certificate", "stranger", "body", "name: \"off\"", "status", 200L));
    }

    @Test
    void aClientCannotClaimAnIdentityWithAHeader() {
        for (String node : List.of(leader, follower, "proxy")) {
            ApiClient reader = roles.withCertificate(node, "reader");
            for (String header :
                    List.of(
                            "pd-forwarded-chain",
                            "grpc-metadata-pd-forwarded-chain",
                            "x-forwarded-certificate-name",
                            "x-caller-user",
                            "pd-redirector",
                            "grpcgateway-accept")) {
                for (String value : List.of("admin", "admin@10.0.0.1,pd1@10.0.0.2", "%zz,,@")) {
                    Map<String, String> headers = viaLeader(header, value);
                    for (String endpoint :
                            List.of(DELETE_STORE, ALLOC_ID, "POST /v3/auth/user/list")) {
                        assertDenied("denied: cert:reader ", reader.call(endpoint, "", headers));
                    }
                }
            }
            Map<String, String> hopByHop = Map.of("Connection", "pd-forwarded-chain");
            assertDenied(
                    "cert:stranger has no role",
                    roles.withCertificate(node, "stranger").call(STORES, "", hopByHop));
        }
    }

    @Test
    void everySpellingOfAPathNeedsTheSameRole() {
        ApiClient reader = roles.withCertificate(leader, "reader");
        for (String endpoint :
                List.of(
                        "DELETE /pd/api/v1/%73tore/99",
                        "DELETE /pd/api%2Fv1/store/99",
                        "DELETE /%70d/api/v1/store/99?/health",
                        "POST /v3beta/auth/user/list")) {
            assertDenied("has role reader", reader.call(endpoint, ""));
        }
        assertDenied("404", reader.call("GET /pd/api/v1/none", ""));
        assertDenied(
                "403", roles.withCertificate(leader, "stranger").call("GET /pd/api/v1/none", ""));
    }

    @Test
    void theLeaderJudgesTheOriginalCallerEvenIfTheFollowerHasNoRoles() {
        cluster.eventually("etcdserverpb.Lease/LeaseGrant", "ID: 9 TTL: 600");
        roles.reload(follower, List.of());
        Map<String, String> headers = Map.of("pd-forwarded-host", cluster.clientUrl(leader));
        for (Map.Entry<String, String> call :
                Map.of(
                                STORES,
                                "",
                                "pdpb.PD/GetAllStores",
                                "",
                                "pdpb.PD/Tso",
                                "count: 1",
                                KEEP_ALIVE,
                                "ID: 9",
                                "etcdserverpb.Lease/LeaseTimeToLive",
                                "ID: 9",
                                "POST /v3/lease/timetolive",
                                "{\"ID\":9}")
                        .entrySet()) {
            String endpoint = call.getKey();
            assertDenied(
                    "cert:stranger has no role",
                    roles.withCertificate(follower, "stranger")
                            .call(endpoint, call.getValue(), headers));
            for (ApiClient store :
                    List.of(
                            roles.withCertificate(follower, "store"),
                            roles.withPassword(follower, "store"))) {
                Await.until(endpoint, () -> store.call(endpoint, call.getValue(), headers).ok());
            }
        }
    }

    @Test
    void aRouteThatTakesAnyMethodHasItsRoleForEachOfThem() {
        roles.withCertificate(leader, "reader").require("POST /metrics", "");
        assertDenied("403", roles.withCertificate(leader, "stranger").call("POST /metrics", ""));
        assertDenied("405", roles.withCertificate(leader, "stranger").call("POST /livez", ""));
    }

    /** etcd's services are left out, because they do not know the PD leader. */
    @Test
    void aFollowerServesExactlyTheLocalCallsAndForwardsTheOthersForAProxy() throws IOException {
        ApiClient client = roles.withCertificate(follower, "admin");
        // The certificate of the proxy, and the headers that it sends.
        ApiClient proxy = roles.withCertificate(follower, "proxy");
        Map<String, String> proxied = viaLeader("pd-forwarded-chain", "admin@127.0.0.1");
        Pattern refusal = Pattern.compile("not leader|NOT_BOOTSTRAPPED");
        // The example of MetaStorage/Watch waits for this key.
        cluster.eventually(KV + "Put", "key: '/app/secret'");
        List<String> wrong = new ArrayList<>();
        for (Row row : new GuardRows().rows) {
            // The client closes its side of SyncRegions before any member would respond.
            if (!row.endpoint().matches("(pdpb|keyspacepb|resource_manager|meta_storagepb).*")
                    || row.endpoint().endsWith("/SyncRegions")) {
                continue;
            }
            EndpointTable.Rule rule = EndpointTable.ofRpc(row.endpoint());
            String direct = client.call(row.target(), row.request()).text();
            if (refusal.matcher(direct).find() == rule.local()) {
                wrong.add(row.endpoint() + " on the follower: " + direct);
            }
            if (rule.effect() == EndpointTable.Effect.READ) {
                String forwarded = proxy.call(row.target(), row.request(), proxied).text();
                if (refusal.matcher(forwarded).find() || forwarded.startsWith("DEADLINE")) {
                    wrong.add(row.endpoint() + " for a proxy: " + forwarded);
                }
            }
        }
        assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }

    @Test
    void aProxyWithoutItsRoleLendsNoOtherRoleToItsClients() {
        List<String> grants =
                List.of("--role-admin=cert:admin,cert:proxy", "--role-member=cert:pd1,cert:pd2");
        cluster.running().forEach(member -> roles.reload(member, grants));
        for (String endpoint : List.of(STORES, ALLOC_ID)) {
            assertDenied(
                    "cert:proxy forwarded this request, which needs role member or proxy",
                    roles.withCertificate("proxy", "stranger").call(endpoint, ""));
        }
    }

    @Test
    void onlyAdminWritesPdKeys() throws IOException {
        ApiClient store = roles.withCertificate(leader, "store");
        String put = "request_put { key: '/pd/x' }";
        String key = "leader { name: 'e' key: '/pd/x' rev: 1 lease: 7 }";
        for (List<String> call :
                List.of(
                        List.of(KV + "Put", "key: '/pd/x'"),
                        List.of(KV + "Put", "key: '/pd/x' value: '" + "v".repeat(200_000) + "'"),
                        List.of(KV + "DeleteRange", "key: '/pd/x'"),
                        List.of(KV + "DeleteRange", "key: '/' range_end: '0'"),
                        List.of(KV + "DeleteRange", "key: '\\0' range_end: '\\0'"),
                        List.of(KV + "DeleteRange", "key: '/pd/z' range_end: '/q'"),
                        List.of(KV + "Txn", "failure { request_txn { success { " + put + " } } }"),
                        List.of("meta_storagepb.MetaStorage/Put", "key: '/pd/x'"),
                        List.of("meta_storagepb.MetaStorage/Delete", "key: '/pd/x'"),
                        List.of("v3lockpb.Lock/Lock", "name: '/pd'"),
                        List.of("v3lockpb.Lock/Unlock", "key: '/pd/x'"),
                        List.of("v3electionpb.Election/Campaign", "name: '/pd/x'"),
                        List.of("v3electionpb.Election/Proclaim", key),
                        List.of("v3electionpb.Election/Resign", key))) {
            for (Row row :
                    GuardRows.withGateway(new Row("", "", call.get(0), call.get(1)), store)) {
                assertDenied(
                        "on PD's keys under /pd/ or resource_group/ needs role admin",
                        store.call(row.target(), row.request()));
            }
        }
        store.require(KV + "Put", "key: '/pd0' value: '" + "v".repeat(200_000) + "'");
        store.require(KV + "DeleteRange", "key: '/pa' range_end: '/pd/'");
        store.require(
                KV + "Txn", "compare { key: '/pd/x' } success { request_range { key: '/pd/x' } }");
        store.require(KV + "Range", "key: '/pd/cluster_id'").field("value");
    }

    @Test
    void aRoleGetsTheSameResultForOneActionOnEveryApi() throws IOException {
        assertEquals("", String.join("\n", new RoleTwins(roles).mismatches()));
    }

    /** Cancelling the forwarded call closes it on another thread, which races with the denial. */
    @Test
    void aRequestDeniedWhileItIsForwardedReturnsTheDenial() {
        Map<String, String> forwarded = Map.of("pd-forwarded-host", cluster.clientUrl(leader));
        for (String node : List.of(follower, "proxy")) {
            ApiClient store = roles.withCertificate(node, "store");
            for (int i = 0; i < 100; i++) {
                assertDenied(
                        "needs role admin",
                        store.call("meta_storagepb.MetaStorage/Delete", "key: '/pd/x'", forwarded));
            }
        }
    }

    @Test
    void aBodyOfTheWrongTypeIsABadRequestAlsoIfItIsAudited() {
        Response response =
                roles.withCertificate(follower, "admin")
                        .call("POST /pd/api/v1/admin/peers", "{\"1\":[]}");
        assertTrue(response.text().matches("(?s)400 .*cannot unmarshal array.*"), response.text());
    }

    @Test
    void onlyAnOperatorFindsAuditRecordsInTheLogFile() throws IOException {
        String start = "[2026/01/02 03:04:05.000 +00:00] [INFO] [Any.java:1] ";
        Files.write(
                roles.logFile(leader),
                List.of(start + "[\"audit: {SECRET}\"]", start + "[\"elected\"]"));
        for (String role : List.of("store", "operator")) {
            String found =
                    roles.withCertificate(leader, role)
                            .require("diagnosticspb.Diagnostics/search_log", "")
                            .text();
            assertTrue(found.contains("elected"), found);
            assertEquals(role.equals("operator"), found.contains("SECRET"), found);
        }
    }

    /** Source: {@code components/pd_client}, {@code resource_control} and {@code backup-stream}. */
    @Test
    void theStoreRoleCoversEveryCallOfTikv() {
        String calls =
                "AllocID AskBatchSplit AskSplit Bootstrap GetAllStores GetClusterConfig"
                        + " GetGCSafePoint GetMembers GetOperator GetRegion GetRegionByID GetStore"
                        + " IsBootstrapped IsSnapshotRecovering PutStore RegionHeartbeat"
                        + " ReportBatchSplit ReportBuckets ReportMinResolvedTS ScanRegions"
                        + " ScatterRegion StoreHeartbeat Tso UpdateServiceGCSafePoint";
        Stream.concat(
                        Stream.of(calls.split(" ")).map(call -> "pdpb.PD/" + call),
                        Stream.of("resource_manager.ResourceManager/AcquireTokenBuckets"))
                .forEach(rpc ->
                        assertTrue(Role.STORE.satisfies(EndpointTable.ofRpc(rpc).roles()), rpc));
        ApiClient store = roles.withCertificate(leader, "store");
        String meta = "meta_storagepb.MetaStorage/";
        store.require(meta + "Get", "key: 'resource_group/settings' range_end: 'resource_group/t'");
        store.require(meta + "Get", "key: 'resource_group/controller'");
        store.require(meta + "Put", "key: '/tidb/br-stream/x'");
        store.require(meta + "Watch", "key: '/tidb/' range_end: '/tidb0' start_revision: 1");
        store.require(meta + "Delete", "key: '/tidb/br-stream/x'");
    }

    @Test
    void aChangedPasswordOrDeletedUserTakesEffectAtOnce() {
        List<String> grants = new ArrayList<>(roles.grants());
        grants.replaceAll(flag -> flag.startsWith("--role-store") ? flag + ",user:eve" : flag);
        roles.reload(leader, grants);
        ApiClient admin = roles.withCertificate(leader, "admin");
        ApiClient eve = roles.withCertificate(leader, "stranger");
        admin.require(AUTH + "UserAdd", "name: 'eve' password: 'one'");
        // The first call waits for bcrypt, so its stream starts after its headers were read.
        assertTrue(eve.call("pdpb.PD/Tso", "count: 1", basic("eve", "one")).ok());
        assertDenied("401 ", eve.call(STORES, "", basic("eve", "two")));
        assertTrue(eve.call(STORES, "", basic("eve", "one")).ok());

        admin.require(AUTH + "UserChangePassword", "name: 'eve' password: 'two'");
        assertDenied(
                "authentication failed for user:eve", eve.call(STORES, "", basic("eve", "one")));
        assertTrue(eve.call(ALLOC_ID, "", basic("eve", "two")).ok());

        admin.require(AUTH + "UserDelete", "name: 'eve'");
        assertDenied("UNAUTHENTICATED", eve.call(ALLOC_ID, "", basic("eve", "two")));
        admin.require(AUTH + "UserAdd", "name: 'eve' options { no_password: true }");
        for (String header : List.of("Basic ZXZlOg==", "Basic ZXZl", "basic ???")) {
            assertDenied("401 ", eve.call(STORES, "", Map.of("Authorization", header)));
        }
    }

    @Test
    void etcdPermissionsApplyInAdditionToRoles() {
        ApiClient admin = roles.withCertificate(leader, "admin");
        admin.require(AUTH + "UserAdd", "name: 'root' password: 'pw'");
        admin.require(AUTH + "RoleAdd", "name: 'app'");
        admin.require(
                AUTH + "RoleGrantPermission", "name: 'app' perm { permType: READWRITE key: 'a' }");
        admin.require(AUTH + "UserGrantRole", "user: 'store' role: 'app'");
        for (String user : List.of("root", "admin", "operator")) {
            admin.require(AUTH + "UserGrantRole", "user: '" + user + "' role: 'root'");
        }
        admin.require(AUTH + "AuthEnable", "");
        try {
            roles.withCertificate(follower, "admin").require(AUTH + "UserList", "");
            for (String node : List.of(leader, "proxy")) {
                for (ApiClient store :
                        List.of(
                                roles.withCertificate(node, "store"),
                                roles.withPassword(node, "store"))) {
                    store.require(KV + "Put", "key: 'a'");
                    assertDenied(
                            "etcdserver: permission denied", store.call(KV + "Put", "key: 'b'"));
                }
                assertDenied(
                        "needs role admin",
                        roles.withPassword(node, "operator").call(AUTH + "UserList", ""));
                roles.withPassword(node, "admin").require("etcdserverpb.Maintenance/Snapshot", "");
            }
            ApiClient client = roles.withCertificate(follower, "stranger");
            String login = "name: 'reader' password: '" + PASSWORD + "'";
            String token = client.require(AUTH + "Authenticate", login).field("token");
            Await.until(
                    "acceptance of the token",
                    () -> client.call(STORES, "", Map.of("Authorization", "Bearer " + token)).ok());
            assertDenied(
                    "user:reader with cert:stranger has role reader",
                    client.call(ALLOC_ID, "", Map.of("token", token)));
            assertEquals(
                    "UNAUTHENTICATED etcdserver: invalid auth token",
                    client.call(ALLOC_ID, "", Map.of("token", "x" + token)).text());
        } finally {
            admin.require(AUTH + "AuthDisable", "");
        }
    }

    @Test
    void aReloadThatLeavesNoAdminIsIgnored() {
        roles.reload(leader, List.of("--role-admin=user:typo", "--role-member=cert:pd1,cert:pd2"));
        roles.withCertificate(leader, "admin").require(AUTH + "UserList", "");
    }

    /** Returns a configuration file in which the stranger is a reader. */
    private static String strangerReads() {
        List<String> grants = new ArrayList<>(roles.grants());
        grants.replaceAll(flag -> flag.contains("-reader") ? flag + ",cert:stranger" : flag);
        return TestRoles.toml(grants);
    }

    private static List<?> list(Response response, String field) {
        Bytes json = Bytes.utf8(response.text().substring("200 ".length()));
        List<?> items = (List<?>) ((Map<?, ?>) JsonTree.parse(json)).get(field);
        // The log level belongs to the test's JVM, which has its own logging configuration.
        return items.stream().filter(item -> !item.equals("log-level")).toList();
    }

    @Test
    void anAdminReloadsOneMemberAndLearnsWhatChanged() {
        ApiClient admin = roles.withCertificate(follower, "admin");
        ApiClient stranger = roles.withCertificate(follower, "stranger");
        String status = "GET /pd/api/v1/status";
        String preview = RELOAD.replace("POST", "GET");
        cluster.write(follower, "snapshot-count = 12345\n" + strangerReads());
        cluster.write(leader, strangerReads());
        for (String request : List.of(RELOAD, preview)) {
            assertDenied(
                    "needs role admin",
                    roles.withCertificate(follower, "operator").call(request, ""));
        }

        assertEquals(List.of("role-reader"), list(admin.require(preview, ""), "applied"));
        assertDenied("has no role", stranger.call(status, ""));

        Response reloaded = admin.require(RELOAD, "");
        assertEquals(List.of("role-reader"), list(reloaded, "applied"));
        assertEquals(List.of("snapshot-count"), list(reloaded, "needs_restart"));
        stranger.require(status, "");
        assertDenied("has no role", roles.withCertificate(leader, "stranger").call(status, ""));
        assertEquals(List.of(), list(admin.require(RELOAD, ""), "applied"));
        awaitRecord(
                Map.of("target", "/pd/api/v1/admin/reload", "member", follower, "status", 200L));

        cluster.write(follower, "");
        assertTrue(admin.require(RELOAD, "").text().contains("no role is granted any more"));
    }

    @Test
    void aRejectedReloadAppliesNothing() {
        String level = Logging.level();
        String log = "[log]\nlevel = \"fatal\"\n";
        ApiClient admin = roles.withCertificate(leader, "admin");
        Map.of(
                        "snapshot-count = \"many\"\n" + log + strangerReads(),
                        "snapshot-count",
                        log + "[replication]\nmax-replicas = -1\n" + strangerReads(),
                        "max-replicas",
                        log + strangerReads().replace("user:admin\", \"cert:admin", "user:typo"),
                        "no etcd user in role-admin exists",
                        "[security.roles",
                        leader + ".toml")
                .forEach((file, reason) -> {
                    cluster.write(leader, file);
                    Response response = admin.call(RELOAD, "");
                    assertDenied("409 \"configuration rejected: ", response);
                    assertDenied(reason, response);
                    assertEquals(level, Logging.level());
                    assertDenied(
                            "has no role",
                            roles.withCertificate(leader, "stranger").call(STORES, ""));
                });
    }

    @Test
    void aReloadedCertificateIsPresentedAtOnce() throws IOException {
        ApiClient admin = roles.withCertificate(follower, "admin");
        TlsFiles own = roles.files(follower);
        TlsFiles other = roles.files("pd3");
        byte[] certificate = Files.readAllBytes(own.certificate());
        byte[] key = Files.readAllBytes(own.key());
        try {
            Files.write(own.certificate(), Files.readAllBytes(other.certificate()));
            assertDenied("409 ", admin.call(RELOAD, ""));
            assertEquals(follower, presentedName(follower));

            Files.write(own.key(), Files.readAllBytes(other.key()));
            assertEquals(List.of("certificates"), list(admin.require(RELOAD, ""), "applied"));
            assertEquals("pd3", presentedName(follower));
        } finally {
            Files.write(own.certificate(), certificate);
            Files.write(own.key(), key);
        }
    }

    private static String presentedName(String member) throws IOException {
        SSLSocketFactory sockets = TlsContexts.jdkClient(roles.files("admin")).getSocketFactory();
        URI url = URI.create(cluster.clientUrl(member));
        try (SSLSocket socket = (SSLSocket) sockets.createSocket(url.getHost(), url.getPort())) {
            socket.startHandshake();
            return CommonName.ofPeer(socket.getSession());
        }
    }

    @Test
    void aProxyFindsTheMemberThatAReloadNames() {
        ApiClient proxy = roles.withCertificate("proxy", "admin");
        for (String member : List.of(leader, follower)) {
            String id =
                    roles.withCertificate(member, "admin")
                            .require("etcdserverpb.Maintenance/Status", "")
                            .field("member_id");
            cluster.write(member, strangerReads());
            Response response = proxy.call(RELOAD, "", Map.of("PD-Member-ID", id));
            assertEquals(List.of("role-reader"), list(response, "applied"));
            roles.withCertificate(member, "stranger").require("GET /pd/api/v1/status", "");
        }
        assertDenied("421 ", proxy.call(RELOAD, "", Map.of("PD-Member-ID", "1")));
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aMemberJoinsAndSyncsRegions() {
        cluster.write("pd3", TestRoles.toml(roles.grants()));
        cluster.start("pd3", "--join=" + cluster.clientUrl(leader));
        ApiClient reader = roles.withCertificate("pd3", "reader");
        Map<String, String> local = Map.of("pd-allow-follower-handle", "true");
        Await.until(
                "the region at the new member",
                () ->
                        reader.call("pdpb.PD/GetRegionByID", "region_id: 100", local)
                                .text()
                                .contains("id: 101"));
        Await.until(
                "three healthy members",
                () -> reader.call("GET /pd/api/v1/health", "").text().split("true").length == 4);
        awaitRecord(Map.of("target", "/etcdserverpb.Cluster/MemberAdd", "certificate", "pd3"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void callersAreIdentifiedWithoutAQuorum() {
        cluster.running().stream().filter(name -> !name.equals("pd1")).forEach(cluster::stop);
        ApiClient stranger = roles.withCertificate("pd1", "stranger");
        stranger.require("GET /livez", "");
        stranger.require("GET /pd/api/v1/health", "");
        assertDenied("403", stranger.call("GET /metrics", ""));
        for (ApiClient reader :
                List.of(
                        roles.withCertificate("pd1", "reader"),
                        roles.withPassword("pd1", "reader"))) {
            reader.require("GET /metrics", "");
            reader.require("GET /pd/api/v1/status", "");
            reader.require("etcdserverpb.Maintenance/Status", "");
            reader.require("POST /v3/cluster/member/list", "{}");
        }
        cluster.write("pd1", strangerReads());
        roles.withPassword("pd1", "admin").require(RELOAD, "");
        stranger.require("GET /metrics", "");
    }
}
