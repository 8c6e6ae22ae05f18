package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeProcessTest {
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
