package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/** Blocks the real threads of a node, and checks what it tells systemd's watchdog. */
@Tag("slow")
class WatchdogTest {
    private static final long WITHIN_MILLIS = 900;

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"apply", "cluster"})
    void aNodeIsNotAliveWhileAThreadIsBlocked(String thread) {

        CompletableFuture<Void> released = new CompletableFuture<>();
        ClusterSpec spec = ClusterSpec.of(1, directory).flags("--election-interval=500ms");
        try (EmbeddedCluster cluster = new EmbeddedCluster(spec)) {
            PdNode node = cluster.start("pd1");
            try {
                block(cluster.context("pd1"), thread, released);
                Await.until("a stall", cluster.context("pd1").runtime().consensus()::isSlow);
                assertFalse(node.alive(WITHIN_MILLIS));
            } finally {
                released.complete(null);
            }
            Await.until("progress", () -> node.alive(WITHIN_MILLIS));
        }
    }

    private static void block(NodeContext node, String thread, CompletableFuture<Void> released) {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        Runnable task =
                () -> {
                    if (Thread.currentThread().getName().equals(thread)) {
                        blocked.complete(null);
                        released.join();
                    }
                };
        Await.until(
                "a blocked thread",
                () -> {
                    node.threads().cluster().execute(task);
                    // The apply thread runs the callback, unless the future is already complete.
                    node.runtime().awaitApplied(1).thenRun(task);
                    return blocked.isDone();
                });
    }
}
