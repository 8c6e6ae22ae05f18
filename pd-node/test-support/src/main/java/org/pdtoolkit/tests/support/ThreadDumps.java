package org.pdtoolkit.tests.support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Shows where a test hangs, before its members are killed. */
final class ThreadDumps {
    /** The time that the JVMs get to print their dumps. */
    private static final long PRINT_MILLIS = 2_000;

    private ThreadDumps() {}

    /** Prints this JVM's threads, and makes each JVM below it print its own to its output. */
    static void ofThisJvmAndItsDescendants() {
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> {
                    System.err.println('"' + thread.getName() + "\" " + thread.getState());
                    Arrays.stream(stack).forEach(frame -> System.err.println("\tat " + frame));
                });
        List<String> pids =
                ProcessHandle.current()
                        .descendants()
                        .filter(process -> process.info().command().orElse("").endsWith("/java"))
                        .map(process -> Long.toString(process.pid()))
                        .toList();
        if (!pids.isEmpty()) {
            requestDumps(pids);
        }
    }

    private static void requestDumps(List<String> pids) {
        // Bash has kill built in; the program of that name is not always installed.
        List<String> command = new ArrayList<>(List.of("bash", "-c", "kill -QUIT \"$@\"", "bash"));
        command.addAll(pids);
        try {
            new ProcessBuilder(command).start().waitFor();
            Thread.sleep(PRINT_MILLIS);
        } catch (IOException e) {
            System.err.println("cannot request thread dumps: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
