package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.NotifyListener;
import org.pdtoolkit.tests.support.Ports;

/** Tests the JVM flags and the environment that {@code scripts/pd-node} sets. */
class LauncherTest {
    @TempDir Path etc;

    @ParameterizedTest
    @CsvSource({"1g, 512, 512", "16g, 8192, 8192", "256g, 28000, 32768"})
    void theDefaultHeapIsHalfTheMemoryUpToTheLimitOfCompressedReferences(
            String memory, long leastMib, long mostMib) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("../../scripts/pd-node", "--version").redirectErrorStream(true);
        builder.environment().remove("PD_NODE_JAVA_OPTS");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=" + memory + " -XX:+PrintCommandLineFlags");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);

        Matcher heap = Pattern.compile("-XX:MaxHeapSize=(\\d+)").matcher(output);
        assertTrue(heap.find(), output);
        long mib = Long.parseLong(heap.group(1)) >> 20;
        assertTrue(leastMib <= mib && mib <= mostMib, mib + " MiB");
    }

    @ParameterizedTest
    @CsvSource({"1GiB, 1024", "300m, 300", "128MiB, 128"})
    void oneVariableSetsTheHeapAndKeepsTheOtherDefaults(String size, long mib)
            throws IOException, InterruptedException {
        String output =
                launch(
                        0,
                        "PD_NODE_HEAP="
                                + size
                                + " JAVA_TOOL_OPTIONS=-XX:+PrintCommandLineFlags $0 -V");
        assertTrue(output.contains("-XX:MaxHeapSize=" + (mib << 20) + " "), output);
        assertTrue(output.contains("-XX:G1PeriodicGCInterval=60000"), output);
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAM=8g, MaxHeapSize=4294967296",
        "-XX:MaxRAM=256g, InitialHeapSize=268435456",
        "-XX:MaxRAM=8g -XX:MaxRAMPercentage=12.5, MaxHeapSize=1073741824",
        "-XX:MaxRAM=8g -Xms64m, MaxHeapSize=4294967296",
        "-XX:MaxRAM=8g -Xmn32m, MaxHeapSize=4294967296",
        "-XX:MaxRAM=8g -XX:InitialRAMPercentage=1, MaxHeapSize=4294967296",
        "-XX:MaxRAM=200g -Xms64m, +UseCompressedOops",
        "-Xmx64m, MaxHeapSize=67108864",
        "-Xmx40g, MaxHeapSize=42949672960"
    })
    void pdctlsHeapStartsSmallAndGrowsWithTheMachineUnlessTheUserSizesIt(
            String options, String flag) throws IOException, InterruptedException {
        String output =
                launch(
                        0,
                        "JAVA_TOOL_OPTIONS='-XX:+PrintCommandLineFlags "
                                + options
                                + "' ${0%/*}/pdctl --version");
        assertTrue(output.contains("-XX:" + flag + " "), output);
        assertFalse(output.contains("warning"), output);
    }

    @Test
    void theJavaOptionsOverrideTheHeapAndAnInvalidHeapIsNamed()
            throws IOException, InterruptedException {
        String output =
                launch(
                        0,
                        "PD_NODE_HEAP=1g PD_NODE_JAVA_OPTS='-Xmx200m"
                                + " -XX:+PrintCommandLineFlags' $0 -V");
        assertTrue(output.contains("-XX:MaxHeapSize=209715200 "), output);
        assertTrue(launch(2, "PD_NODE_HEAP=4 $0 -V").contains("invalid PD_NODE_HEAP '4'"));
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS=-Xshare:off $0",
        "JDK_JAVA_OPTIONS=-Xshare:auto ${0%/*}/pdctl",
        "_JAVA_OPTIONS=-XX:SharedArchiveFile=missing.jsa ${0%/*}/pdctl",
        "PD_NODE_JAVA_OPTS=-XX:DumpLoadedClassList=list $0"
    })
    void theUsersClassDataOptionsReplaceTheArchive(String command)
            throws IOException, InterruptedException {
        launch(0, command + " --version");
    }

    /** Runs a Bash command in which $0 is the launcher, and returns its output. */
    private String launch(int exitCode, String command) throws IOException, InterruptedException {
        String launcher = Path.of("../../scripts/pd-node").toAbsolutePath().toString();
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", command, launcher)
                        .directory(etc.toFile())
                        .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PD_NODE_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("CONFIGURATION_DIRECTORY", etc.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(exitCode, process.waitFor(), output);
        return output;
    }

    /** The JVM inflates and searches the manifest of each jar on the class path at every start. */
    @Test
    @Tag("slow")
    void aMembersClassPathHasNoJarWithALargeManifest() throws IOException, InterruptedException {
        String output = launch(0, "JDK_JAVA_OPTIONS=-XshowSettings:properties $0 --version");
        List<String> jars =
                Pattern.compile("([^/\\s]+\\.jar)\n")
                        .matcher(output)
                        .results()
                        .map(jar -> jar.group(1))
                        .toList();
        assertTrue(jars.size() > 20, output);
        for (String name : jars) {
            try (JarFile jar = new JarFile("../server/target/dist/lib/" + name)) {
                JarEntry manifest = jar.getJarEntry(JarFile.MANIFEST_NAME);
                assertTrue(manifest == null || manifest.getSize() < 64 << 10, name);
            }
        }
    }

    @Test
    @Tag("slow")
    void theCertsCommandFindsItsLibraries() throws IOException, InterruptedException {
        launch(0, "$0 certs init tls --client admin");
        String output = launch(0, "$0 certs list tls");
        assertTrue(output.contains("admin"), output);
    }

    @Test
    @Tag("slow")
    void aConfigCheckHasTheUnitsDefaultsAndVariables() throws IOException, InterruptedException {
        Files.writeString(
                etc.resolve("test-7.toml"),
                "lease = 4\ninitial-cluster = 'test-7=http://127.0.0.1:2380'\n");
        Files.writeString(
                etc.resolve("test-7.env"),
                """
                # PD_NODE_NAME=other
                PD_NODE_JAVA_OPTS=-Xmx128m \\
                  -XX:TieredStopAtLevel=1
                 PD_NODE_LEASE = "5"
                """);

        String output = launch(0, "$0 --config test-7.toml --config-check");
        assertTrue(output.contains("PD_NODE_LEASE overrides lease"), output);

        Files.writeString(etc.resolve("test-7.env"), "PD_NODE_JAVA_OPTS='-Xmx1gb'");
        output = launch(2, "$0 --config-check --config=$PWD/test-7.toml");
        assertTrue(output.contains("Invalid maximum heap size: -Xmx1gb"), output);
        output = launch(1, "$0 storage repair data --config test-7.toml");
        assertTrue(output.contains("Invalid maximum heap size: -Xmx1gb"), output);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xmx1gb",
                "-XX:+NoSuchFlag",
                "-Xms2g -Xmx1g",
                "Xmx1g",
                "-Xlog:nosuchtag:gc.txt",
                "-Xlog:gc:missing/gc.txt"
            })
    void underSystemdInvalidJvmOptionsPreventARestart(String options)
            throws IOException, InterruptedException {
        String output =
                launch(2, "NOTIFY_SOCKET=$PWD/notify PD_NODE_JAVA_OPTS='" + options + "' $0 -V");
        assertTrue(output.contains("correct PD_NODE_JAVA_OPTS='" + options), output);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    0 | PD_NODE_JAVA_OPTS=@plain
                    0 | JDK_JAVA_OPTIONS=@logging
                    0 | JDK_JAVA_OPTIONS='--add-opens java.base/java.io=ALL-UNNAMED -Xloggc:gc'
                    2 | JAVA_TOOL_OPTIONS='--add-opens java.base/java.io=ALL-UNNAMED -Xloggc:gc'
                    2 | JAVA_TOOL_OPTIONS=@logging
                    2 | JAVA_TOOL_OPTIONS='-verbose:gc -Dopen="quote'
                    2 | JAVA_TOOL_OPTIONS=-XX:StartFlightRecording=filename=missing/file
                    2 | JAVA_TOOL_OPTIONS=-Xlog:gc:file=.
                    """)
    void theTrialRefusesExactlyTheOptionsThatTheJvmRefuses(int exitCode, String variable)
            throws IOException, InterruptedException {
        String plain = "-Da=1# a comment\n-Db=\"a \\\" b\"\n";
        Files.writeString(etc.resolve("plain"), plain);
        Files.writeString(etc.resolve("logging"), plain + "-Xlog:gc:gc.txt\n");

        launch(exitCode / 2, variable + " $0 -V");
        launch(exitCode, "NOTIFY_SOCKET=$PWD/notify " + variable + " $0 -V");
    }

    @Test
    @Tag("slow")
    void theOptionsOfAUnitMaySpanLinesAndItsCheckStartsNoAgent()
            throws IOException, InterruptedException {
        try (ServerSocket jmx = new ServerSocket(Ports.free(1))) {
            Files.writeString(
                    etc.resolve("pd1.toml"), "data-dir = \"" + etc.resolve("data") + "\"\n");
            Files.writeString(
                    etc.resolve("pd1.env"),
                    """
                    PD_NODE_JAVA_OPTS="-Xmx200m
                      -Dcom.sun.management.jmxremote.port=%d
                      -Dcom.sun.management.jmxremote.authenticate=false
                      -XX:+PrintCommandLineFlags"
                    """
                            .formatted(jmx.getLocalPort()));
            String output = launch(0, "$0 --config pd1.toml --config-check");
            assertTrue(output.contains("-XX:MaxHeapSize=209715200"), output);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PD_NODE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void theAdministratorsOptionsTakeEffect(String variable)
            throws IOException, InterruptedException {
        String output =
                launch(
                        0,
                        variable
                                + "='-Xlog:gc:file=gc.txt -verbose:gc -XX:MaxInlineLevel=7"
                                + " -Xms300m'"
                                + " _JAVA_OPTIONS=-XX:+PrintCommandLineFlags $0 -V");
        assertTrue(Files.readString(etc.resolve("gc.txt")).contains("Using "));
        assertTrue(output.contains("] Using "), output);
        assertTrue(output.contains("-XX:MaxInlineLevel=7 "), output);
        assertTrue(output.contains("-XX:InitialHeapSize=" + (300 << 20) + " "), output);
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(
            strings = {
                "PD_NODE_JAVA_OPTS=-Xlog:gc*:file=logs/gc:time:filecount=3,filesize=1m",
                "PD_NODE_JAVA_OPTS=@options",
                "JAVA_TOOL_OPTIONS=-Xloggc:logs/gc",
                "JDK_JAVA_OPTIONS=-XX:StartFlightRecording=filename=logs/gc",
                "_JAVA_OPTIONS=-XX:VMOptionsFile=options"
            })
    void aCheckAndItsTrialLeaveTheMembersFilesAlone(String variable)
            throws IOException, InterruptedException {
        Files.writeString(etc.resolve("pd1.toml"), "data-dir = 'data'\n");
        Files.writeString(etc.resolve("pd1.env"), variable);
        Files.writeString(etc.resolve("options"), "-Dnote='a b'\n\"-Xlog:gc:logs/gc\"\n");
        Files.writeString(Files.createDirectory(etc.resolve("logs")).resolve("gc"), "kept");

        launch(0, "$0 --config pd1.toml --config-check");

        assertEquals("logs/gc:kept\n", launch(0, "grep -H '' logs/*"));
        assertEquals("gc\n", launch(0, "ls logs"));
    }

    @Test
    void onlyTheMemberOpensItsLogAfterTheTrial() throws IOException, InterruptedException {
        launch(0, "NOTIFY_SOCKET=$PWD/notify PD_NODE_JAVA_OPTS=-Xlog:gc:gc.txt $0 -V");
        assertEquals("gc.txt\n", launch(0, "ls"));
    }

    @Test
    @Tag("slow")
    void aFailedStartLeavesItsCauseAsTheStatusAndARefusedReloadDoesNot()
            throws IOException, InterruptedException {
        Files.writeString(etc.resolve("bad.toml"), "lease = 'long'\n");
        Files.writeString(etc.resolve("systemd-notify"), "#!/bin/sh\necho \"$@\" >>notified\n");
        try (NotifyListener systemd = new NotifyListener(etc.resolve("notify").toString())) {
            String unit = "chmod +x systemd-notify; PATH=$PWD:$PATH NOTIFY_SOCKET=$PWD/notify ";
            String invalidOptions = unit + "PD_NODE_JAVA_OPTS=-Xmx1gb $0";
            for (String start : List.of(unit + "$0 --config bad.toml", invalidOptions)) {
                String output = launch(2, start + " --config-check");
                assertTrue(output.contains("pd-node: invalid configuration"), output);
                assertFalse(output.contains("not started"), output);
                launch(2, start);
            }

            assertTrue(systemd.await("STATUS=not started: ").contains("lease"));
            assertEquals(1, systemd.received().size());
            assertLinesMatch(
                    List.of("--status=not started: the JVM rejects its options.*"),
                    Files.readAllLines(etc.resolve("notified")));
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"-Xms1g", "-XX:+UseParallelGC", "-Xmx64m -XX:+UseSerialGC"})
    void pdctlStartsWithInheritedHeapAndCollectorFlags(String flags)
            throws IOException, InterruptedException {
        String output = launch(0, "JAVA_TOOL_OPTIONS='" + flags + "' ${0%-node}ctl --help");
        assertTrue(output.contains("member"), output);
    }
}
