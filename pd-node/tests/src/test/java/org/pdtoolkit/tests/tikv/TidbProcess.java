package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/** One tidb-server on loopback, with the playground's configuration. Needs the mysql client. */
final class TidbProcess implements AutoCloseable {
    private static final Path CONFIG =
            Path.of("../../scripts/playground-tidb.toml").toAbsolutePath();
    private static final Duration BOOTSTRAP_TIMEOUT = Duration.ofMinutes(10);

    private final int port = Ports.free(2);
    private final TestHttp http = TestHttp.plain();
    private final Process process;

    TidbProcess(String binary, Path directory, List<String> pdUrls) throws IOException {
        this(binary, directory, pdUrls, "");
    }

    /** Starts TiDB with further sections of its configuration. */
    TidbProcess(String binary, Path directory, List<String> pdUrls, String settings)
            throws IOException {
        Files.createDirectories(directory);
        Path config =
                Files.writeString(
                        directory.resolve("tidb.toml"), Files.readString(CONFIG) + settings);
        ProcessBuilder builder =
                new ProcessBuilder(
                        binary,
                        "--config=" + config,
                        "--store=tikv",
                        "--path=" + String.join(",", pdUrls).replaceAll("https?://", ""),
                        "--host=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "-P=" + port,
                        "--status-host=127.0.0.1",
                        "--status=" + (port + 1),
                        "--socket=",
                        "--temp-dir=" + directory);
        builder.environment().put("TMPDIR", directory.toString());
        process =
                builder.directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
    }

    void awaitReady() {
        Await.until(
                "TiDB's bootstrap",
                BOOTSTRAP_TIMEOUT,
                () -> {
                    assertTrue(process.isAlive(), "TiDB has exited; see its log");
                    // The SQL port needs no certificate, and greets only once TiDB serves.
                    try (Socket socket = new Socket("127.0.0.1", port)) {
                        socket.setSoTimeout(1_000);
                        return socket.getInputStream().read() >= 0;
                    } catch (IOException notServing) {
                        return false;
                    }
                });
    }

    HttpResponse<String> get(String path) {
        return http.get("http://127.0.0.1:" + (port + 1) + path);
    }

    /** Runs statements that must succeed, and returns the rows with tabs between the columns. */
    List<String> sql(String statements) {
        try {
            Process client =
                    new ProcessBuilder(
                                    "mysql",
                                    "--no-defaults",
                                    "--batch",
                                    "--skip-column-names",
                                    "--default-character-set=utf8mb4",
                                    "--host=127.0.0.1",
                                    "--port=" + port,
                                    "--user=root")
                            .redirectErrorStream(true)
                            .start();
            client.getOutputStream().write(statements.getBytes(StandardCharsets.UTF_8));
            client.getOutputStream().close();
            String output =
                    new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, client.onExit().join().exitValue(), statements + "\n" + output);
            return output.lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run mysql, which must be in PATH", e);
        }
    }

    String value(String query) {
        return String.join("\n", sql(query));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
