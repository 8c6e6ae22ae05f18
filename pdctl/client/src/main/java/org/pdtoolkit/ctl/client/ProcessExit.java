package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the pdctl process. After SIGINT, SIGTERM or SIGHUP it runs the registered clean-ups, the
 * latest first.
 *
 * <p>After SIGINT the process then dies of that signal. The JVM would exit with 130, from which a
 * shell concludes that the program has handled Ctrl-C, and continues its script.
 */
public final class ProcessExit implements Runnable {
    /**
     * The thread on which the JDK handles SIGINT, and waits for the shutdown hooks. Installing a
     * signal handler instead needs a generated class, which would slow down every start.
     */
    private static final String SIGINT_THREAD = "SIGINT handler";

    private static final List<Runnable> CLEAN_UPS = new ArrayList<>();
    private static volatile boolean shuttingDown;

    private ProcessExit() {}

    /** Installs the shutdown hook. Call it once, as early as possible. */
    public static void install() {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(new ProcessExit(), "pdctl-exit"));
        } catch (IllegalStateException alreadySignalled) {
            dieIfInterrupted();
            // Blocks until the shutdown in progress has ended the process.
            System.exit(ExitCode.INTERRUPTED.number());
        }
    }

    /** Registers an action that runs if a signal ends the process. */
    public static synchronized void addCleanUp(Runnable action) {
        CLEAN_UPS.add(action);
    }

    public static synchronized void removeCleanUp(Runnable action) {
        CLEAN_UPS.remove(action);
    }

    private static synchronized Runnable takeCleanUp() {
        return CLEAN_UPS.isEmpty() ? null : CLEAN_UPS.removeLast();
    }

    /** Ends the process without the clean-ups, which a finished command has run itself. */
    public static void halt(int exitCode) {
        if (shuttingDown) {
            dieIfInterrupted();
        }
        Runtime.getRuntime().halt(exitCode);
    }

    @Override
    public void run() {
        shuttingDown = true;
        try {
            for (Runnable action = takeCleanUp(); action != null; action = takeCleanUp()) {
                action.run();
            }
        } finally {
            dieIfInterrupted();
        }
    }

    /** Returns only if there was no SIGINT, or if it cannot kill this process, as with PID 1. */
    private static void dieIfInterrupted() {
        if (Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals(SIGINT_THREAD))) {
            return;
        }
        try {
            // Naming these classes causes a compiler warning that cannot be suppressed.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("INT"),
                            handler.getField("SIG_DFL").get(null));
            // Signal.raise refuses a signal that has no handler in Java.
            new ProcessBuilder("/bin/sh", "-c", "kill -s INT " + ProcessHandle.current().pid())
                    .start()
                    .waitFor();
        } catch (ReflectiveOperationException | IOException e) {
            // The exit code 130 still reports the interruption.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
