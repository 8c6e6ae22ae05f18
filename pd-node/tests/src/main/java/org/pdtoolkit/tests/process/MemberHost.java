package org.pdtoolkit.tests.process;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.server.MemberHostMain;
import org.pdtoolkit.tests.support.Await;

/**
 * A process that runs one new member after another. Most of what a short-lived member costs is the
 * loading and compiling of classes, which this process does only once.
 *
 * <p>Not thread-safe.
 */
final class MemberHost implements AutoCloseable {
    /** The hosts of this JVM that no cluster is using. */
    static final Deque<MemberHost> IDLE = new ConcurrentLinkedDeque<>();

    static {
        // Waiting for the hosts adds their CPU time to that of this JVM.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> IDLE.forEach(MemberHost::close)));
    }

    private final Path log;
    private final Process process;

    /** Starts the process, with its log in {@code directory}. */
    MemberHost(Path directory) throws IOException {
        log = Files.createTempFile(Files.createDirectories(directory), "host-", ".log");
        process =
                new ProcessBuilder(NodeProcess.command(MemberHostMain.class))
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
    }

    void start(List<String> arguments) throws IOException {
        request(String.join("\t", arguments), "started");
    }

    /** Stops the member, and moves what it has logged to {@code memberLog}. */
    void stop(Path memberLog) throws IOException {
        request("", "stopped");
        Files.copy(log, memberLog);
        Files.writeString(log, "");
    }

    /** If this fails, the process has ended, and its log stays. */
    private void request(String line, String confirmation) throws IOException {
        // A process that hangs is killed, which ends the read.
        CompletableFuture<Void> watchdog =
                CompletableFuture.runAsync(
                        process::destroyForcibly,
                        CompletableFuture.delayedExecutor(Await.SECONDS, TimeUnit.SECONDS));
        try {
            BufferedWriter input = process.outputWriter(StandardCharsets.UTF_8);
            input.write(line + "\n");
            input.flush();
            String response = process.inputReader(StandardCharsets.UTF_8).readLine();
            if (!confirmation.equals(response)) {
                throw new IOException("the response was " + response);
            }
        } catch (IOException e) {
            process.destroyForcibly().onExit().join();
            throw new IOException("the member has not " + confirmation + "; see " + log, e);
        } finally {
            watchdog.cancel(false);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        try {
            Files.delete(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
