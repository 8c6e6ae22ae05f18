package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.pdapi.access.EndpointTable.Rule;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.GuardRows.Row;

/**
 * Sends the request of every row of {@code api-guards.txt}, and of its paths in the JSON gateway,
 * as every role: to the leader, through a follower and through a proxy. {@link ApiGuardsTest}
 * checks that every endpoint has a row there.
 */
class RoleMatrixTest {
    private static final String NO_CREDENTIALS = "";

    /** Matches a denial. PD also responds with 403 to some requests that it finds invalid. */
    private static final Pattern DENIAL =
            Pattern.compile("401 |403 .*permission denied|UNAUTHENTICATED|PERMISSION_DENIED");

    private static final Pattern READS =
            Pattern.compile(
                    "(GET|\\*) .*|.*/(Get|Is|Load|Watch|Query|Scan|BatchScan|List)\\w*"
                            + "|.*/(Tso|SyncRegions|MemberList|Status|AuthStatus|Alarm)");

    @TempDir private Path directory;
    private TestRoles roles;
    @AutoClose private EmbeddedCluster cluster;

    private final GuardRows table = new GuardRows();
    private final List<String> wrong = new ArrayList<>();

    RoleMatrixTest() throws IOException {}

    /** Checks the table against rules that must hold whatever endpoints are added. */
    @Test
    void noRowLetsACallerRaiseItsOwnRole() {
        for (String endpoint : EndpointTable.endpoints()) {
            Rule rule = rule(endpoint);
            boolean probe = endpoint.matches("(GET|\\*) (.*(health|ping|ready|livez).*|/version)");
            assertEquals(
                    probe || endpoint.matches("grpc.health.*|.*/Authenticate"),
                    rule.isPublic(),
                    endpoint);
            if (rule.roles().contains(Role.READER)) {
                assertTrue(READS.matcher(endpoint).matches(), endpoint);
                assertFalse(endpoint.matches("(etcdserverpb.(KV|Watch)|meta_stor).*"), endpoint);
            }
            if (endpoint.matches(
                    ".*Auth/(User|Role|AuthEn|AuthDis).*|.*/Snapshot|.*/Member(Rem|Upd|Pro).*"
                            + "|DELETE .*/members/.*|POST .*(service-middleware|unsafe).*")) {
                assertEquals(
                        Set.of(rule.ownMember() ? Role.MEMBER : Role.ADMIN),
                        rule.roles(),
                        endpoint);
                assertTrue(
                        rule.audited() || endpoint.matches(".* .*|.*(Get|List)"),
                        endpoint + " is audited");
            }
        }
        assertEquals(Set.of(Role.MEMBER), rule("etcdserverpb.Cluster/MemberAdd").roles());
    }

    @Test
    @Tag("long")
    void certificates() throws IOException {
        start(true);
        for (String name : List.of("stranger", "reader", "store", "operator", "admin")) {
            check("cert:", name, node -> roles.withCertificate(node, name));
        }
        check("cert:", "pd3", node -> roles.withCertificate(node, "pd3"));
        check("cert:", "proxy", node -> roles.withCertificate(node, "proxy"));
        assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }

    @Test
    @Tag("slow")
    void noCredentials() throws IOException {
        start(false);
        check("", NO_CREDENTIALS, node -> roles.withCertificate(node, ""));
        assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }

    /** The table is the same as for certificates, and {@link RolesTest} covers passwords. */
    @Test
    @Tag("long")
    void etcdUsers() throws IOException {
        start(false);
        for (String name : TestRoles.ROLES) {
            check("user:", name, node -> roles.withPassword(node, name));
        }
        assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }

    private void start(boolean tls) {
        roles = new TestRoles(directory, tls);
        cluster = roles.cluster();
        roles.start();
        table.setup.forEach(row -> cluster.eventually(row.target(), row.request()));
    }

    private void check(String kind, String name, Function<String, ApiClient> clients)
            throws IOException {
        String role = name.equals("pd3") ? "member" : name.equals("stranger") ? "" : name;
        String caller = name.isEmpty() ? "a caller without credentials" : kind + name;
        String leader = cluster.awaitLeader();
        Set<String> served = new HashSet<>();
        for (Row listed : table.rows) {
            Rule rule = rule(listed.endpoint());
            // The request of an alarm call is read only if its caller may list alarms.
            boolean changesAlarm = listed.request().contains("DEACTIVATE") && !role.isEmpty();
            Set<Role> needed = changesAlarm ? Set.of(Role.OPERATOR) : rule.roles();
            boolean allowed = rule.isPublic() || allows(role, needed);
            for (Row row : GuardRows.withGateway(listed, clients.apply(leader))) {
                for (String way : List.of("leader", "follower", "proxy")) {
                    if (way.equals("proxy") && row.endpoint().equals("GET /metrics")) {
                        // A proxy serves its own metrics.
                        continue;
                    }
                    String node =
                            Map.of("leader", leader, "follower", TestRoles.other(leader))
                                    .getOrDefault(way, way);
                    Response response =
                            clients.apply(node)
                                    .call(
                                            row.target(),
                                            row.request(),
                                            Map.of("pd-forwarded-host", cluster.clientUrl(leader)));
                    boolean holds =
                            allowed
                                    ? !DENIAL.matcher(response.text()).lookingAt()
                                    : isDenial(response.text(), caller, role, needed);
                    if (!holds) {
                        wrong.add(
                                "%s, %s, %s: expected %s, got %.200s"
                                        .formatted(
                                                caller,
                                                way,
                                                row.endpoint(),
                                                allowed ? "access" : "a denial",
                                                response.text()));
                    }
                    if (response.ok() && !rule.isPublic()) {
                        served.add(way + (row.isRpc() ? " gRPC" : " HTTP"));
                    }
                    if (allowed && row.endpoint().endsWith("/leader/resign")) {
                        leader = cluster.awaitLeader();
                    }
                }
            }
        }
        assertEquals(role.isEmpty() ? 0 : 6, served.size(), caller + " was served on " + served);
    }

    private static boolean allows(String role, Set<Role> needed) {
        return role.equals("admin")
                || (!role.isEmpty()
                        && (needed.contains(Role.READER) || needed.contains(Role.named(role))));
    }

    /** Returns whether the text is a denial that names the caller, its role and the needed one. */
    private static boolean isDenial(String text, String caller, String role, Set<Role> needed) {
        String status =
                caller.contains(":") ? "(403|PERMISSION_DENIED) " : "(401|UNAUTHENTICATED) ";
        String has = caller + " has " + (role.isEmpty() ? "no role" : "role " + role) + ", but ";
        int needs = text.indexOf(" needs role ");
        return Pattern.compile(status).matcher(text).lookingAt()
                && text.contains(has)
                && needs > 0
                && needed.stream().allMatch(one -> text.indexOf(one.toString(), needs) > 0);
    }

    private static Rule rule(String endpoint) {
        String[] words = endpoint.replaceAll("\\?.*", "").split(" ");
        return words.length == 1
                ? EndpointTable.ofRpc(endpoint)
                : EndpointTable.ofRoute(words[0], words[1]);
    }
}
