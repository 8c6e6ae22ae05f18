package org.pdtoolkit.tools.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.member.disk.BackendCatalog.SERVICES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.disk.BackendCatalog;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.History;
import org.pdtoolkit.storage.tck.Picture;
import picocli.CommandLine;

/**
 * Tests the loading of plugins, with variants of {@code plain-0.10.0.jar}. That jar has the test
 * package {@code org.pdtoolkit.storage.tck.plain} of release 0.10.0, compiled against the storage
 * API of that release, and a services file. It checks binary compatibility with that release.
 */
class BackendsCommandTest {
    private static final String PACKAGE = "org/pdtoolkit/storage/tck/plain/";
    private static final String PROVIDER = PACKAGE + "PlainStorageProvider.class";

    @TempDir Path plugins;

    /** The files of the jar, with one character for each byte. */
    private final Map<String, String> files = new TreeMap<>();

    @BeforeEach
    void readJar() throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(
                        BackendsCommandTest.class.getResourceAsStream("plain-0.10.0.jar"))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                files.put(file.getName(), new String(zip.readAllBytes(), ISO_8859_1));
            }
        }
    }

    private Path write(String name, Map<String, String> content) throws IOException {
        Path jar = plugins.resolve(name);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, String> file : content.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(ISO_8859_1));
            }
        }
        return jar;
    }

    private void patch(String file, String from, String to) {
        String before = files.put(file, files.get(file).replace(from, to));
        assertNotEquals(before, files.get(file));
    }

    /** Changes the name of the backend in the constant pool. */
    private void rename(String from, String to) {
        patch(PROVIDER, "\0" + (char) from.length() + from, "\0" + (char) to.length() + to);
    }

    /** Runs the command, and returns its output with single spaces and without the directory. */
    private String list(int exitCode) {
        Tool.Result result = Tool.run("backends", "--plugin-dir", plugins);
        assertEquals(exitCode, result.code(), result.out() + result.err());
        return result.out().replace(plugins + "/", "").replaceAll("\\s+", " ");
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), part + " is not in: " + text);
        }
    }

    @Test
    void aBackendOfThePreviousReleaseLoadsAndWorks(@TempDir Path data) throws IOException {
        Path jar = write("old.jar", files);
        assertContains(list(0), "file loaded", "h2 loaded", "plain loaded old.jar");

        StorageProvider old = BackendCatalog.load(List.of(jar)).get(0).provider().orElseThrow();
        History history = History.random(1, 40);
        try (Storage storage = old.open(data.resolve("old"), Map.of())) {
            history.runOn(storage);
            storage.regions().write(List.of(new RegionStore.Write(7, Bytes.utf8("seven"))));
        }
        try (Storage storage = old.open(data.resolve("old"), Map.of())) {
            assertEquals(
                    Tool.make("file", data.resolve("file"), history::runOn), Picture.of(storage));
            assertEquals(1, storage.regions().load((id, value) -> {}).regions());
        }
        ClassLoader loader = old.getClass().getClassLoader();
        assertThrows(
                ClassNotFoundException.class, () -> loader.loadClass(CommandLine.class.getName()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    no services   | no services file. Add META-INF/services/org.pdtoolkit.storage.
                    empty         | META-INF/services/org.pdtoolkit.storage.StorageProvider is empty
                    no class      | missing class x.Missing
                    wrong class   | java.lang.String does not implement StorageProvider
                    no Flaw       | missing dependency: class org.pdtoolkit.storage.tck.plain.Flaw
                    no PlainLog   | missing dependency: class org.pdtoolkit.storage.tck.plain.PlainL
                    newer Java    | it needs a Java newer than
                    built-in name | duplicate name:
                    invalid name  | invalid name "Plain"
                    truncated     | not a jar
                    """)
    void aBrokenJarIsExplainedAndTheOthersLoad(String fault, String reason) throws IOException {
        rename("plain", "other");
        write("good.jar", files);
        rename("other", "plain");
        switch (fault) {
            case "no services" -> files.remove(SERVICES);
            case "empty" -> files.put(SERVICES, "# nothing\n");
            case "no class" -> files.put(SERVICES, "x.Missing");
            case "wrong class" -> files.put(SERVICES, "java.lang.String");
            case "no Flaw", "no PlainLog" -> files.remove(PACKAGE + fault.substring(3) + ".class");
            case "newer Java" -> patch(PROVIDER, "\276\0\0\0\75", "\276\0\0\0\177");
            case "built-in name" -> rename("plain", "h2");
            case "invalid name" -> rename("plain", "Plain");
            default -> assertEquals("truncated", fault);
        }
        Path jar = write("broken.jar", files);
        if (fault.equals("truncated")) {
            Files.writeString(jar, Files.readString(jar, ISO_8859_1).substring(0, 999), ISO_8859_1);
        }

        assertContains(
                list(1), "not loaded broken.jar " + reason, "h2 loaded", "other loaded good.jar");
    }

    @Test
    void aJarWithoutAProviderIsALibraryOfThePlugins() throws IOException {
        String name = PACKAGE + "PlainLog.class";
        write("library.jar", Map.of(name, files.remove(name)));
        write("plain.jar", files);

        assertContains(list(0), "- library library.jar", "plain loaded plain.jar");
        assertContains(
                Tool.runOk("backends", "--plugin-dir", plugins, "--format", "json").out(),
                "\"status\" : \"library\"",
                "\"name\" : \"segment-bytes\"");
    }

    @Test
    void neitherOfTwoVersionsOfAPluginIsLoaded() throws IOException {
        write("v1.jar", files);
        write("v2.jar", files);

        assertContains(
                list(1),
                "plain not loaded v1.jar duplicate name: v2.jar",
                "plain not loaded v2.jar duplicate name: v1.jar");
    }

    @Test
    void theKitIsNotStartedForUnusableArguments() throws IOException {
        Path jar = write("plain.jar", files);
        assertRefused(1, "no-such.jar", "test", plugins.resolve("no-such.jar"));
        assertRefused(1, "has no options", "test", jar, "--option", "a=b");
        assertRefused(2, "choose one of [plain]", "test", jar, "--backend", "other");
        assertRefused(2, "no backend found", "test", write("empty.jar", Map.of("a", "b")));
        assertRefused(2, "not a directory", "backends", "--plugin-dir", jar);
    }

    private static void assertRefused(int exitCode, String message, Object... words) {
        Tool.Result result = Tool.run(words);
        assertEquals(exitCode, result.code(), result.err());
        assertContains(result.err(), message);
    }
}
