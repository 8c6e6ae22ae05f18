package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests credentials on one node with etcd's authentication enabled. */
@Tag("slow")
class RoleTokensTest {
    private static final String AUTH = "etcdserverpb.Auth/";

    @TempDir private Path directory;

    private static void enableAuth(EmbeddedCluster node) {
        node.require(AUTH + "UserAdd", "name: 'root' password: 'pw'");
        node.require(AUTH + "UserGrantRole", "user: 'root' role: 'root'");
        node.require(AUTH + "AuthEnable", "");
    }

    @Test
    void aSignedTokenEndsWithItsPassword() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(64));
        String jwt = "--auth-token=jwt,sign-method=HS256,priv-key=" + key;
        try (EmbeddedCluster node =
                EmbeddedCluster.bootstrapped(directory, jwt, "--role-admin=anyone")) {
            enableAuth(node);
            String login = "name: 'root' password: 'pw'";
            Map<String, String> token =
                    Map.of("token", node.require(AUTH + "Authenticate", login).field("token"));
            assertTrue(node.client("pd1").call("pdpb.PD/AllocID", "", token).ok());
            assertTrue(node.client("pd1").call(AUTH + "UserChangePassword", login, token).ok());
            assertEquals(
                    "UNAUTHENTICATED etcdserver: invalid auth token",
                    node.client("pd1").call("pdpb.PD/AllocID", "", token).text());
        }
    }

    @Test
    void etcdAcceptsBasicCredentialsWhileRolesAreOff() {
        try (EmbeddedCluster node = EmbeddedCluster.bootstrapped(directory)) {
            enableAuth(node);
            for (String endpoint :
                    new String[] {"etcdserverpb.Maintenance/Snapshot", "POST /v3/auth/user/list"}) {
                assertTrue(
                        node.client("pd1").call(endpoint, "", TestRoles.basic("root", "pw")).ok());
                String refusal =
                        node.client("pd1").call(endpoint, "", TestRoles.basic("root", "no")).text();
                assertTrue(refusal.contains("etcdserver: authentication failed"), refusal);
            }
            assertTrue(
                    node.client("pd1")
                            .call("GET /pd/api/v1/stores", "", TestRoles.basic("root", "no"))
                            .ok());
        }
    }
}
