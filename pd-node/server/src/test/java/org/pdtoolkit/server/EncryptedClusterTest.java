package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.storage.support.StorageFormat;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.SnapshotRequest;

/** Tests encrypted members and the offline tools on their directories. */
@Tag("slow")
class EncryptedClusterTest {
    private static final String SECRET = "markedsecret";
    private static final String METHOD = "--data-encryption-method=aes128-ctr";

    @TempDir private Path folder;
    private Path key;
    private Path otherKey;

    @BeforeEach
    void writeKeys() throws IOException {
        key = Files.writeString(folder.resolve("master.key"), "1a".repeat(32) + "\n");
        otherKey = Files.writeString(folder.resolve("other.key"), "2b".repeat(32));
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(
                        directory.relativize(file),
                        Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    /** Returns the top-level entries that show the secret as text or as a region key does. */
    private static Set<String> leaks(Path directory) throws IOException {
        String hex = Bytes.utf8(SECRET).toHex();
        Set<String> entries = new TreeSet<>();
        contents(directory)
                .forEach((file, text) -> {
                    if (text.contains(SECRET) || text.toLowerCase(Locale.ROOT).contains(hex)) {
                        entries.add(file.getName(0).toString());
                    }
                });
        return entries;
    }

    /** Writes the secret as a key, a value, a rule, a label and the boundary of a region. */
    private static void writeSecrets(EmbeddedCluster cluster) {
        cluster.require("etcdserverpb.KV/Put", "key: '/%1$s' value: '%1$s'".formatted(SECRET));
        cluster.require("POST /pd/api/v1/store/1/label", "{\"zone\":\"" + SECRET + "\"}");
        cluster.require(
                "POST /pd/api/v1/config/rule",
                "{\"group_id\":\"g\",\"id\":\"%s\",\"role\":\"voter\",\"count\":1}"
                        .formatted(SECRET));
        String heartbeat =
                "region { id: 100 start_key: '%s' region_epoch { version: %d }"
                        + " peers { id: 101 store_id: 1 } } leader { id: 101 store_id: 1 }";
        cluster.call("pdpb.PD/RegionHeartbeat", heartbeat.formatted("", 1));
        cluster.call("pdpb.PD/RegionHeartbeat", heartbeat.formatted(SECRET, 2));
        cluster.call(
                "pdpb.PD/RegionHeartbeat",
                heartbeat
                        .formatted("", 2)
                        .replace("id: 10", "id: 20")
                        .replace("start_key: ''", "end_key: '" + SECRET + "'"));
        awaitSecrets(cluster);
    }

    private static void awaitSecrets(EmbeddedCluster cluster) {
        Await.value(
                "the key",
                () -> cluster.call("etcdserverpb.KV/Range", "key: '/" + SECRET + "'").text(),
                text -> text.contains(SECRET));
        String hex = Bytes.utf8(SECRET).toHex().toUpperCase(Locale.ROOT);
        for (String path : List.of("region/id/100", "history/events")) {
            String url = cluster.clientUrl("pd1") + "/pd/api/v1/" + path;
            Await.value(path, () -> TestHttp.plain().get(url).body(), text -> text.contains(hex));
        }
    }

    private static void assertServesSecrets(Path data, String... flags) {
        try (EmbeddedCluster cluster = EmbeddedCluster.single(data, flags)) {
            awaitSecrets(cluster);
        }
    }

    @Test
    void conversionsKeepEverythingAndOnlyAPlainCopyShowsIt() throws IOException {
        try (EmbeddedCluster cluster =
                EmbeddedCluster.bootstrapped(folder, METHOD, "--master-key-path=" + key)) {
            writeSecrets(cluster);
        }
        Path data = folder.resolve("data");
        Path plain = folder.resolve("plain");
        Path again = folder.resolve("again");
        Path same = folder.resolve("same");
        assertEquals(Set.of(), leaks(data));
        String digest = Tool.runOk("verify", data).digest();

        assertEquals(digest, Tool.runOk("convert", data, "--plaintext", "-o", plain).digest());
        assertEquals(Set.of("history", "log", "regions", "state"), leaks(plain));
        assertEquals(
                digest,
                Tool.runOk("convert", plain, "--to=h2", "--encrypt-with", otherKey, "-o", again)
                        .digest());
        assertEquals(digest, Tool.runOk("convert", again, "-o", same).digest());
        assertEquals(Set.of(), leaks(again));
        assertEquals(Set.of(), leaks(same));

        assertServesSecrets(plain);
        assertServesSecrets(
                same,
                METHOD,
                "--storage=h2",
                "--master-key-path=" + key,
                "--previous-master-key-path=" + otherKey);
        assertFails(2, "--plaintext", Tool.run("export", data, "-o", folder.resolve("export")));
        assertEquals(
                digest,
                Tool.runOk("export", data, "--plaintext", "-o", folder.resolve("export")).digest());
        Tool.runOk(
                "import",
                folder.resolve("export"),
                "--to=file",
                "--encrypt-with",
                key,
                "--data-dir",
                folder.resolve("imported"));
        assertEquals(Set.of(), leaks(folder.resolve("imported")));

        Path moved = Files.move(key, folder.resolve("moved.key"));
        assertFails(1, "--master-key FILE", Tool.run("verify", data));
        assertFails(1, "wrong master key", Tool.run("inspect", data, "--master-key", otherKey));
        assertTrue(Tool.runOk("inspect", data, "--master-key", moved).out().contains("encrypted"));
    }

    private static void assertFails(int code, String words, Tool.Result result) {
        assertEquals(code, result.code(), result.err());
        assertTrue(result.err().contains(words), result.err());
    }

    @Test
    void aPipedSnapshotIsRestoredOnlyWholeAndNotAsAPlainCopy() throws IOException {
        List<ByteString> blobs = new ArrayList<>();
        try (EmbeddedCluster cluster =
                EmbeddedCluster.bootstrapped(folder, METHOD, "--master-key-path=" + key)) {
            cluster.require(
                    "etcdserverpb.KV/Put", "key: 'k' value: '" + SECRET.repeat(5_000) + "'");
            cluster.rpc(
                    "pd1",
                    to -> {
                        blobs.clear();
                        MaintenanceGrpc.newBlockingStub(to)
                                .snapshot(SnapshotRequest.getDefaultInstance())
                                .forEachRemaining(response -> blobs.add(response.getBlob()));
                        return blobs;
                    });
        }
        byte[] snapshot = ByteString.copyFrom(blobs).toByteArray();
        Path target = Files.createDirectory(folder.resolve("target"));
        for (int missing :
                new int[] {1, 32, 512, 544, 30_000, snapshot.length - 9, snapshot.length}) {
            byte[] cut = Arrays.copyOf(snapshot, snapshot.length - missing);
            assertFails(3, "standard input", Tool.snapshotOn(cut, "status", "-"));
            assertFails(3, "standard input", restore(cut, target, "--encrypt-with=" + key));
        }
        assertFails(2, "from an encrypted member", restore(snapshot, target, "--storage=file"));
        String etcd = "--output=" + target.resolve("etcd.db");
        assertFails(2, "--plaintext", Tool.snapshotOn(snapshot, "convert", "-", "--to=etcd", etcd));
        assertEquals(Map.of(), contents(target));

        assertEquals(0, Tool.snapshotOn(snapshot, "status", "-").code());
        Path plain = Files.writeString(folder.resolve("plain.toml"), "lease = 5");
        assertFails(2, "from an encrypted member", restore(snapshot, target, "--config=" + plain));
        Path config =
                Files.writeString(
                        folder.resolve("pd.toml"),
                        """
                        storage = "h2"
                        join = "http://127.0.0.1:1"
                        [security.encryption]
                        data-encryption-method = "aes256-ctr"
                        master-key = { type = "file", path = "%s" }
                        """
                                .formatted(otherKey));
        Tool.Result restored = restore(snapshot, target, "--config=" + config);
        assertEquals(0, restored.code(), restored.err());
        assertEquals(Set.of(), leaks(target));
        Tool.runOk("verify", target, "--master-key", otherKey);
        assertEquals("h2", StorageFormat.of(target).orElseThrow().backend());
        assertEquals(0, restore(snapshot, folder.resolve("plain"), "--plaintext").code());
        assertEquals(Set.of("state"), leaks(folder.resolve("plain")));
    }

    private static Tool.Result restore(byte[] snapshot, Path target, String flag) {
        String url = "http://127.0.0.1:2380";
        return Tool.snapshotOn(
                snapshot,
                "restore",
                "-",
                "--name=pd1",
                "--data-dir",
                target,
                "--initial-cluster=pd1=" + url,
                "--advertise-peer-urls=" + url,
                flag);
    }

    @Test
    void aRepairNeedsTheKeyAndReplacesALostDataKey() throws IOException {
        String[] flags = {
            METHOD, "--master-key-path=" + key, "--snapshot-count=5", "--snapshot-catchup-entries=1"
        };
        try (EmbeddedCluster cluster = Repairs.startCluster(folder, flags)) {
            for (int i = 0; i < 30; i++) {
                Repairs.put(cluster, SECRET);
            }
            Path data = cluster.dataDir("pd3");
            Path dataKey = data.resolve(Encryption.KEY_FILE);
            byte[] wrapped = Files.readAllBytes(dataKey);
            Files.delete(dataKey);
            Await.until("the data key is written again", () -> Files.exists(dataKey));
            for (int length : new int[] {0, wrapped.length}) {
                Path wrong = Files.write(folder.resolve("wrong"), new byte[length]);
                Files.move(wrong, dataKey, StandardCopyOption.ATOMIC_MOVE);
                Await.until(
                        "the data key is corrected",
                        () -> Arrays.equals(wrapped, Files.readAllBytes(dataKey)));
            }
            long id = Repairs.member(cluster, "pd3").getID();
            cluster.stop("pd3");

            Map<Path, String> before = contents(data);
            for (String mistake :
                    List.of(
                            "--master-key-path=" + otherKey,
                            "--master-key-path=" + folder.resolve("absent"),
                            "--data-encryption-method=plaintext")) {
                cluster.writeFlags("pd3", mistake);
                assertThrows(StorageException.Incompatible.class, () -> cluster.start("pd3"));
                assertEquals(1, Repairs.repair(cluster, "pd3", "--force").code());
                assertEquals(before, contents(data));
                assertEquals(id, Repairs.member(cluster, "pd3").getID());
            }
            cluster.writeFlags("pd3");

            Directories.deleteAll(data.resolve("log"));
            assertRepairs(cluster);
            assertEquals(
                    before.get(dataKey.getFileName()), contents(data).get(dataKey.getFileName()));
            try (Stream<Path> entries = Files.list(data)) {
                Path aside =
                        entries.filter(entry -> entry.toString().contains("set-aside"))
                                .findFirst()
                                .orElseThrow();
                assertFails(3, "the Raft log is missing", Tool.run("verify", aside));
                cluster.writeFlags(
                        "pd3",
                        "--master-key-path=" + otherKey,
                        "--previous-master-key-path=" + key);
                cluster.start("pd3");
                cluster.stop("pd3");
                assertFails(1, "wrong master key", Tool.run("verify", aside, "--master-key", key));
            }

            Files.writeString(dataKey, "damaged");
            assertRepairs(cluster);
            cluster.stop("pd1");
            cluster.stop("pd2");
            for (String name : Repairs.NAMES) {
                assertEquals(Set.of(), leaks(cluster.dataDir(name)));
            }
        }
    }

    private static void assertRepairs(EmbeddedCluster cluster) {
        long id = Repairs.member(cluster, "pd3").getID();
        Tool.Result repair = Repairs.repair(cluster, "pd3");
        assertEquals(0, repair.code(), repair.err());
        Repairs.assertRejoins(cluster, "pd3", id, false, SECRET);
        cluster.stop("pd3");
    }
}
