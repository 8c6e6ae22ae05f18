package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.etcdserverpb.SnapshotRequest;
import org.pdtoolkit.wire.etcdserverpb.SnapshotResponse;

/**
 * Moves a one-member cluster between servers on the same URLs. Runs one server at a time, and stops
 * it when closed.
 */
final class SnapshotTools implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 300;

    final String clientUrl;
    final String peerUrl;
    private final Path directory;
    private Process server;
    private int files;

    SnapshotTools(Path directory) {
        this.directory = directory;
        int port = Ports.free(2);
        clientUrl = "http://127.0.0.1:" + port;
        peerUrl = "http://127.0.0.1:" + (port + 1);
    }

    /** Returns the program that an environment variable names, or skips the test. */
    static String program(String variable) {
        String path = System.getenv().getOrDefault(variable, "");
        assumeTrue(!path.isEmpty(), "set " + variable + " to the path of that program");
        return path;
    }

    Path newPath(String kind) {
        return directory.resolve(++files + "-" + kind);
    }

    /** Starts a server as the member pd1, with the flags that all three servers share. */
    void start(List<String> program, Path data) throws IOException {
        stop();
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--name=pd1", "--data-dir=" + data));
        command.add("--initial-cluster=pd1=" + peerUrl);
        server = launch(command, newPath("log"));
    }

    /** Returns the URL flags of pd-server and pd-node. */
    List<String> pdCommand(List<String> program) {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--client-urls=" + clientUrl, "--peer-urls=" + peerUrl));
        return command;
    }

    Path save(EtcdSession session) throws IOException {
        Path file = newPath("saved.db");
        try (OutputStream out = Files.newOutputStream(file)) {
            Iterator<SnapshotResponse> parts =
                    session.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
            while (parts.hasNext()) {
                parts.next().getBlob().writeTo(out);
            }
        }
        return file;
    }

    /** Restores a snapshot with pd-node, and returns the data directory. */
    Path restoreForNode(Path file, String... flags) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--id-margin=0", "--timestamp-margin=0"));
        all.addAll(List.of(flags));
        return restore(NodeProcess.command(List.of()), file, all.toArray(String[]::new));
    }

    /** Returns the release of a pd-server. */
    PdRelease releaseOf(String pdServer) throws IOException, InterruptedException {
        String first = run(List.of(pdServer, "--version")).lines().findFirst().orElseThrow();
        return PdRelease.forMove(first.replace("Release Version:", "").strip()).orElseThrow();
    }

    /** Converts a snapshot of pd-node, restores it with etcdutl, and returns the data directory. */
    Path restoreForEtcd(Path file, String... flags) throws IOException, InterruptedException {
        Path converted = newPath("converted.db");
        List<String> convert = new ArrayList<>(List.of("snapshot", "convert", file.toString()));
        convert.addAll(List.of("--to=etcd", "--output=" + converted));
        convert.addAll(List.of(flags));
        run(NodeProcess.command(convert));
        // The status command also runs bbolt's own consistency check.
        run(List.of(program("ETCDUTL"), "snapshot", "status", converted.toString()));
        return restore(List.of(program("ETCDUTL")), converted);
    }

    private Path restore(List<String> program, Path file, String... flags)
            throws IOException, InterruptedException {
        Path data = newPath("data");
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("snapshot", "restore", file.toString(), "--data-dir=" + data));
        command.addAll(List.of("--name=pd1", "--initial-cluster=pd1=" + peerUrl));
        command.add("--initial-advertise-peer-urls=" + peerUrl);
        command.addAll(List.of(flags));
        run(command);
        return data;
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        Path log = newPath("log");
        Process process = launch(command, log);
        try {
            assertTrue(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS), command + " timed out");
            assertEquals(0, process.exitValue(), Files.readString(log));
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process launch(List<String> command, Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(key -> key.matches("(PD_NODE|ETCD)_.*"));
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    @Override
    public void close() {
        stop();
    }

    /** Kills the server, if one runs. */
    void stop() {
        if (server != null) {
            server.destroyForcibly().onExit().join();
        }
    }
}
