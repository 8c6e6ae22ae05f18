package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.text.Durations;

/**
 * Polls a condition, through restarts and elections of PD.
 *
 * @param limit the longest time for one condition
 * @param progress receives the reasons why the condition does not hold yet
 */
public record Poller(PdClient client, Duration limit, Consumer<String> progress) {
    public static final String WAIT = "--wait";

    private static final Duration WAIT_MAX = Duration.ofDays(365);

    private static final long PAUSE_MILLIS = 500;

    /** A reason that differs from the last only in its numbers is reported this often. */
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(5);

    /** Adds the option {@code --wait} to a command. */
    public static CommandNode withWait(CommandNode node, String description) {
        return node.add(
                new CommandNode.Flag(
                        List.of(WAIT), "TIME", description, List.of("1m", "10m", "1h"), false));
    }

    /** Returns the value of {@code --wait}. */
    public static Duration limit(Invocation call, Duration byDefault) {
        String limit = call.option(WAIT);
        return limit == null ? byDefault : Durations.parse(WAIT, limit, WAIT_MAX);
    }

    /**
     * Reads a value until it is the wanted one or the time is over, and returns the last value.
     * Reads at least once, and leaves failures and progress to the caller.
     */
    public static <T> T until(
            PdClient client,
            Duration limit,
            long pauseMillis,
            Supplier<T> read,
            Predicate<T> wanted) {
        long start = System.nanoTime();
        T value = read.get();
        while (!wanted.test(value) && System.nanoTime() - start < limit.toNanos()) {
            client.pause(pauseMillis);
            value = read.get();
        }
        return value;
    }

    /**
     * Waits until the condition holds.
     *
     * @param condition returns an empty string if it holds, otherwise the reason why it does not
     * @throws CtlException with {@link ExitCode#UNKNOWN_OUTCOME} at the limit
     */
    public void await(Supplier<String> condition) {
        long start = System.nanoTime();
        String reported = "";
        long reportedAt = start;
        while (true) {
            long polledAt = System.nanoTime();
            String missing = poll(condition);
            long now = System.nanoTime();
            if (missing.isEmpty()) {
                return;
            }
            if (now - start > limit.toNanos()) {
                throw new CtlException(
                        ExitCode.UNKNOWN_OUTCOME,
                        "timed out: " + missing,
                        "run 'pdctl doctor' to find the cause, or raise --wait");
            }
            boolean due = now - reportedAt >= COUNT_INTERVAL.toNanos();
            if (due ? !missing.equals(reported) : !wording(missing).equals(wording(reported))) {
                progress.accept(missing);
                reported = missing;
                reportedAt = now;
            }
            // An expensive condition keeps PD busy for at most half of the time.
            long left = limit.toNanos() - (now - start);
            client.pause(Math.max(PAUSE_MILLIS, Math.min(left, now - polledAt) / 1_000_000));
        }
    }

    /**
     * Like {@link #await}, but also retries after internal server errors. pd-server returns those
     * while a new leader loads the cluster, which must not abort a procedure midway.
     */
    public void awaitThroughFailover(Supplier<String> condition) {
        await(() -> {
            try {
                return condition.get();
            } catch (CtlException e) {
                boolean loading = e.hasStatus(500, 509) || e.isMissingRoute();
                if ((e.exit() == ExitCode.FAILED && loading)
                        || e.is(Reason.SCHEDULER_NOT_STARTED)) {
                    return e.getMessage();
                }
                throw e;
            }
        });
    }

    private static String wording(String reason) {
        return reason.replaceAll("[0-9]+", "0");
    }

    /** An unreachable or leaderless cluster counts as not ready, because it may be restarting. */
    private static String poll(Supplier<String> condition) {
        try {
            return condition.get();
        } catch (CtlException e) {
            return switch (e.exit()) {
                case NO_LEADER -> "there is no leader";
                case CANNOT_CONNECT, UNKNOWN_OUTCOME -> "PD is not responding: " + e.getMessage();
                default -> throw e;
            };
        }
    }
}
