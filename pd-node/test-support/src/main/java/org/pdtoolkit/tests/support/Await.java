package org.pdtoolkit.tests.support;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls until a condition holds. After the limit or an interrupt, each method throws an {@link
 * IllegalStateException} that names what was expected, and the last value or error. After {@link
 * #LIMIT}, it first takes {@link ThreadDumps}.
 */
public final class Await {
    /** The limit of every wait in a test. It only ends a test that hangs, on any machine. */
    public static final int SECONDS = 240;

    public static final int MILLIS = SECONDS * 1_000;
    public static final Duration LIMIT = Duration.ofSeconds(SECONDS);

    private static final long PAUSE_NANOS_MIN = 5_000_000;
    private static final long PAUSE_NANOS_MAX = 50_000_000;

    private Await() {}

    /** Waits until the condition is true. */
    public static void until(String what, Callable<Boolean> condition) {
        until(what, LIMIT, condition);
    }

    /** Waits until the condition is true, with a limit of the caller's, as in a benchmark. */
    public static void until(String what, Duration limit, Callable<Boolean> condition) {
        poll(what, limit, Duration.ZERO, condition, () -> "");
    }

    /** Reads a value until it is accepted, and returns it. */
    public static <T> T value(String what, Callable<T> read, Predicate<? super T> accepted) {
        return value(what, Duration.ZERO, read, accepted);
    }

    /** Reads a value until it is accepted, with a pause because each read is expensive. */
    public static <T> T value(
            String what, Duration pause, Callable<T> read, Predicate<? super T> accepted) {
        AtomicReference<T> last = new AtomicReference<>();
        poll(
                what,
                LIMIT,
                pause,
                () -> {
                    last.set(read.call());
                    return accepted.test(last.get());
                },
                () -> "; last value: " + last.get());
        return last.get();
    }

    /**
     * Repeats a call until it returns, and returns its result.
     *
     * @param notYet accepts the exceptions that mean "not yet"; any other ends the wait at once
     */
    public static <T> T success(String what, Callable<T> call, Predicate<Exception> notYet) {
        AtomicReference<T> result = new AtomicReference<>();
        AtomicReference<Exception> last = new AtomicReference<>();
        poll(
                what,
                LIMIT,
                Duration.ZERO,
                () -> {
                    try {
                        result.set(call.call());
                        return true;
                    } catch (Exception e) {
                        if (e instanceof InterruptedException || !notYet.test(e)) {
                            throw e;
                        }
                        last.set(e);
                        return false;
                    }
                },
                () -> "; last error: " + last.get());
        return result.get();
    }

    private static void poll(
            String what,
            Duration limit,
            Duration pause,
            Callable<Boolean> condition,
            Supplier<String> last) {
        long start = System.nanoTime();
        while (!holds(what, condition)) {
            long waited = System.nanoTime() - start;
            if (waited > limit.toNanos() || Thread.currentThread().isInterrupted()) {
                if (waited > LIMIT.toNanos()) {
                    ThreadDumps.ofThisJvmAndItsDescendants();
                }
                throw new IllegalStateException(
                        "waited " + waited / 1_000_000 + " ms in vain for " + what + last.get());
            }
            // Polling takes CPU time from the servers, so back off during long waits.
            long backOff = Math.max(PAUSE_NANOS_MIN, Math.min(waited / 20, PAUSE_NANOS_MAX));
            LockSupport.parkNanos(Math.max(backOff, pause.toNanos()));
        }
    }

    private static boolean holds(String what, Callable<Boolean> condition) {
        try {
            return condition.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IllegalStateException("failed while waiting for " + what + ": " + e, e);
        }
    }
}
