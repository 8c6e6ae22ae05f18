package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.TestHttp;

@Tag("slow")
class MemberHostTest {
    private final Deque<MemberHost> idle = new ArrayDeque<>();
    private final TestHttp http = TestHttp.plain();

    @TempDir Path directory;

    @AfterEach
    void endHosts() {
        for (MemberHost host : idle) {
            host.close();
        }
    }

    @Test
    void aMemberInheritsNothingFromThePreviousOne() throws IOException {
        try (ProcessCluster cluster = cluster("first", Elections.SLOW)) {
            String api = startMember(cluster);
            assertEquals(200, post(api + "config", "{\"leader-schedule-limit\": 7}"));
            assertEquals(200, post(api + "admin/log", "\"error\""));
        }
        try (ProcessCluster cluster = cluster("second", Elections.SLOW)) {
            String api = startMember(cluster);
            assertTrue(idle.isEmpty(), "the host is used again");
            String settings = http.get(api + "config/schedule").body();
            assertTrue(settings.contains("\"leader-schedule-limit\": 4"), settings);
        }

        assertEquals(1, idle.size());
        String log = Files.readString(directory.resolve("second/log"));
        assertTrue(log.contains("starts: name=second"), log);
        assertFalse(log.contains("starts: name=first"), log);
    }

    @Test
    void aFailedStartNamesTheLogWithItsCause() throws IOException {
        try (ProcessCluster cluster = cluster("pd1", List.of("--no-such-flag"))) {
            String message = assertThrows(UncheckedIOException.class, cluster::start).getMessage();

            String log = Files.readString(Path.of(message.split("; see ", 2)[1]));
            assertTrue(log.contains("no-such-flag"), log);
        }
        assertTrue(idle.isEmpty(), "a failed host is not used again");
    }

    private ProcessCluster cluster(String member, List<String> flags) {
        ClusterSpec spec = ClusterSpec.named(List.of(member), directory).hosted().flags(flags);
        return new ProcessCluster(spec, Optional.empty(), idle);
    }

    /** Returns the URL of the member's API, once it leads. */
    private String startMember(ProcessCluster cluster) {
        cluster.start();
        String api = cluster.clientUrls().get(0) + "/pd/api/v1/";
        Await.value(
                "a leader",
                () -> http.outcome("GET", api + "config/schedule", ""),
                outcome -> outcome.startsWith("200 "));
        return api;
    }

    private int post(String url, String body) {
        return http.send("POST", url, body).statusCode();
    }
}
