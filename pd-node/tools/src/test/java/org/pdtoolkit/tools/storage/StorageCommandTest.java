package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;

/** Tests the arguments, exit codes and error messages of {@code pd-node storage}. */
class StorageCommandTest {
    private static final Bytes IDENTITY =
            Bytes.wrap(new byte[] {1, 0, 0, 0, 0, 0, 0, 0, 42, -1, 0, 0, 0, 0, 0, 0, 7});

    @TempDir private Path folder;

    /**
     * Creates a data directory {@code node}, an {@code empty} directory, an unrelated directory
     * {@code other}, and a file.
     */
    private void prepare() throws IOException {
        Tool.make("file", folder.resolve("node"), StorageCommandTest::fill);
        Files.createDirectory(folder.resolve("empty"));
        Files.writeString(
                Files.createDirectory(folder.resolve("other")).resolve("readme"), "not ours");
        Files.writeString(folder.resolve("text"), "no export");
        Files.createSymbolicLink(folder.resolve("broken"), folder.resolve("nowhere"));
        Path odd = Files.createDirectory(folder.resolve("odd.importing"));
        Files.writeString(odd.resolve("mine"), "keep");
    }

    static void fill(Storage storage) {
        storage.log().initialize(IDENTITY);
        storage.log().append(new HardState(1, 7, 0), List.of(new LogRecord(1, 1, 0, Bytes.EMPTY)));
    }

    private List<String> everything() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.map(Path::toString).sorted().toList();
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    WORDS                                          | CODE | SAYS
                    ''                                             | 2    | missing subcommand
                    inspekt @/node                                 | 2    | inspekt
                    inspect                                        | 2    | DIR
                    inspect @/node @/node                          | 2    | node
                    inspect @/node --format yaml                   | 2    | yaml
                    inspect @/node --frmat json                    | 2    | --frmat
                    inspect @/nowhere                              | 2    | no such directory
                    inspect @/empty                                | 2    | not a pd-node data dir
                    inspect @/other                                | 2    | not a pd-node data dir
                    inspect @/text                                 | 2    | not a directory
                    inspect @/broken                               | 2    | no such directory
                    verify @/nowhere                               | 2    | no such directory
                    verify @/empty                                 | 2    | not a pd-node data dir
                    export @/node                                  | 2    | --output
                    export @/nowhere --output @/x                  | 2    | no such directory
                    export @/node --output @/empty                 | 2    | a directory
                    export @/node --output @/node/x                | 2    | must not be inside
                    export @/node --output @/nowhere/x             | 1    | nowhere
                    import @/text --to file                        | 2    | --data-dir
                    import @/text --data-dir @/new                 | 2    | --to
                    import @/nowhere --data-dir @/new --to file    | 2    | no such file
                    import @/empty --data-dir @/new --to file      | 2    | no such file
                    import @/text --data-dir @/new --to nosql      | 2    | unknown storage backend
                    import @/text --data-dir @/node --to file      | 2    | not an empty directory
                    import @/text --data-dir @/text --to file      | 2    | not an empty directory
                    import @/text --data-dir @/odd --to file       | 2    | unrelated files
                    import @/text --data-dir @/new --to file       | 3    | not an export
                    import @/text --data-dir @/empty --to file     | 3    | not an export
                    import @/text --data-dir @/new --to file --option a=b | 2    | option "a"
                    import @/text --data-dir @/new --to file --option a | 2    | a
                    convert @/node --output @/new --plaintext --encrypt-with @/text | 2 | exclude
                    convert @/node --to file                       | 2    | --output
                    convert @/node --from h2 --to file --output @/new | 2    | its backend is 'file'
                    convert @/nowhere --to file --output @/new     | 2    | no such directory
                    convert @/node --to file --output @/node       | 2    | must not be inside
                    convert @/node --to file --output @/node/new   | 2    | must not be inside
                    convert @/node --to file --output @/other      | 2    | not an empty directory
                    """)
    void wrongArgumentsAreRefusedAndChangeNothing(String words, int code, String says)
            throws IOException {
        prepare();
        List<String> before = everything();
        Object[] arguments =
                words.isEmpty() ? new Object[0] : words.replace("@", folder.toString()).split(" ");

        Tool.Result result = Tool.run(arguments);

        assertEquals(code, result.code(), result.err());
        assertTrue(result.err().startsWith("pd-node storage"), result.err());
        assertTrue(result.err().contains(says), result.err());
        assertEquals("", result.out());
        assertEquals(before, everything());
    }

    @Test
    void anImportMayFillAnEmptyDirectory() throws IOException {
        prepare();
        Tool.runOk("export", folder.resolve("node"), "--output", folder.resolve("x"));

        Tool.runOk(
                "import", folder.resolve("x"), "--data-dir", folder.resolve("empty"), "--to=file");

        assertTrue(Files.exists(folder.resolve("empty/FORMAT")));
        Tool.runOk("verify", folder.resolve("empty"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "inspect", "verify", "export", "import", "convert"})
    void helpFitsAScreenAndHasAnExample(String command) {
        Tool.Result result =
                command.isEmpty() ? Tool.runOk("--help") : Tool.runOk(command, "--help");

        assertTrue(result.out().contains("Example"), result.out());
        assertTrue(result.out().lines().count() <= 40, result.out());
        result.out().lines().forEach(line -> assertTrue(line.length() <= 100, line));
    }

    @ParameterizedTest
    @MethodSource("org.pdtoolkit.tools.storage.Tool#backends")
    void aDirectoryInUseIsRefusedWithThePid(String backend) throws IOException {
        Path node = folder.resolve("node");
        String pid = Long.toString(ProcessHandle.current().pid());
        try (Storage storage = StorageChoice.of(backend).open(node)) {
            fill(storage);
            for (Object[] words :
                    List.of(
                            new Object[] {"inspect", node},
                            new Object[] {"verify", node},
                            new Object[] {"export", node, "--output", folder.resolve("x")},
                            new Object[] {
                                "convert", node, "--to", "file", "--output", folder.resolve("y")
                            })) {
                Tool.Result result = Tool.run(words);

                assertEquals(ExitCode.IN_USE.number(), result.code(), result.err());
                assertTrue(result.err().contains("process " + pid), result.err());
            }
        }
        assertEquals(List.of("node"), List.of(folder.toFile().list()));
    }

    @ParameterizedTest
    @MethodSource("org.pdtoolkit.tools.storage.Tool#backends")
    void inspectShowsIdentityAndRaftState(String backend) throws IOException {
        Path node = folder.resolve("node");
        Tool.make(backend, node, StorageCommandTest::fill);

        String table = Tool.runOk("inspect", node).out();
        String json = Tool.runOk("inspect", node, "--format", "json").out();

        assertTrue(table.contains(backend + ", format version "), table);
        assertTrue(table.contains("42 (2a)"), table);
        assertTrue(table.contains("18374686479671623687 (ff00000000000007)"), table);
        assertTrue(table.contains("entries 1 to 1 (1), terms 1 to 1"), table);
        try (JsonParser parser = new JsonFactory().createParser(json)) {
            while (parser.nextToken() != null) {
                // Drain the iterator; a read error fails the test.
            }
        }
        String flat = json.replaceAll("\\s+", "");
        assertTrue(flat.contains("\"backend\":\"" + backend + "\""), json);
        assertTrue(flat.contains("\"member_id\":18374686479671623687,"), json);
        assertTrue(flat.contains("\"member_id_hex\":\"ff00000000000007\""), json);
        assertTrue(flat.contains("\"last_index\":1,"), json);
    }

    @ParameterizedTest
    @MethodSource("org.pdtoolkit.tools.storage.Tool#backends")
    void damagedRegionsAreANoteAndStayForTheNodeToDrop(String backend) throws IOException {
        Path node = folder.resolve("node");
        Tool.make(
                backend,
                node,
                storage -> {
                    fill(storage);
                    for (long id = 1; id <= 9; id++) {
                        Bytes value = Bytes.utf8("metadata of " + id);
                        storage.regions().write(List.of(new RegionStore.Write(id, value)));
                    }
                });
        assertTrue(Tool.runOk("inspect", node).out().contains("9, metadata 117"));
        Path file = node.resolve("regions/0000001.regions");
        byte[] bytes = Files.readAllBytes(file);
        bytes[120] ^= 1;
        Files.write(file, bytes);

        Tool.Result first = Tool.runOk("verify", node);
        Tool.Result second = Tool.runOk("verify", node);

        assertTrue(first.err().contains(file + " at offset 96"), first.err());
        assertTrue(first.out().contains("no damage"), first.out());
        assertTrue(second.out().contains("8 regions"), second.out());
        assertEquals(first.err(), second.err());
        assertEquals(Bytes.wrap(bytes), Bytes.wrap(Files.readAllBytes(file)));
        String json = Tool.runOk("inspect", node, "--format", "json").out();
        assertTrue(json.replaceAll("\\s+", "").contains("\"regions\":{\"count\":8,"), json);
    }

    @Test
    void verifyNamesFileOffsetAndNextStepOfDamage() throws IOException {
        Path node = folder.resolve("node");
        Tool.make("file", node, StorageCommandTest::fill);
        Path log;
        try (Stream<Path> files = Files.list(node.resolve("log"))) {
            log = files.findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        bytes[10] ^= 1;
        Files.write(log, bytes);

        Tool.Result result = Tool.run("verify", node);

        assertEquals(ExitCode.DAMAGED.number(), result.code(), result.err());
        assertTrue(result.err().contains(log.toString()), result.err());
        assertTrue(result.err().contains("offset"), result.err());
        assertTrue(result.err().contains("backup"), result.err());
    }

    @Test
    void verifyListsWhatDoesNotFitTogether() {
        Path node = folder.resolve("node");
        Tool.make(
                "file",
                node,
                storage -> {
                    fill(storage);
                    storage.log().append(new HardState(1, 7, 99), List.of());
                });

        Tool.Result result = Tool.run("verify", node);

        assertEquals(ExitCode.DAMAGED.number(), result.code(), result.err());
        assertTrue(result.err().contains("index 99 is committed"), result.err());
        assertFalse(result.out().contains("no damage"), result.out());
    }
}
