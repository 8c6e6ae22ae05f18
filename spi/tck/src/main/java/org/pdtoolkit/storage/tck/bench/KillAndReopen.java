package org.pdtoolkit.storage.tck.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a benchmark in two consecutive child processes. The first fills a store and is killed while
 * writing; the second opens the store. Each runs the benchmark's {@code main} with these arguments:
 * {@code fill} or {@code open}, the directory, the backend, a count, and whether to print JSON.
 */
final class KillAndReopen {
    /** The line that the first process prints when it is ready to be killed. */
    static final String FILLED = "filled";

    private KillAndReopen() {}

    static void run(Class<?> benchmark, Path directory, String backend, int count, boolean json)
            throws IOException {
        Process filling = child(benchmark, "fill", directory, backend, count, json);
        try (BufferedReader lines = reader(filling)) {
            copyUntil(lines, FILLED);
        } finally {
            filling.destroyForcibly();
        }
        await(filling);
        Process opening = child(benchmark, "open", directory, backend, count, json);
        try (BufferedReader lines = reader(opening)) {
            copyUntil(lines, null);
        }
        if (await(opening) != 0) {
            throw new IOException("the process that opens " + backend + " failed");
        }
    }

    private static Process child(
            Class<?> benchmark,
            String task,
            Path directory,
            String backend,
            int count,
            boolean json)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.add("-Xmx1g");
        command.add("-XX:+UseParallelGC");
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.add(benchmark.getName());
        command.addAll(
                List.of(task, directory.toString(), backend, "" + count, Boolean.toString(json)));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    private static BufferedReader reader(Process process) {
        return new BufferedReader(
                new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    private static void copyUntil(BufferedReader lines, String last) throws IOException {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.equals(last)) {
                return;
            }
            System.out.println(line);
        }
        if (last != null) {
            throw new IOException("the child process exited before it had filled the store");
        }
    }

    private static int await(Process process) throws IOException {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** Runs a garbage collection and returns the used heap in bytes. */
    static long usedHeap() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
