package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jline.terminal.Terminal;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.Bodies;
import org.pdtoolkit.ctl.client.ExitCode;

/** Tests the shell's prompt when PD responds late. */
class LatePromptTest extends ShellFixture {
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();

    @Test
    void aSilentPdDoesNotHoldUpThePrompt() throws Exception {
        pd.stall("GET /pd/api/v1/members");
        budget = ClusterCache.BUDGET;

        // If the prompt waited for the full request timeout, the shell would not exit in time and
        // this call would fail.
        type(pd.url(), "tso 1\n" + CTRL_D);

        assertTrue(screen().contains(" (no response)> "), screen());
    }

    @Test
    void aLateAnswerReplacesThePromptOfTheWaitingLine() throws Exception {
        CountDownLatch gate = new CountDownLatch(1);
        budget = ClusterCache.BUDGET;
        pd.on("GET /pd/api/v1/members", gate, 200, Bodies.members("pd2"));
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session(pd.url()), input);
            awaitScreen(" (no response)> ");

            gate.countDown();

            // Wait only for the leader's name, because JLine redraws just the changed part of the
            // prompt.
            awaitScreen("pd2");
            keyboard.write(CTRL_D.getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
    }

    @Test
    void anAnswerBetweenTheWaitAndTheFirstPromptIsShown() throws Exception {
        CountDownLatch gate = new CountDownLatch(1);
        budget = Duration.ZERO;
        pd.on("GET /pd/api/v1/members", gate, 200, Bodies.members("pd2"));
        // JLine asks for the terminal's type before it takes its prompt.
        onTerminalUse =
                () -> {
                    if (gate.getCount() > 0 && !refreshes().isEmpty()) {
                        answer(gate);
                    }
                };

        type(pd.url(), CTRL_D);

        assertTrue(screen().contains(" (pd2)> "), screen());
    }

    @Test
    void aLateAnswerLeavesAQuestionAlone() throws Exception {
        CountDownLatch gate = new CountDownLatch(1);
        budget = Duration.ZERO;
        pd.on("GET /pd/api/v1/members", gate, 200, Bodies.members("pd2"))
                .on("GET /pd/api/v1/members", 200, Bodies.members("pd2"));
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session(pd.url()), input);
            pd.awaitRequest("GET /pd/api/v1/members");
            keyboard.write("member delete name pd3\n".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            awaitScreen("Type pd3 to continue:");

            answer(gate);

            assertFalse(screen().replaceFirst("(?s).* to continue:", "").contains("pd2"), screen());
            keyboard.write(("\n" + CTRL_D).getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
    }

    @Test
    void aDumbTerminalShowsALateAnswerOnlyInTheNextPrompt() throws Exception {
        CountDownLatch gate = new CountDownLatch(1);
        budget = Duration.ZERO;
        terminalType = Terminal.TYPE_DUMB;
        pd.on("GET /pd/api/v1/members", gate, 200, Bodies.members("pd2"));
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session(pd.url()), input);
            awaitScreen(" (no response)> ");

            answer(gate);

            assertTrue(screen().endsWith(" (no response)> "), screen());
            keyboard.write("\n".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            awaitScreen(" (pd2)> ");
            keyboard.write(CTRL_D.getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        }
    }

    @Test
    void keysAreEchoedWhileALatePromptIsBuilt() throws Exception {
        CountDownLatch gate = new CountDownLatch(1);
        CompletableFuture<Void> building = new CompletableFuture<>();
        CompletableFuture<Void> built = new CompletableFuture<>();
        budget = Duration.ZERO;
        pd.on("GET /pd/api/v1/members", gate, 200, Bodies.members("pd2"));
        PipedInputStream input = new PipedInputStream(1 << 16);
        try (OutputStream keyboard = new PipedOutputStream(input)) {
            CompletableFuture<ExitCode> shell = run(session(pd.url()), input);
            awaitScreen(" (no response)> ");
            onConfigRead =
                    () -> {
                        building.complete(null);
                        built.join();
                    };
            gate.countDown();
            building.get(PATIENCE_SECONDS, TimeUnit.SECONDS);

            keyboard.write("Q".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();

            awaitScreen("Q");
            built.complete(null);
            keyboard.write(("\b" + CTRL_D).getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            assertEquals(ExitCode.OK, shell.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        } finally {
            built.complete(null);
        }
    }

    @Test
    void aBugInThePromptIsNotHidden() {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd2"));
        ArithmeticException bug = new ArithmeticException();
        onConfigRead =
                () -> {
                    throw bug;
                };

        assertEquals(
                bug,
                assertThrows(ExecutionException.class, () -> type(pd.url(), CTRL_D)).getCause());
    }

    /** Returns the running refreshes of this test's shell. */
    private List<Thread> refreshes() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("pdctl-cluster-look"))
                .filter(thread -> !earlierThreads.contains(thread))
                .toList();
    }

    /** Lets PD respond to the refresh, and waits until the shell has handled the response. */
    private void answer(CountDownLatch gate) {
        List<Thread> waiting = refreshes();
        gate.countDown();
        for (Thread refresh : waiting) {
            assertDoesNotThrow(() -> refresh.join());
        }
    }
}
