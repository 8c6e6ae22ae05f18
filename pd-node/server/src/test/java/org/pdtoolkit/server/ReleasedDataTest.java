package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.server.ReleasedState.at;
import static org.pdtoolkit.server.ReleasedState.base64;
import static org.pdtoolkit.server.ReleasedState.json;
import static org.pdtoolkit.server.ReleasedState.list;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.StorageFormat;
import org.pdtoolkit.tools.storage.Tool;

/** Tests compatibility with the data directories, snapshots and exports of earlier releases. */
@Tag("slow")
class ReleasedDataTest {
    /** The samples that each release wrote, described in the README.md of that directory. */
    private static final Path RELEASES = Path.of("src/test/testdata/released");

    @TempDir private Path folder;

    /** Returns the files with one of the suffixes. */
    private static List<Path> files(String... endings) throws IOException {
        try (Stream<Path> files = Files.walk(RELEASES)) {
            return files.filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    .sorted()
                    .toList();
        }
    }

    static List<Path> archives() throws IOException {
        return files(".tar.gz", ".tgz");
    }

    static List<Path> clusters() throws IOException {
        return files(".tgz");
    }

    static List<Path> snapshots() throws IOException {
        return files("snapshot.db");
    }

    static List<Path> exports() throws IOException {
        return files("export.bin");
    }

    private static String backendOf(Path archive) {
        return archive.getFileName().toString().replaceAll("[.].*", "");
    }

    private Path unpack(Path archive) throws Exception {
        Process tar =
                new ProcessBuilder("tar", "xzf", archive.toString(), "-C", folder.toString())
                        .inheritIO()
                        .start();
        assertEquals(0, tar.waitFor());
        return folder.resolve("data");
    }

    @Test
    void everyReleasedFileIsCovered() throws IOException {
        List<Path> others = new ArrayList<>(files(""));
        others.removeIf(Files::isDirectory);
        others.removeAll(
                files(
                        ".tar.gz",
                        ".tgz",
                        "snapshot.db",
                        "export.bin",
                        "-expected.json",
                        "-cluster.json",
                        ".md"));
        assertEquals(List.of(), others);
    }

    @ParameterizedTest
    @MethodSource("archives")
    void aDataDirectoryOpensAsItIsAndTakesRegions(Path archive) throws Exception {
        Path data = unpack(archive);
        String backend = backendOf(archive);
        Optional<StorageFormat> format = StorageFormat.of(data);
        Map<Bytes, String> expected = keysIn(archive.resolveSibling(backend + "-expected.json"));
        Path cluster = archive.resolveSibling(backend + "-cluster.json");

        String digest = Tool.runOk("verify", data).digest();
        assertEquals(expected, keys(backend, data));
        Map<Long, Bytes> regions = Tool.regions(backend, data);
        assertEquals(
                Files.exists(cluster) ? list(json(cluster), "regions").size() : 0, regions.size());
        long unusedId = 1_000_000;
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            storage.regions().write(List.of(new RegionStore.Write(unusedId, Bytes.utf8("new"))));
        }
        regions.put(unusedId, Bytes.utf8("new"));
        assertEquals(regions, Tool.regions(backend, data));
        assertEquals(expected, keys(backend, data));
        assertEquals(format, StorageFormat.of(data), "an earlier release can still open it");
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            storage.regions().write(List.of(new RegionStore.Write(unusedId, null)));
        }
        assertEquals(digest, Tool.runOk("verify", data).digest());
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void aNodeServesTheClusterOfADataDirectory(Path archive) throws Exception {
        Path data = unpack(archive);
        String history = historyOf(data);
        assertTrue(history.contains("(upgrade, "), history);
        new ReleasedState(archive, backendOf(archive)).assertServed(data, backendOf(archive));
        assertEquals(history, historyOf(data));
    }

    private static String historyOf(Path data) {
        String table = new String(Tool.runOk("inspect", data).data(), StandardCharsets.UTF_8);
        return table.lines().filter(line -> line.startsWith("history ")).findFirst().orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("exports")
    void anExportIsImportedIntoTheOtherBackendAndServed(Path export) throws IOException {
        Path data = folder.resolve("data");
        Tool.runOk("import", export, "--data-dir", data, "--to", "h2");
        assertArrayEquals(
                Files.readAllBytes(export), Tool.runOk("export", data, "--output", "-").data());
        assertEquals(keysIn(export.resolveSibling("file-expected.json")), keys("h2", data));
        new ReleasedState(export, "file").assertServed(data, "h2");
    }

    @ParameterizedTest
    @MethodSource("snapshots")
    void aSnapshotIsRestoredAndServedAboveTheMargins(Path snapshot) throws IOException {
        assertEquals(0, Tool.snapshot("status", snapshot).code());
        Path data = folder.resolve("data");
        String url = "http://127.0.0.1:27001";
        long years = 5 * 365 * 24 * 3_600L;
        Tool.Result restored =
                Tool.snapshot(
                        "restore",
                        snapshot,
                        "--name=pd1",
                        "--data-dir=" + data,
                        "--initial-cluster=pd1=" + url,
                        "--advertise-peer-urls=" + url,
                        "--timestamp-margin=" + years);
        assertEquals(0, restored.code(), restored.err());
        assertEquals(keysIn(snapshot.resolveSibling("file-expected.json")), keys("file", data));
        // Since 0.4.0, a snapshot names the lineage that it was saved from.
        boolean older = snapshot.getParent().getFileName().toString().matches("0\\.[23]\\.0");
        assertTrue(
                historyOf(data)
                        .matches(".*not begun \\(restore" + (older ? "" : " from \\d+") + "\\)"),
                historyOf(data));
        ReleasedState cluster = new ReleasedState(snapshot, "file");
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            cluster.assertRecords(node);
            cluster.assertAllocatesAbove(node, 1_000_000_000, years);
            Object identity = node.get("/pd/api/v1/admin/identity");
            assertEquals("restore", at(identity, "history", "origin"));
            assertNotEquals("0", at(identity, "history", "id"));
            assertEquals(
                    at(node.get("/pd/api/v1/cluster"), "id").toString(),
                    at(identity, "cluster_id"));
            assertEquals(List.of(url), list(identity, "stored_peer_urls"));
            assertEquals(List.of(), list(identity, "refused_peers"));
        }
    }

    @ParameterizedTest
    @MethodSource("exports")
    void forceNewClusterSkipsIdsThatALostLeaderMayHaveAllocated(Path export) throws IOException {
        Path data = folder.resolve("data");
        Tool.runOk("import", export, "--data-dir", data, "--to", "file");
        try (EmbeddedCluster node = EmbeddedCluster.single(data, "--force-new-cluster")) {
            new ReleasedState(export, "file").assertAllocatesAbove(node, 1_000_000_000, 0);
        }
        Path converted = folder.resolve("converted");
        Tool.runOk("convert", data, "--to", "h2", "--output", converted);
        assertTrue(Files.exists(converted.resolve(ForcedCluster.MARKER)));
        assertTrue(historyOf(converted).contains("(forced from "), historyOf(converted));
    }

    /** Returns the revision, version and value of each key under "/" that is not PD's own. */
    private static Map<Bytes, String> keysIn(Path file) throws IOException {
        Map<Bytes, String> keys = new TreeMap<>();
        for (Object pair : list(json(file), "kvs")) {
            keys.put(
                    base64(pair, "key"),
                    at(pair, "mod_revision") + " " + at(pair, "version") + " " + at(pair, "value"));
        }
        keys.keySet().removeIf(key -> key.startsWith(Bytes.utf8("/pd/")));
        assertFalse(keys.isEmpty());
        return keys;
    }

    private static Map<Bytes, String> keys(String backend, Path data) {
        Map<Bytes, String> keys = new TreeMap<>();
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            KvMachine machine = new KvMachine(storage.ordered());
            for (KeyValue pair :
                    machine.range(Op.Range.of(KeyRange.prefix(Bytes.utf8("/")))).pairs()) {
                String value = Base64.getEncoder().encodeToString(pair.value().toArray());
                keys.put(pair.key(), pair.modRevision() + " " + pair.version() + " " + value);
            }
        }
        keys.keySet().removeIf(key -> key.startsWith(Bytes.utf8("/pd/")));
        return keys;
    }

    /** Version 1 exports have no regions. */
    @Test
    void anExportOfVersion1IsReadAndWrittenAgainToTheLetter() throws IOException {
        byte[] export;
        try (InputStream in = ReleasedDataTest.class.getResourceAsStream("version-1.export")) {
            export = in.readAllBytes();
        }
        Path file = Files.write(folder.resolve("export"), export);
        Path data = folder.resolve("new");

        Tool.Result result = Tool.runOk("import", file, "--data-dir", data, "--to", "h2");

        String digest = "37606f25e665116581d20e7d1fc2e06010a66d403de65501ff674a5a4b4d14d8";
        assertEquals(digest, result.digest());
        // The records are synthetic, so no member could start on them.
        byte[] again = Tool.runOk("export", data, "--allow-damaged", "--output", "-").data();
        assertTrue(Bytes.wrap(export).equals(Bytes.wrap(again)), "the bytes differ");
    }
}
