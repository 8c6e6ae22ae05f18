package org.pdtoolkit.tests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Saves the CPU time of each test class beside its XML report, as {@code CLASS.cpu} in seconds. The
 * time includes the processes that the class started and waited for.
 *
 * <p>JUnit loads this listener in every module that depends on this one. It does nothing unless
 * {@code scripts/test} has set the system property {@code test.part}.
 */
public final class CpuTimeListener implements TestExecutionListener {
    /** The unit of the times in /proc, on every architecture that runs Java. */
    private static final double TICKS_PER_SECOND = 100;

    /** The position of utime after the process name; stime, cutime and cstime follow it. */
    private static final int FIRST_TIME = 11;

    /** Only Linux has this file. */
    private static final Path STAT = Path.of("/proc/self/stat");

    private final String part = System.getProperty("test.part");
    private final Map<TestIdentifier, Long> ticksAtStart = new ConcurrentHashMap<>();

    @Override
    public void executionStarted(TestIdentifier test) {
        if (part != null
                && Files.isReadable(STAT)
                && test.getSource().orElse(null) instanceof ClassSource) {
            ticksAtStart.put(test, ticks());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = ticksAtStart.remove(test);
        if (start != null && test.getSource().orElse(null) instanceof ClassSource source) {
            try {
                Path folder = Files.createDirectories(Path.of("target", "surefire-reports", part));
                Files.writeString(
                        folder.resolve(source.getClassName() + ".cpu"),
                        Double.toString((ticks() - start) / TICKS_PER_SECOND));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static long ticks() {
        try {
            return ticks(Files.readString(STAT));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds up the user and system time of a process and of its finished children. */
    static long ticks(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Arrays.stream(fields, FIRST_TIME, FIRST_TIME + 4).mapToLong(Long::parseLong).sum();
    }
}
