package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;

class NodeProcessTest {
    @Test
    void withoutItsOptionVariablesTheJvmPrintsNoNotice(@TempDir Path directory) {
        try (NodeProcess node =
                new NodeProcess("pd1", List.of("--version"), directory.resolve("log"))) {
            node.with(
                            Map.of(
                                    "JAVA_TOOL_OPTIONS",
                                    "-Da",
                                    "JDK_JAVA_OPTIONS",
                                    "-Db",
                                    "_JAVA_OPTIONS",
                                    "-Dc"))
                    .withoutJvmVariables()
                    .start();

            assertEquals(0, node.await(Await.SECONDS));
            assertFalse(node.output().contains("Picked up"), node.output());
        }
    }

    @Test
    void aWaitEndsWithTheExitCodeAndTheLogOfANodeThatExits(@TempDir Path directory) {
        try (NodeProcess node =
                new NodeProcess("pd1", List.of("--no-such-flag"), directory.resolve("log"))) {
            node.start();

            String error =
                    assertThrows(
                                    IllegalStateException.class,
                                    () -> node.awaitOutput("ready to serve"))
                            .getMessage();

            assertTrue(error.startsWith("pd1 exited with code 2 during the wait for"), error);
            assertTrue(error.contains("--no-such-flag"), error);
        }
    }
}
