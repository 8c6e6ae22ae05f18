package org.pdtoolkit.server.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.NotifyListener;
import org.pdtoolkit.tests.support.Await;

class ServiceManagerTest {

    @TempDir Path directory;

    private ServiceManager manager;

    /** A node whose state and liveness the test controls. */
    private static final class Node implements ServiceManager.Service {
        volatile String state = "leads";
        volatile boolean alive = true;
        final AtomicInteger polls = new AtomicInteger();

        @Override
        public String state() {
            polls.incrementAndGet();
            return state;
        }

        @Override
        public boolean alive(long withinMillis) {
            return alive;
        }
    }

    @AfterEach
    void stop() {
        if (manager != null) {
            manager.stopping();
        }
    }

    private NotifyListener listen() {
        return new NotifyListener(directory.resolve("notify").toString());
    }

    private void manage(NotifyListener systemd, String timeoutMicros) {
        manager =
                ServiceManager.of(
                        Map.of("NOTIFY_SOCKET", systemd.address(), "WATCHDOG_USEC", timeoutMicros));
    }

    @Test
    void aNodeIsReadyOnceAndTellsEachStateOnce() {
        try (NotifyListener systemd = listen()) {
            manage(systemd, "");
            Node node = new Node();

            manager.waiting("looks for others");
            manager.started(node);
            node.state = "follows a\nREADY=0";
            systemd.await("STATUS=follows a?READY=0");
            manager.stopping();

            assertEquals(
                    List.of(
                            "READY=1",
                            "STATUS=looks for others",
                            "STATUS=leads",
                            "STATUS=follows a?READY=0",
                            "STOPPING=1",
                            "STATUS=stopping"),
                    systemd.received());
        }
    }

    @Test
    void aLostReadyIsSentAgainAfterTheStartAndAfterAReload() throws IOException {
        Path socket = directory.resolve("notify");
        Path away = directory.resolve("away");
        try (NotifyListener systemd = listen()) {
            manage(systemd, "40000");
            Files.move(socket, away);
            manager.started(new Node());
            Files.move(away, socket);
            systemd.await("READY=1");
            systemd.await("STATUS=leads");

            systemd.clear();
            manager.reload(() -> assertTrue(socket.toFile().renameTo(away.toFile())));
            Files.move(away, socket);
            systemd.await("RELOADING=1");
            systemd.await("READY=1");
        }
    }

    @Test
    void watchdogIsSentOnlyWhileTheNodeMakesProgress() throws Exception {
        try (NotifyListener systemd = listen()) {
            manage(systemd, "40000");
            Node node = new Node();
            manager.started(node);
            systemd.await("WATCHDOG=1");

            node.alive = false;
            node.state = "hangs";
            systemd.await("STATUS=hangs");
            // One thread sends both kinds of line, so no earlier WATCHDOG can follow that STATUS.
            systemd.clear();
            int polls = node.polls.get();
            Await.until("ten more polls", () -> node.polls.get() > polls + 10);

            assertFalse(systemd.received().contains("WATCHDOG=1"));
        }
    }

    /**
     * WATCHDOG must be sent during discovery and joining, which can take as long as the other
     * members need to start.
     */
    @Test
    void theWatchdogIsFedWhileTheNodeWaitsForOtherMembers() {
        try (NotifyListener systemd = listen()) {
            manage(systemd, "40000");

            manager.waiting("looks for others");

            for (int i = 0; i < 3; i++) {
                systemd.await("WATCHDOG=1");
                systemd.clear();
            }
        }
    }

    /** In a container, systemd may listen on an abstract socket. */
    @Test
    void anAbstractSocketWorks() {
        try (NotifyListener systemd = new NotifyListener("@pd-test-" + UUID.randomUUID())) {
            manage(systemd, "");

            manager.started("passes on");

            systemd.await("READY=1");
        }
    }

    @Test
    void withoutTheNativeLibrarySystemdNotifyIsUsed() throws Exception {
        assumeTrue(new File("/usr/bin/systemd-notify").canExecute(), "there is no systemd-notify");
        try (NotifyListener systemd = listen()) {
            NotifySocket socket = new NotifySocket(systemd.address(), false);
            CompletableFuture<Void> sent =
                    CompletableFuture.runAsync(() -> {
                        try {
                            socket.send("READY=1", "STATUS=leads the cluster");
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });

            systemd.await("READY=1");
            systemd.await("STATUS=leads the cluster");
            systemd.await("BARRIER=1");
            sent.get(Await.SECONDS, TimeUnit.SECONDS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "vsock:2:1", "nonsense", "RELATIVE"})
    void withoutSystemdNothingIsSent(String address) throws Exception {
        try (NotifyListener systemd = listen()) {
            // A relative path is not a valid address, although it leads to a socket.
            Path relative = Path.of("").toAbsolutePath().relativize(Path.of(systemd.address()));
            manager =
                    ServiceManager.of(
                            Map.of(
                                    "NOTIFY_SOCKET",
                                    address.replace("RELATIVE", relative.toString()),
                                    "WATCHDOG_USEC",
                                    "40000"));
            Node node = new Node();

            manager.onReload(() -> {});
            manager.started(node);
            manager.stopping();

            assertEquals(0, node.polls.get(), "the state was read for a notification");
            new NotifySocket(systemd.address()).send("STATUS=end of the test");
            systemd.await("STATUS=end of the test");
            assertEquals(List.of("STATUS=end of the test"), systemd.received());
        }
    }

    @Test
    void aSystemdThatIsGoneDoesNotHoldUpTheNode() {
        String nobody = directory.resolve("nobody").toString();
        manager = ServiceManager.of(Map.of("NOTIFY_SOCKET", nobody));
        Node node = new Node();

        manager.started(node);

        assertTrue(node.polls.get() > 0, "no notification was attempted");
    }
}
