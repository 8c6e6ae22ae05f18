package org.pdtoolkit.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.StorageFormat;

/** What earlier releases left: data directories and exports. */
class ReleasedDataTest {
    /** Beside the repository: a folder a release, an archive and its keys for each backend. */
    private static final Path RELEASES = Path.of("shared", "released");

    private static final Pattern KEY =
            Pattern.compile(
                    "\"key\": \"([^\"]*)\".*?\"mod_revision\": (\\d+), \"version\": (\\d+),"
                            + " \"value\": \"([^\"]*)\"");

    @TempDir private Path folder;

    private static Optional<Path> releases() {
        Path here = Path.of("").toAbsolutePath();
        while (here != null && !Files.isDirectory(here.resolve(RELEASES))) {
            here = here.getParent();
        }
        return Optional.ofNullable(here).map(root -> root.resolve(RELEASES));
    }

    /** One row without a release when there is none, to be skipped. */
    static List<Path> archives() throws IOException {
        Optional<Path> releases = releases();
        if (releases.isEmpty()) {
            return List.of(Path.of("none"));
        }
        try (Stream<Path> files = Files.walk(releases.get())) {
            return files.filter(file -> file.toString().endsWith(".tar.gz")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void aDataDirectoryOpensAsItIsAndTakesRegions(Path archive) throws Exception {
        assumeTrue(Files.exists(archive), "no data of earlier releases in any " + RELEASES);
        Process tar =
                new ProcessBuilder("tar", "xzf", archive.toString(), "-C", folder.toString())
                        .inheritIO()
                        .start();
        assertEquals(0, tar.waitFor());
        Path data = folder.resolve("data");
        String backend = archive.getFileName().toString().replace(".tar.gz", "");
        Optional<StorageFormat> format = StorageFormat.of(data);
        Map<Bytes, String> expected = keysIn(archive.resolveSibling(backend + "-expected.json"));
        assertFalse(expected.isEmpty());

        String digest = Tool.done("verify", data).digest();
        assertEquals(expected, keys(backend, data));
        assertEquals(Map.of(), Tool.regions(backend, data));
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            storage.regions().write(List.of(new RegionStore.Write(7, Bytes.utf8("seven"))));
        }
        assertEquals(Map.of(7L, Bytes.utf8("seven")), Tool.regions(backend, data));
        assertEquals(expected, keys(backend, data));
        assertEquals(format, StorageFormat.of(data), "an earlier release can still open it");
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            storage.regions().write(List.of(new RegionStore.Write(7, null)));
        }
        assertEquals(digest, Tool.done("verify", data).digest());
    }

    /** Revision, version and value of each key that is not PD's own. */
    private static Map<Bytes, String> keysIn(Path json) throws IOException {
        Map<Bytes, String> keys = new TreeMap<>();
        Matcher matcher = KEY.matcher(Files.readString(json));
        while (matcher.find()) {
            Bytes key = Bytes.wrap(Base64.getDecoder().decode(matcher.group(1)));
            String rest = matcher.group(2) + " " + matcher.group(3) + " " + matcher.group(4);
            keys.put(key, rest);
        }
        keys.keySet().removeIf(key -> key.startsWith(Bytes.utf8("/pd/")));
        return keys;
    }

    private static Map<Bytes, String> keys(String backend, Path data) {
        Map<Bytes, String> keys = new TreeMap<>();
        try (Storage storage = StorageChoice.of(backend).open(data)) {
            KvMachine machine = new KvMachine(storage.ordered());
            for (KeyValue pair : machine.range(Op.Range.of(KeyRange.prefix(Bytes.EMPTY))).pairs()) {
                String value = Base64.getEncoder().encodeToString(pair.value().toArray());
                keys.put(pair.key(), pair.modRevision() + " " + pair.version() + " " + value);
            }
        }
        keys.keySet().removeIf(key -> key.startsWith(Bytes.utf8("/pd/")));
        return keys;
    }

    /** Written before there were regions. */
    @Test
    void anExportOfVersion1IsReadAndWrittenAgainToTheLetter() throws IOException {
        byte[] export;
        try (InputStream in = ReleasedDataTest.class.getResourceAsStream("version-1.export")) {
            export = in.readAllBytes();
        }
        Path file = Files.write(folder.resolve("export"), export);
        Path data = folder.resolve("new");

        Tool.Result result = Tool.done("import", file, "--data-dir", data, "--to", "h2");

        String digest = "37606f25e665116581d20e7d1fc2e06010a66d403de65501ff674a5a4b4d14d8";
        assertEquals(digest, result.digest());
        byte[] again = Tool.done("export", data, "--output", "-").data();
        assertTrue(Bytes.wrap(export).equals(Bytes.wrap(again)), "the bytes differ");
    }
}
