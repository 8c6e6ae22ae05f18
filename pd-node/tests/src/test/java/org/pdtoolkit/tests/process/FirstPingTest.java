package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/** A slow connection stands for the time that a starved JVM needs to initialize its clients. */
@Tag("long")
class FirstPingTest {
    private static final Duration LONGER_THAN_A_PING = Duration.ofSeconds(4);
    private static final Duration PDCTL_TIMEOUT = Duration.ofSeconds(10);

    @TempDir Path directory;

    private final TestHttp http = TestHttp.plain();
    private final AtomicBoolean delayNext = new AtomicBoolean();

    @Test
    void aSlowFirstPingMakesNoMemberUnhealthy() throws IOException {
        assertEquals("[true]", firstHealth(proxy -> delayNext.set(true)));
        assertFalse(delayNext.get(), "the ping has passed the proxy");
    }

    @Test
    void aMemberThatCannotReachItselfRespondsBeforePdctlGivesUp() throws IOException {
        assertEquals("[false]", firstHealth(proxy -> proxy.breakConnections(caller -> true)));
    }

    /** Returns the first health of a member whose advertised URL has a fault. */
    private String firstHealth(Consumer<DelayProxy> fault) throws IOException {
        int advertised = Ports.free(1);
        ClusterSpec spec =
                ClusterSpec.of(1, directory)
                        .flags("--advertise-client-urls=http://127.0.0.1:" + advertised);
        String api = spec.clientUrl("pd1") + "/pd/api/v1/";
        try (DelayProxy proxy =
                        new DelayProxy(advertised, spec.clientPort("pd1"), 1, this::accept);
                ProcessCluster cluster = new ProcessCluster(spec)) {
            cluster.start();
            Await.until(
                    "the leader", () -> http.outcome("GET", api + "leader", "").startsWith("200"));
            fault.accept(proxy);
            HttpRequest.Builder request =
                    TestHttp.request("GET", api + "health", "").timeout(PDCTL_TIMEOUT);
            JsonNode members = new ObjectMapper().readTree(http.send(request).body());
            return members.findValuesAsText("health").toString();
        }
    }

    private String accept(Socket caller) {
        if (delayNext.getAndSet(false)) {
            Uninterruptibles.sleepUninterruptibly(LONGER_THAN_A_PING);
        }
        return "";
    }
}
