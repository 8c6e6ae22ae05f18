package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.authpb.Permission;
import org.pdtoolkit.wire.etcdserverpb.AuthEnableRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserGrantRoleRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;

/** Runs {@code pdctl kv get} against a member with roles and etcd's permissions. */
class KvGetProcessTest {
    private static final int KEYS = 100;
    private static final String ROLES =
            """
            [security.roles]
            admin = ["user:root"]
            reader = ["user:viewer"]
            store = ["user:app"]
            """;

    /** Each command prints one line: its result, or its error as JSON. */
    private static final String SCRIPT =
            """
            kv get /app/ --prefix --user app --jq '[.kvs[].value] | join(" ")'
            kv get /app/ --prefix --user app --count-only
            kv get /app/ --prefix --from /app/198 --user app --keys-only --jq '[.kvs[].key]'
            kv get /app/none --user app -o json
            kv get /app/100 --user viewer -o json
            kv get /app/100 --user viewer --serializable -o json
            kv get /app/100 -o json
            kv get /pd/cluster_id --user app -o json
            kv get /pd/ --prefix --user app -o json
            kv get '' --prefix --user root --jq '[.kvs[] | .expected_type // .type] | unique'
            kv get /pd/ --prefix --user root --jq '[.kvs[].expected_type // empty]'
            """;

    @TempDir private Path directory;

    @Test
    void decodesTheRecordsAndObeysRolesAndPermissions() throws IOException {
        Pdctl.assumePackaged();
        Path config = Files.writeString(directory.resolve("pd.toml"), "");
        List<String> flags = List.of("--config=" + config, "--bcrypt-cost=4");
        try (ProcessCluster cluster =
                new ProcessCluster(ClusterSpec.of(1, directory).hosted().flags(flags))) {
            cluster.start();
            cluster.awaitLeader();
            try (EtcdSession session = EtcdSession.anonymous(cluster.clientUrls().get(0))) {
                putKeys(session);
                enableAuthentication(session);
            }
            Files.writeString(config, ROLES);
            String reloaded = run(cluster, "member reload --user root\n");
            assertTrue(reloaded.startsWith("0 "), reloaded);

            String output = run(cluster, SCRIPT);

            List<String> lines = output.substring(output.indexOf(' ') + 1).lines().toList();
            String values =
                    IntStream.range(0, KEYS)
                            .mapToObj(i -> "v" + i)
                            .collect(Collectors.joining(" "));
            assertEquals('"' + values + '"', lines.get(0), output);
            assertEquals(List.of("100", "[\"/app/198\",\"/app/199\"]"), lines.subList(1, 3));
            assertTrue(lines.get(3).contains("\"not_found\""), output);
            lines.subList(4, 9).forEach(line -> assertTrue(line.contains("\"permission\""), line));
            assertTrue(lines.get(4).contains("has role reader"), output);
            assertTrue(lines.get(7).contains("etcdserver: permission denied"), output);
            for (String type : List.of("pdpb.Member", "u64", "unix-nanos", "json")) {
                assertTrue(lines.get(9).contains('"' + type + '"'), output);
            }
            assertFalse(lines.get(9).contains("\"hex\""), output);
            assertEquals("[]", lines.get(10), output);
        }
    }

    /** Runs a script, again if the member was not serving. */
    private String run(ProcessCluster cluster, String commands) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        String text = commands.replace("--user", "--password-file '" + password + "' --user");
        Path script = Files.writeString(directory.resolve("script"), text);
        String[] words = {"--timeout=1m", "--continue-on-error", "--file=" + script};
        AtomicReference<String> output = new AtomicReference<>();
        Await.until(
                "the script",
                () -> {
                    output.set(Pdctl.run(cluster, words));
                    return !TransientErrors.matches(output.get());
                });
        return output.get();
    }

    private static void putKeys(EtcdSession session) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int i = 0; i < KEYS; i++) {
            PutRequest.Builder put =
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("/app/" + (KEYS + i)))
                            .setValue(ByteString.copyFromUtf8("v" + i));
            puts.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        EtcdSession.untilServed(Await.LIMIT, () -> session.kv().txn(puts.build()));
    }

    /** Creates root, and two users whom etcd's permissions allow to read {@code /app/}. */
    private static void enableAuthentication(EtcdSession session) {
        AuthRoleAddRequest role = AuthRoleAddRequest.newBuilder().setName("app").build();
        apply(() -> session.auth().roleAdd(role));
        Permission.Builder range =
                Permission.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/app/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/app0"));
        AuthRoleGrantPermissionRequest permission =
                AuthRoleGrantPermissionRequest.newBuilder().setName("app").setPerm(range).build();
        apply(() -> session.auth().roleGrantPermission(permission));
        for (String name : List.of("root", "viewer", "app")) {
            AuthUserAddRequest user =
                    AuthUserAddRequest.newBuilder().setName(name).setPassword("secret").build();
            apply(() -> session.auth().userAdd(user));
            AuthUserGrantRoleRequest grant =
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(name.equals("root") ? "root" : "app")
                            .build();
            apply(() -> session.auth().userGrantRole(grant));
        }
        apply(() -> session.auth().authEnable(AuthEnableRequest.getDefaultInstance()));
    }

    /** Repeats a change after a time-out. The repeated call is refused if the first took effect. */
    private static void apply(Runnable change) {
        Await.until(
                "a change of the users",
                () -> {
                    String result = EtcdSession.refusal(change);
                    return result.matches("OK|.*already exists|.*user name is empty");
                });
    }
}
