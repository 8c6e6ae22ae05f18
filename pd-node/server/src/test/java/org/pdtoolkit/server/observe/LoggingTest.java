package org.pdtoolkit.server.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoggingTest {
    private static final long MEBIBYTE = 1 << 20;

    @TempDir private Path folder;

    @AfterEach
    void backToStandardError() {
        Logging.start(new LogSettings(Level.ERROR, false, false, null, MEBIBYTE, 0, 0));
    }

    @Test
    void writesEntriesFromTheLevelOnIntoTheFile() throws Exception {
        Path file = folder.resolve("deep/pd.log");
        Logging.start(settings(file, 0));
        Logger own = LogManager.getLogger("org.pdtoolkit.server.Some");

        own.debug("too fine");
        own.info("first");
        Logging.setLevel("debug");
        own.debug("second");
        Logging.setLevel("ERROR");
        own.warn("too fine again");
        assertEquals("error", Logging.level());

        Logging.flush();
        List<String> lines = Files.readAllLines(file);
        assertEquals(2, lines.size(), lines.toString());
        assertTrue(lines.get(0).contains("level=info logger=Some "), lines.get(0));
        assertTrue(lines.get(1).contains("msg=\"second\""), lines.get(1));
    }

    @Test
    void librariesLogOnlyWarningsUnlessTheLevelIsDebug() throws Exception {
        Path file = folder.resolve("pd.log");
        Logging.start(settings(file, 0));
        Logger netty = LogManager.getLogger("io.netty.Some");
        java.util.logging.Logger grpc = java.util.logging.Logger.getLogger("io.grpc.Some");

        netty.info("too fine");
        grpc.info("too fine");
        grpc.warning("from grpc");
        Logging.setLevel("debug");
        netty.info("from netty");

        Logging.flush();
        String content = Files.readString(file);
        assertFalse(content.contains("too fine"), content);
        assertTrue(content.contains("level=warn logger=Some"), content);
        assertTrue(content.contains("msg=\"from grpc\""), content);
        assertTrue(content.contains("msg=\"from netty\""), content);
    }

    @Test
    void rotatesAtTheSizeLimitAndKeepsTheNewestFiles() throws Exception {
        Path file = folder.resolve("pd.log");
        Logging.start(settings(file, 2));
        Logger log = LogManager.getLogger("org.pdtoolkit.Some");
        String filler = "x".repeat(1 << 10);
        for (int i = 0; i < 5 * 1024; i++) {
            log.info("{} {}", i, filler);
        }

        Logging.flush();
        try (Stream<Path> files = Files.list(folder)) {
            assertEquals(
                    List.of("pd.log", "pd.log.1", "pd.log.2"),
                    files.map(f -> f.getFileName().toString()).sorted().toList());
        }
        assertTrue(Files.size(folder.resolve("pd.log.1")) >= MEBIBYTE);
    }

    @ParameterizedTest
    @CsvSource({"pd.log, 0", "pd.log, 3", "pd[1]*.log, 0"})
    void maxDaysDeletesOnlyRotatedFiles(String name, int backups) throws Exception {
        List<Path> foreign =
                Stream.of(".bak", ".1.gz", ".2024-01-31", ".20240131", ".0", ".01", ".", "2.1")
                        .map(suffix -> folder.resolve(name + suffix))
                        .collect(Collectors.toList());
        foreign.add(folder.resolve("pd1-log.1"));
        foreign.add(folder.resolve("pd1x.log.1"));
        for (Path file : foreign) {
            Files.setLastModifiedTime(Files.createFile(file), FileTime.fromMillis(0));
        }
        Path old = Files.createFile(folder.resolve(name + ".1"));
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        Path file = folder.resolve(name);
        Logging.start(new LogSettings(Level.INFO, false, false, file, 100, 1, backups));

        LogManager.getLogger("org.pdtoolkit.Some").info("x".repeat(100));
        LogManager.getLogger("org.pdtoolkit.Some").info("rotates");
        Logging.flush();
        backToStandardError(); // Waits for the deletion, which has its own thread.

        assertEquals(List.of(), foreign.stream().filter(Files::notExists).toList());
        assertEquals(backups > 0, Files.exists(old));
        assertEquals(backups == 0, Files.exists(folder.resolve(name + ".2")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pd",
                "%d",
                "%d{yyyy}",
                "100%",
                "%i%%",
                "${sys:user.name}",
                "$${env:HOME}",
                "${x:-y}",
                "a\\tb"
            })
    void aPathStaysTextAndEveryNewFileIsPrivate(String name) throws Exception {
        for (int backups : new int[] {0, 5}) {
            Path file = folder.resolve("logs" + backups).resolve(name).resolve(name + ".log");
            Files.createDirectories(file.getParent());
            Path old = Files.createFile(Path.of(file + ".4"));
            Files.setLastModifiedTime(old, FileTime.fromMillis(0));
            Logging.start(new LogSettings(Level.INFO, false, false, file, 100, 1, backups));
            for (int i = 0; i < 3; i++) {
                LogManager.getLogger("org.pdtoolkit.Some").info("x".repeat(100));
            }
            Logging.flush();
            backToStandardError();

            try (Stream<Path> all = Files.walk(folder.resolve("logs" + backups))) {
                List<Path> files = all.filter(Files::isRegularFile).toList();
                assertEquals(3, files.size(), files.toString());
                for (Path one : files) {
                    assertTrue(
                            one.toString().matches(Pattern.quote(file.toString()) + "(\\.\\d)?"),
                            one.toString());
                    assertEquals("rw-------", mode(one));
                }
            }
        }
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void anExistingFileKeepsItsMode() throws Exception {
        Path file = Files.createFile(folder.resolve("pd.log"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Logging.start(settings(file, 0));
        LogManager.getLogger("org.pdtoolkit.Some").info("first");
        Logging.flush();

        assertEquals("rw-r-----", mode(file));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noEntryHasThePasswordOfAUrl(boolean json) throws Exception {
        Path file = folder.resolve("pd.log");
        Logging.start(new LogSettings(Level.INFO, json, false, file, MEBIBYTE, 0, 0));
        String url = "http://monitor:opensesame@prometheus:9090";
        LogManager.getLogger("org.pdtoolkit.Some")
                .warn("cannot reach " + url, new IOException(url, new IOException(url)));
        Logging.flush();

        String content = Files.readString(file);
        assertFalse(content.contains("opensesame"), content);
        assertTrue(content.contains("cannot reach http://***@prometheus:9090"), content);
    }

    @Test
    void saysWhichFileItCannotWrite() {
        Path file = folder.resolve("directory");
        LogFileException e =
                assertThrows(
                        LogFileException.class,
                        () -> {
                            Files.createDirectory(file);
                            Logging.start(settings(file, 0));
                        });

        assertTrue(e.getMessage().contains(file.toString()), e.getMessage());
    }

    @Test
    void refusesALevelThatDoesNotExist() {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> Logging.setLevel("loud"));

        assertTrue(e.getMessage().startsWith("log level loud is illegal"), e.getMessage());
    }

    private static LogSettings settings(Path file, int backups) {
        return new LogSettings(Level.INFO, false, false, file, MEBIBYTE, 0, backups);
    }

    @ParameterizedTest
    @CsvSource({"renamed", "deleted", "replaced", "directory"})
    void aLogFileThatIsGoneIsCreatedAgain(String change) throws Exception {
        Path file = folder.resolve("logs/pd.log");
        Logging.start(settings(file, 0));
        Logger log = LogManager.getLogger("org.pdtoolkit.Some");
        for (int i = 0; i < 3; i++) {
            log.info("before");
            Logging.flush();
            switch (change) {
                case "deleted" -> Files.delete(file);
                case "directory" -> Files.move(file.getParent(), folder.resolve("old" + i));
                default -> Files.move(file, folder.resolve("old" + i));
            }
            if (change.equals("replaced")) {
                Files.createFile(file);
            }
            log.info("after");
            Logging.flush();
            List<String> lines = Files.readAllLines(file);
            assertEquals(1, lines.size(), lines.toString());
            assertTrue(lines.get(0).contains("after"), lines.get(0));
            if (!change.equals("replaced")) {
                assertEquals("rw-------", mode(file));
            }
        }
        assertEquals(0, Logging.health().droppedLines());
    }
}
