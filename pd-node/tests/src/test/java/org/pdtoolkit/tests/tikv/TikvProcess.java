package org.pdtoolkit.tests.tikv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/** One tikv-server on loopback, with the playground's configuration and small regions. */
final class TikvProcess implements AutoCloseable {
    private static final Path PLAYGROUND_CONFIG =
            Path.of("..", "..", "scripts", "playground-tikv.toml");

    /**
     * Configuration that makes splits and replica repairs happen within a minute. With the defaults
     * they need gigabytes of data and half an hour.
     */
    private static final String SMALL_REGIONS =
            """

            [coprocessor]
            region-split-size = "2MiB"
            region-max-size = "3MiB"

            [raftstore]
            region-split-check-diff = "256KiB"
            pd-heartbeat-tick-interval = "10s"
            peer-stale-state-check-interval = "20s"
            max-peer-down-duration = "40s"
            """;

    private final Path directory;
    private final int port = Ports.free(2);
    private final ProcessBuilder builder;
    private Process process;

    TikvProcess(String binary, Path directory, List<String> pdUrls) {
        this.directory = directory;
        builder =
                new ProcessBuilder(
                                binary,
                                "--data-dir=" + directory.resolve("data"),
                                "--config=" + directory.resolve("tikv.toml"),
                                "--pd-endpoints=" + String.join(",", pdUrls),
                                "--addr=" + address(),
                                "--status-addr=127.0.0.1:" + (port + 1))
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        directory.resolve("log").toFile()));
        builder.environment().put("no_grpc_proxy", "127.0.0.1");
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    String statusUrl() {
        return "http://127.0.0.1:" + (port + 1) + "/status";
    }

    /**
     * Returns the value of a series of the store's metrics, or 0 if it has none yet.
     *
     * @param scheme {@code http} or {@code https}
     * @param series the name with its labels
     */
    double metric(TestHttp http, String scheme, String series) {
        check();
        return http.get(scheme + "://127.0.0.1:" + (port + 1) + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    void start() {
        start("");
    }

    /** Starts the store with further sections of its configuration. */
    void start(String settings) {
        startWithDefaultRegions(SMALL_REGIONS + settings);
    }

    /** Like {@link #start(String)}, but with TiKV's own region sizes and intervals. */
    void startWithDefaultRegions(String settings) {
        try {
            Files.createDirectories(directory);
            Files.writeString(
                    directory.resolve("tikv.toml"), Files.readString(PLAYGROUND_CONFIG) + settings);
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Throws if the store has exited without having been killed. */
    void check() {
        if (process != null && !process.isAlive()) {
            throw new AssertionError(
                    "TiKV exited with " + process.exitValue() + "; see " + directory + "/log");
        }
    }

    /** Sends SIGKILL and waits for the exit. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            process = null;
        }
    }

    @Override
    public void close() {
        kill();
    }
}
