package org.pdtoolkit.tests.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.support.Await;

/**
 * One pd-node in a separate process, with the class path of {@link NodeClasses}.
 *
 * <p>Not thread-safe, except for {@link #isAlive} and {@link #pid}.
 */
public final class NodeProcess implements AutoCloseable {
    /**
     * JVM flags that reduce CPU cost for nodes that live only a few seconds. They avoid compiling
     * rarely used methods, touching the pages of a large heap, relocating the class-data archive,
     * and loading the flight recorder.
     */
    private static final List<String> JVM_FLAGS =
            List.of(
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:CompileThresholdScaling=5",
                    "-XX:-UsePerfData",
                    "-Xshare:auto",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:ArchiveRelocationMode=0",
                    "-Dio.netty.jfr.enabled=false",
                    "-Xms48m",
                    "-Xmx256m");

    /** The summary of a run shows only the beginning of an error, so it quotes few log lines. */
    private static final int QUOTED_LINES = 15;

    private final String name;
    private final List<String> command;
    private final Path log;
    private final Map<String, String> variables = new HashMap<>();
    private List<String> removedVariables = List.of();
    private volatile Process process;

    /**
     * Creates a node without starting it.
     *
     * @param arguments pd-node's command-line arguments
     * @param log file to which standard output and error are appended
     */
    public NodeProcess(String name, List<String> arguments, Path log) {
        this(name, arguments, log, List.of());
    }

    /**
     * Creates a node with additional JVM flags.
     *
     * @param jvmFlags flags that override the defaults
     */
    public NodeProcess(String name, List<String> arguments, Path log, List<String> jvmFlags) {
        this(name, log, command(jvmFlags, arguments));
    }

    /** Creates a node that runs {@code command}, such as a launcher script or PD's pd-server. */
    public NodeProcess(String name, Path log, List<String> command) {
        this.name = name;
        this.log = log;
        this.command = new ArrayList<>(command);
    }

    /** Runs the node in a network namespace. Call this before the first start. */
    public NodeProcess in(String namespace) {
        command.addAll(0, List.of("ip", "netns", "exec", namespace));
        return this;
    }

    /** Adds environment variables for the node. Call this before the first start. */
    public NodeProcess with(Map<String, String> environment) {
        variables.putAll(environment);
        return this;
    }

    /**
     * Removes the JVM's option variables from the node's environment. A JVM prints them before it
     * runs any code, so it could not start while its log is stalled.
     */
    public NodeProcess withoutJvmVariables() {
        removedVariables = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");
        return this;
    }

    /** Returns the command line that starts a node with these arguments. */
    public static List<String> command(List<String> arguments) {
        return command(List.of(), arguments);
    }

    /** Returns the command line that runs a class of the tests with a node's flags and jars. */
    public static List<String> command(Class<?> main) {
        List<String> command = java();
        command.addAll(NodeClasses.flagsWith(main));
        command.add(main.getName());
        return command;
    }

    private static List<String> java() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_FLAGS);
        return command;
    }

    private static List<String> command(List<String> jvmFlags, List<String> arguments) {
        List<String> command = java();
        if (!jvmFlags.contains("-cp")) {
            command.addAll(NodeClasses.flags());
        }
        command.addAll(jvmFlags);
        command.add(NodeClasses.MAIN);
        command.addAll(arguments);
        return command;
    }

    public String name() {
        return name;
    }

    public void start() {
        if (isAlive()) {
            throw new IllegalStateException(name + " is running");
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("PD_NODE_") || key.startsWith("ETCD_"));
        environment.putAll(variables);
        removedVariables.forEach(environment::remove);
        builder.redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")));
        builder.redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        try {
            Files.createDirectories(log.getParent());
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        process.destroyForcibly();
        await(Await.SECONDS);
    }

    /** Freezes the process, to simulate a long pause of the JVM or the machine. */
    public void pause() {
        signal("-STOP");
    }

    public void resume() {
        signal("-CONT");
    }

    /**
     * Sends SIGHUP, which reloads the configuration if the node's systemd integration is enabled.
     */
    public void hangUp() {
        signal("-HUP");
    }

    /** Freezes several processes at the same instant, and resumes them after {@code millis}. */
    public static void pauseAll(List<NodeProcess> nodes, long millis) throws InterruptedException {
        signal("-STOP", nodes);
        try {
            Thread.sleep(millis);
        } finally {
            signal("-CONT", nodes);
        }
    }

    private void signal(String signal) {
        signal(signal, List.of(this));
    }

    private static void signal(String signal, List<NodeProcess> nodes) {
        List<String> kill = new ArrayList<>(List.of("kill", signal));
        nodes.forEach(node -> kill.add(Long.toString(node.pid())));
        try {
            if (new ProcessBuilder(kill).start().waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", kill) + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Stops the node gracefully and returns its exit code. */
    public int stop() {
        process.destroy();
        return await(Await.SECONDS);
    }

    /** Waits for the process to exit and returns its exit code. */
    public int await(int seconds) {
        try {
            if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        name + " is still running after " + seconds + " s; see " + log);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /**
     * Waits for a condition that needs this node, and fails at once if the node exits first. The
     * error quotes the last lines that the node has logged.
     */
    public void awaitWhileAlive(String what, Callable<Boolean> condition) {
        try {
            Await.until(
                    what,
                    () -> {
                        boolean alive = isAlive();
                        boolean holds = condition.call();
                        if (!holds && !alive) {
                            throw new IllegalStateException(
                                    "%s exited with code %d during the wait for %s"
                                            .formatted(name, process.exitValue(), what));
                        }
                        return holds;
                    });
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    e.getMessage() + "; " + log + " ends with:\n" + lastLogLines(), e);
        }
    }

    /** Waits until the node's output contains the text. */
    public void awaitOutput(String text) {
        awaitWhileAlive('"' + text + "\" from " + name, () -> output().contains(text));
    }

    /** Returns the end of the output, without the thread dump that {@link Await} may have added. */
    private String lastLogLines() {
        List<String> lines =
                output().lines().takeWhile(line -> !line.startsWith("Full thread dump")).toList();
        return String.join(
                "\n", lines.subList(Math.max(0, lines.size() - QUOTED_LINES), lines.size()));
    }

    /** Returns the node's output so far. */
    public String output() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (isAlive()) {
            process.destroyForcibly();
            await(Await.SECONDS);
        }
    }
}
