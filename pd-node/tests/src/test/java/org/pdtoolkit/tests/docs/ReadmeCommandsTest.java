package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Ports;

/**
 * Runs the commands of the README and of the tour in order, against the playground that they start.
 *
 * <p>The commands run in a temporary copy of {@code scripts}, with links to the packaged jars. In
 * that copy {@code scripts/build} only records that it was called, because a build would replace
 * the jars that other tests are using.
 */
@Tag("slow")
class ReadmeCommandsTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*?)(?: +#.*)?$");
    private static final Pattern MAN_COMMAND = Pattern.compile("`man ([^`]+)`");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * The number of consecutive ports to reserve for the playground's three members, whose ports
     * are ten apart.
     */
    private static final int PORTS = 22;

    /** Commands that run only with {@code --help}, and the reason for each. */
    private static final Map<String, String> HELP_ONLY =
            Map.of(
                    "scripts/test",
                    "it would start the test suite again",
                    "scripts/playground --tikv /path/to/tikv-server --tidb /path/to/tidb-server"
                            + " --dir /tmp/real --detach",
                    "it needs the binaries of TiKV and TiDB");

    @TempDir private Path checkout;

    private int basePort;

    @BeforeEach
    void copyScripts() throws IOException {
        basePort = Ports.free(PORTS);
        try (Stream<Path> files = Files.walk(Documents.ROOT.resolve("scripts"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        checkout.resolve(Documents.ROOT.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Files.writeString(
                checkout.resolve("scripts/build"), "#!/usr/bin/env bash\n: >\"$0.called\"\n");
        Files.createSymbolicLink(checkout.resolve("man"), Documents.ROOT.resolve("man"));
        for (String dist : List.of("pd-node/server/target/dist", "pdctl/target/dist")) {
            Path lib = Documents.ROOT.resolve(dist).resolve("lib");
            assertTrue(Files.isDirectory(lib), lib + " is missing; run scripts/test");
            Path copy = Files.createDirectories(checkout.resolve(dist));
            Files.createSymbolicLink(copy.resolve("lib"), lib);
            try (DirectoryStream<Path> archives =
                    Files.newDirectoryStream(lib.getParent(), "*.jsa*")) {
                for (Path archive : archives) {
                    Files.createSymbolicLink(copy.resolve(archive.getFileName()), archive);
                }
            }
            Files.writeString(copy.resolve("stamp"), "test\n");
        }
    }

    @AfterEach
    void stopPlayground() throws Exception {
        if (Files.exists(checkout.resolve("playground"))) {
            assertSucceeds(checkout, "scripts/playground --stop");
        }
    }

    @Test
    void everyCommandSucceeds() throws Exception {
        List<String> commands =
                Documents.matches(
                        COMMAND,
                        Files.readString(Documents.README)
                                + Files.readString(Documents.GUIDES.resolve("guides/tour.md")));
        assertTrue(commands.containsAll(HELP_ONLY.keySet()), "HELP_ONLY is stale: " + commands);
        assertTrue(commands.size() > 10, "found only " + commands);
        for (String command : commands) {
            if (HELP_ONLY.containsKey(command)) {
                assertSucceeds(Documents.ROOT, command + " --help");
            } else if (command.startsWith("scripts/playground") && command.contains("--detach")) {
                assertSucceeds(checkout, command + " --base-port " + basePort);
            } else {
                assertSucceeds(checkout, command);
            }
        }
        assertTrue(commands.get(0).startsWith("scripts/playground "), commands.get(0));
        assertTrue(
                Files.exists(checkout.resolve("scripts/build.called")),
                "the README's first command must build the project");
    }

    /** Checks the files that man would open, so that the test does not need man itself. */
    @Test
    void theEnvScriptProvidesTheNamedManPages() throws Exception {
        List<String> names = Documents.matches(MAN_COMMAND, Files.readString(Documents.README));
        assertTrue(names.contains("pdctl"), names.toString());
        for (String name : names) {
            assertSucceeds(checkout, ". scripts/env && cat \"${MANPATH%%:*}\"/man?/" + name + ".?");
        }
    }

    private void assertSucceeds(Path directory, String command) throws Exception {
        Path output = checkout.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.matches("(PD|PDCTL|ETCD|XDG)_.*|MANPATH"));
        environment.put("HOME", checkout.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PD_ADDR", "http://127.0.0.1:" + basePort);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            boolean exited = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            String message = "$ " + command + "\n" + Files.readString(output);
            assertTrue(exited, "timed out: " + message);
            assertEquals(0, process.exitValue(), message);
        } finally {
            process.destroy();
        }
    }
}
