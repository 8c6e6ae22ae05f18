package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.RandomAccessFile;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.NotifyListener;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/** Runs a node whose log is a pipe that is never read. */
@Tag("long")
class StalledLogTest {
    private static final Pattern BLOCKED = Pattern.compile("\"blocked_ms\": \\d{3,}");
    private static final Pattern METRIC = Pattern.compile("\npd_log_blocked_seconds [0.]*[1-9]");

    @TempDir Path directory;

    private final TestHttp http = TestHttp.plain();
    private final int port = Ports.free(2);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeServesReloadsAndExitsWhileItsLogIsBlocked(boolean logFile) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        List<String> flags =
                List.of(
                        "--name=pd1",
                        "--data-dir=" + directory.resolve("data"),
                        "--client-urls=http://127.0.0.1:" + port,
                        "--peer-urls=http://127.0.0.1:" + (port + 1),
                        "--log-outputs=" + (logFile ? pipe : "stderr"));
        RandomAccessFile unread = new RandomAccessFile(pipe.toFile(), "rw");
        try (unread;
                NotifyListener systemd = new NotifyListener(directory.resolve("n").toString());
                NodeProcess node =
                        new NodeProcess("pd1", flags, logFile ? directory.resolve("err") : pipe)) {
            node.with(Map.of("NOTIFY_SOCKET", systemd.address())).start();
            systemd.await("STATUS=leader");
            String large = "{\"%s\":1}".formatted("x".repeat(3_000));
            Await.until(
                    "a blocked log",
                    () -> {
                        send("POST", "/pd/api/v1/config", large);
                        String failures = send("GET", "/pd/api/v1/admin/failures", "").body();
                        return BLOCKED.matcher(failures).find()
                                && METRIC.matcher(send("GET", "/metrics", "").body()).find();
                    });

            assertEquals(200, send("POST", "/v3/kv/compaction", "{\"revision\":2}").statusCode());
            assertEquals(200, send("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}").statusCode());
            systemd.clear();
            node.hangUp();
            systemd.await("READY=1");
            assertEquals(0, node.stop());
        }
    }

    private HttpResponse<String> send(String method, String path, String body) {
        return http.send(method, "http://127.0.0.1:" + port + path, body);
    }
}
