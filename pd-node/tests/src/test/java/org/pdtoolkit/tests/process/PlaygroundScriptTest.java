package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.server.port.ClientPort;
import org.pdtoolkit.server.port.HttpReply;
import org.pdtoolkit.server.support.Ports;

/** How {@code scripts/playground} treats simulated stores, with processes that only look so. */
class PlaygroundScriptTest {
    private static final Path SCRIPT = Path.of("..", "..", "scripts", "playground");

    @TempDir Path directory;

    private final List<Process> pretended = new ArrayList<>();
    private Path stopped;
    private ClientPort port;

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
        // Until then it is still called bash.
        LocalCluster.await(
                "a process with that name",
                Duration.ofSeconds(20),
                () -> command(process.pid()).startsWith(title));
    }

    @AfterEach
    void end() throws IOException {
        Path pid = directory.resolve("stores/pid");
        if (Files.exists(pid)) {
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                    .filter(process -> command(process.pid()).contains("" + directory))
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
        pretended.forEach(Process::destroyForcibly);
        if (port != null) {
            port.close();
        }
    }

    private static String command(long pid) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"));
        } catch (IOException e) {
            return "";
        }
    }

    private record Said(int exit, String text) {}

    private Said playground(String... words) throws Exception {
        return end(begin(words));
    }

    private Process begin(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(SCRIPT.toString(), "--dir", "" + directory));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", "" + directory.resolve("jdk"));
        return builder.start();
    }

    private static Said end(Process process) throws Exception {
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Said(process.waitFor(), text);
    }

    @Test
    void aStoreIsStoppedAndStartedInOneLineThatSaysWhatToWatch() throws Exception {
        Said stop = playground("--stop-store", "2");
        assertEquals(0, stop.exit(), stop.text());
        assertTrue(
                stop.text().startsWith("playground: simulated-store-2 has lost its power"),
                stop.text());
        assertTrue(stop.text().contains("pdctl -u http://127.0.0.1:23001 watch "), stop.text());
        assertEquals(1, stop.text().lines().count());
        assertTrue(Files.exists(stopped));
        Said again = playground("--stop-store=2");
        assertTrue(again.text().contains("simulated-store-2 is stopped already"), again.text());

        Said start = playground("--start-store", "2");
        assertEquals(0, start.exit(), start.text());
        assertTrue(start.text().contains("simulated-store-2 is coming back; "), start.text());
        assertFalse(Files.exists(stopped));
        Said twice = playground("--start-store", "2");
        assertTrue(twice.text().contains("simulated-store-2 runs already"), twice.text());
    }

    /** A process has no command line for a moment whenever it becomes another program. */
    @Test
    void aProcessOnItsWayFromScriptToJavaIsNotTakenForEnded() throws Exception {
        String again = "exec bash -c \"$0\" \"$0\" \"$1\"";
        String title = "pd-node stores --dir " + directory.resolve("stores");
        Process process = new ProcessBuilder("bash", "-c", again, again, title).start();
        pretended.add(process);
        Files.writeString(directory.resolve("stores/pid"), process.pid() + "\n");

        for (int i = 0; i < 30; i++) {
            Said stop = playground("--stop-store", "2");
            assertEquals(0, stop.exit(), stop.text());
        }
    }

    @Test
    void aStoreThatThereIsNotIsRefused() throws Exception {
        Said none = playground("--stop-store", "5");

        assertEquals(2, none.exit(), none.text());
        assertTrue(none.text().contains("there is no store 5"), none.text());
    }

    /** A member serves; the stores are not started yet, and what runs as java then is a script. */
    private void serveWithout(String... java) throws IOException {
        pretended.remove(0).destroyForcibly();
        Files.delete(directory.resolve("stores/pid"));
        pretend("pd1", "pd-node --data-dir " + directory.resolve("pd1/data") + " ");
        for (String jar : List.of("lib/pd.jar", "lib/a.jar", "lib/pe.jar")) {
            Path file = directory.resolve("dist/pd-node").resolve(jar);
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        Path script = directory.resolve("jdk/bin/java");
        Files.createDirectories(script.getParent());
        Files.writeString(script, "#!/usr/bin/env bash\n" + String.join("\n", java) + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        port =
                Ports.open(
                        List.of(),
                        request -> CompletableFuture.completedStage(HttpReply.empty(200)));
        Files.writeString(
                directory.resolve("settings"),
                "nodes=1\nstorage=file\nbase_port="
                        + port.addresses().get(0).getPort()
                        + "\nstores=4\ndc=\n");
    }

    @Test
    void itReturnsWhenTheStoresHaveJoined() throws Exception {
        Path log = directory.resolve("stores/log");
        Files.writeString(log, "starting 4 stores\nall 4 stores have joined\n");
        serveWithout("sleep 1", "echo all 4 stores have joined", "while :; do sleep 1; done");
        Said start = playground("--detach");

        assertEquals(0, start.exit(), start.text());
        assertEquals(2, Files.readString(log).split(" have joined", -1).length - 1);
        assertTrue(start.text().contains("stores  simulated"), start.text());
    }

    @Test
    void itSaysWhenTheStoresDoNotJoin() throws Exception {
        serveWithout("sleep 0.5", "echo this PD has real stores", "exit 1");
        Said start = playground("--detach");

        assertEquals(1, start.exit(), start.text());
        assertTrue(start.text().contains("this PD has real stores\n"), start.text());
        assertTrue(start.text().contains("the simulated stores have ended"), start.text());
    }

    @Test
    void whoBreaksTheStartOffLeavesNothingRunning() throws Exception {
        serveWithout("while :; do sleep 1; done");
        Process start = begin();
        Path pid = directory.resolve("stores/pid");
        LocalCluster.await("the stores", Duration.ofSeconds(20), () -> Files.exists(pid));
        // That of the process would close what it still says.
        start.toHandle().destroy();
        Said said = end(start);

        assertEquals(130, said.exit(), said.text());
        assertTrue(said.text().contains("playground: stopped stores pd1"), said.text());
    }
}
