package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/** Tests how {@code scripts/playground} manages stores, with shell scripts as fake stores. */
class PlaygroundScriptTest {
    private static final Path SCRIPT = Path.of("..", "..", "scripts", "playground");

    @TempDir Path directory;

    private final List<Process> pretended = new ArrayList<>();
    private Path stopped;
    private final List<HttpServer> servers = new ArrayList<>();
    private int basePort;

    @BeforeEach
    void pretend() throws IOException {
        Path folder = Files.createDirectories(directory.resolve("stores"));
        stopped = folder.resolve("store-2.stopped");
        Files.createDirectories(directory.resolve("pd1/data"));
        Files.writeString(
                directory.resolve("settings"),
                "nodes=1\nstorage=file\nbase_port=23001\nstores=4\ndc=\n");
        pretend("stores", "pd-node stores --dir " + folder);
    }

    private void pretend(String name, String title) throws IOException {
        Process process =
                new ProcessBuilder("bash", "-c", "exec -a \"$0\" sleep 600", title).start();
        pretended.add(process);
        Files.writeString(directory.resolve(name + "/pid"), process.pid() + "\n");
        // Wait for the exec; until then the process is still named bash.
        Await.until(
                "a process with that name",
                Duration.ofSeconds(20),
                () -> command(process.pid()).startsWith(title));
    }

    @AfterEach
    void end() throws IOException {
        for (String name : List.of("stores", "tikv1")) {
            if (Files.exists(directory.resolve(name + "/pid"))) {
                ProcessHandle.of(pid(name))
                        .filter(process -> command(process.pid()).contains("" + directory))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
        }
        pretended.forEach(Process::destroyForcibly);
        servers.forEach(server -> server.stop(0));
    }

    private long pid(String name) throws IOException {
        return Long.parseLong(Files.readString(directory.resolve(name + "/pid")).strip());
    }

    private static String command(long pid) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"));
        } catch (IOException e) {
            return "";
        }
    }

    private record ScriptResult(int exit, String text) {}

    private ScriptResult playground(String... words) throws Exception {
        return end(begin(words));
    }

    private Process begin(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString(), "--dir", "" + directory));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", "" + directory.resolve("jdk"));
        return builder.start();
    }

    private static ScriptResult end(Process process) throws Exception {
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ScriptResult(process.waitFor(), text);
    }

    @Test
    void aStoreIsStoppedAndStartedInOneLineThatSaysWhatToWatch() throws Exception {
        ScriptResult stop = playground("--stop-store", "2");
        assertEquals(0, stop.exit(), stop.text());
        assertTrue(
                stop.text().startsWith("playground: simulated-store-2 has stopped; "), stop.text());
        assertTrue(stop.text().contains("pdctl -u http://127.0.0.1:23001 watch "), stop.text());
        assertEquals(1, stop.text().lines().count());
        assertTrue(Files.exists(stopped));
        ScriptResult again = playground("--stop-store=2");
        assertTrue(again.text().contains("simulated-store-2 is already stopped"), again.text());

        ScriptResult start = playground("--start-store", "2");
        assertEquals(0, start.exit(), start.text());
        assertTrue(start.text().contains("simulated-store-2 is restarting; "), start.text());
        assertFalse(Files.exists(stopped));
        ScriptResult twice = playground("--start-store", "2");
        assertTrue(twice.text().contains("simulated-store-2 is already running"), twice.text());
    }

    @Test
    void aStoreIsRestartedByItsAddress() throws Exception {
        Files.createFile(stopped);

        assertResult(0, "is restarting", playground("--restart-store=simulated-store-2:20160"));

        assertTrue(Files.exists(stopped.resolveSibling("store-2.restart")));
        assertFalse(Files.exists(stopped));
        assertResult(2, "there is no store h:1", playground("--restart-store=h:1"));
    }

    @Test
    void zonesMustFitTheStores() throws Exception {
        assertResult(2, "--zones takes 1 to 99", playground("--zones=0"));
        assertResult(2, "needs at least as many stores", playground("--zones=5"));
        assertResult(2, "were created with no zones", playground("--zones=2"));
        assertResult(2, "were created with --workload uniform", playground("--workload=tidb"));
    }

    /**
     * The script must find a process even during an exec, when its command line is briefly empty.
     */
    @Test
    void aProcessIsStillFoundDuringExec() throws Exception {
        String again = "exec bash -c \"$0\" \"$0\" \"$1\"";
        String title = "pd-node stores --dir " + directory.resolve("stores");
        Process process = new ProcessBuilder("bash", "-c", again, again, title).start();
        pretended.add(process);
        Files.writeString(directory.resolve("stores/pid"), process.pid() + "\n");

        for (int i = 0; i < 30; i++) {
            ScriptResult stop = playground("--stop-store", "2");
            assertEquals(0, stop.exit(), stop.text());
        }
    }

    @Test
    void anUnknownStoreIsRejected() throws Exception {
        ScriptResult none = playground("--stop-store", "5");

        assertEquals(2, none.exit(), none.text());
        assertTrue(none.text().contains("there is no store 5"), none.text());
    }

    /**
     * Sets up a fake running member without stores.
     *
     * @param java the lines of a shell script that replaces the java binary
     */
    private void startFakeMember(String... java) throws IOException {
        pretended.remove(0).destroyForcibly();
        Files.delete(directory.resolve("stores/pid"));
        pretend("pd1", "pd-node --data-dir " + directory.resolve("pd1/data") + " ");
        for (String jar : List.of("lib/pd.jar", "lib/a.jar", "lib/pe.jar")) {
            Path file = directory.resolve("dist/pd-node").resolve(jar);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        script("jdk/bin/java", java);
        Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        basePort = Ports.free(4);
        serve(basePort);
        Files.writeString(
                directory.resolve("settings"),
                "nodes=1\nstorage=file\nbase_port=" + basePort + "\nstores=4\ndc=\n");
    }

    private String script(String name, String... lines) throws IOException {
        Path script = directory.resolve(name);
        Files.createDirectories(script.getParent());
        Files.writeString(script, "#!/usr/bin/env bash\n" + String.join("\n", lines) + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        return script.toString();
    }

    /** Starts an HTTP server on the port that responds with 200 to every request. */
    private HttpServer serve(int port) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        server.start();
        servers.add(server);
        return server;
    }

    @Test
    void itReturnsWhenTheStoresHaveJoined() throws Exception {
        Path log = directory.resolve("stores/log");
        Files.writeString(log, "starting 4 stores\nall 4 stores have joined\n");
        startFakeMember("sleep 1", "echo all 4 stores have joined", "while :; do sleep 1; done");
        ScriptResult start = playground("--detach");

        assertEquals(0, start.exit(), start.text());
        assertEquals(2, Files.readString(log).split(" have joined", -1).length - 1);
        assertTrue(start.text().contains("stores  simulated"), start.text());
    }

    @Test
    void itSaysWhenTheStoresDoNotJoin() throws Exception {
        startFakeMember("sleep 0.5", "echo this PD has real stores", "exit 1");
        ScriptResult start = playground("--detach");

        assertEquals(1, start.exit(), start.text());
        assertTrue(start.text().contains("this PD has real stores\n"), start.text());
        assertTrue(start.text().contains("the simulated stores have exited"), start.text());
    }

    @Test
    void anInterruptedStartLeavesNothingRunning() throws Exception {
        startFakeMember("while :; do sleep 1; done");
        Process start = begin();
        Path pid = directory.resolve("stores/pid");
        Await.until("the stores", Duration.ofSeconds(20), () -> Files.exists(pid));
        // Use the process handle, because Process.destroy() would also close the output stream.
        start.toHandle().destroy();
        ScriptResult said = end(start);

        assertEquals(130, said.exit(), said.text());
        assertTrue(said.text().contains("playground: stopped stores pd1"), said.text());
    }

    private static void assertResult(int exit, String expected, ScriptResult said) {
        assertEquals(exit, said.exit(), said.text());
        assertTrue(said.text().contains(expected), said.text());
    }

    @Test
    void invalidTikvOptionsAreRejectedBeforeAnythingStarts() throws Exception {
        String tikv = script("tikv-server", "exit 0");
        String settings = Files.readString(directory.resolve("settings"));

        assertResult(2, "no such file", playground("--tikv", tikv + "-missing"));
        assertResult(2, "no such file", playground("--tikv=no-such-tikv-server"));
        assertResult(2, "is a directory", playground("--tikv", "" + directory));
        assertResult(2, "not executable", playground("--tikv", directory + "/settings"));
        assertResult(2, "takes 1 to 9, got '0'", playground("--tikv", tikv, "--stores=0"));
        assertResult(2, "takes 1 to 9, got '10'", playground("--tikv", tikv, "--stores=10"));
        assertResult(2, "--regions is for simulated", playground("--tikv", tikv, "--regions=5"));
        Files.createFile(directory.resolve("stores/log"));
        assertResult(2, "has simulated stores", playground("--tikv", tikv));
        assertEquals(settings, Files.readString(directory.resolve("settings")));
    }

    @Test
    void aTikvThatExitsIsReportedWithItsLog() throws Exception {
        startFakeMember("exit 1");
        String tikv = script("tikv-server", "echo store is tombstone", "exit 1");
        ScriptResult start = playground("--detach", "--tikv", tikv, "--stores=1");

        assertResult(1, "store is tombstone\nplayground: tikv1 (" + tikv + ") has exited", start);
        assertResult(1, "delete " + directory.resolve("tikv1/data"), start);
    }

    @Test
    void aTikvPortInUseIsReported() throws Exception {
        startFakeMember("exit 1");
        serve(basePort + 2);
        ScriptResult start = playground("--detach", "--tikv", script("tikv-server"), "--stores=1");

        assertResult(1, "port " + (basePort + 2) + " of tikv1 is in use", start);
    }

    @Test
    void aTikvIsStartedKilledRestartedAndStopped() throws Exception {
        startFakeMember("exit 1");
        String tikv = script("my tikv/server", "echo \"$@\"", "while :; do sleep 0.2; done");
        Process starting = begin("--detach", "--tikv", tikv, "--stores=1");
        HttpServer status = serveStatusAtStart(1);
        assertResult(0, "tikv1  127.0.0.1:" + (basePort + 2), end(starting));
        assertEquals(
                "--data-dir %1$s/tikv1/data --config %1$s/tikv.toml --pd-endpoints http://%2$s:%3$d"
                                .formatted(directory, "127.0.0.1", basePort)
                        + " --addr 127.0.0.1:%d --status-addr 127.0.0.1:%d"
                                .formatted(basePort + 2, basePort + 3),
                tikvLog().get(0));
        assertResult(0, "tikv1 is already running", playground("--start-store=1"));

        long first = pid("tikv1");
        assertResult(0, "killed tikv1", playground("--stop-store=1"));
        assertEquals("", command(first));
        status.stop(0);
        assertResult(0, (basePort + 3) + "  not running", playground("--status"));
        assertResult(0, "tikv1 is already stopped", playground("--stop-store=1"));

        Files.writeString(directory.resolve("tikv.toml"), "# edited\n");
        starting = begin("--start-store=1");
        serveStatusAtStart(2);
        assertResult(0, "started tikv1", end(starting));
        assertEquals("# edited\n", Files.readString(directory.resolve("tikv.toml")));

        long second = pid("tikv1");
        assertResult(0, "stopped tikv1 pd1", playground("--stop"));
        assertEquals("", command(second));
        assertResult(1, "no member is running", playground("--start-store=1"));
    }

    /** Waits until tikv1 has been started {@code starts} times, then serves its status port. */
    private HttpServer serveStatusAtStart(int starts) throws IOException {
        Await.until("tikv1", Duration.ofSeconds(60), () -> tikvLog().size() >= starts);
        return serve(basePort + 3);
    }

    private List<String> tikvLog() {
        try {
            return Files.readAllLines(directory.resolve("tikv1/log"));
        } catch (IOException notYet) {
            return List.of();
        }
    }
}
