package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;

/**
 * Inspects the cluster and creates operators that improve it. {@link Schedulers} decides when a
 * scheduler runs.
 *
 * <p>A configuration consists of plain values: {@code Boolean}, {@code Long}, {@code Double},
 * {@code String}, and lists and maps of these, in serialization order. A key range is a map with
 * the hex strings {@code start-key} and {@code end-key}.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public interface Scheduler {
    /**
     * The interval between runs while the scheduler has work. The schedule limits and store limits
     * then determine how fast it creates operators.
     */
    long INTERVAL_BUSY_MILLIS = 1;

    /** The minimum interval after a scheduler run that created no operator. */
    long INTERVAL_MIN_MILLIS = 10;

    /** The maximum interval, reached when the scheduler is idle. */
    long INTERVAL_MAX_MILLIS = 5_000;

    SchedulerType type();

    /** Returns the name, which is unique among the running schedulers. */
    default String name() {
        return type().text();
    }

    /**
     * Runs one scheduling round. Regions are picked at random, so the next round may have a
     * different result.
     *
     * @param trail notified of every skipped store and region; use {@link SkipRecorder} to record
     *     skips in the form that the diagnosis expects
     * @return the new operators, or an empty list if there is nothing to do
     */
    List<Operator> schedule(DiagnosisListener trail);

    /** Returns whether the scheduler's operators have reached their schedule limit. */
    boolean limitReached();

    /**
     * Returns the interval to wait after a run that created no operator, given the previous
     * interval.
     */
    default long nextInterval(long millis) {
        return Math.min(Math.max(millis, INTERVAL_MIN_MILLIS) * 13 / 10, INTERVAL_MAX_MILLIS);
    }

    /**
     * Returns the interval to wait before the scheduler's first run, and after each run that
     * created operators.
     */
    default long firstInterval() {
        return INTERVAL_BUSY_MILLIS;
    }

    /**
     * Returns the balance scores keyed by store id, or an empty map if this scheduler does not
     * score stores.
     */
    default Map<Long, BalanceScore> storeScores() {
        return Map.of();
    }

    /**
     * A store whose leaders the scheduler has decided to evict automatically.
     *
     * @param cause the cause to log, such as "slow disk"
     */
    record Eviction(long storeId, String cause) {}

    /**
     * Returns the stores whose leaders this scheduler is currently evicting automatically. They are
     * persisted as part of {@link #config()}.
     */
    default List<Eviction> evictions() {
        return List.of();
    }

    /** Returns the configuration and state that must survive a PD leader change. */
    Map<String, Object> config();

    /**
     * Applies a persisted configuration. Missing settings get their defaults.
     *
     * @throws SchedulerRequestException if a value is invalid, in which case nothing changes
     */
    void applyConfig(Map<String, Object> config);

    /**
     * Returns the configuration as the API shows it, or null if this scheduler has no configuration
     * endpoint.
     */
    default Object apiConfig() {
        return null;
    }

    /**
     * The configuration that results from a client's request.
     *
     * @param message the response message, or null if there is none
     */
    record ConfigUpdate(Map<String, Object> config, String message) {}

    /**
     * Returns the configuration with a client's changes. The caller persists it and then applies it
     * with {@link #applyConfig}.
     *
     * @param input the request body
     * @throws SchedulerRequestException if a value is invalid
     */
    default ConfigUpdate updatedConfig(Map<String, Object> input) {
        throw new SchedulerRequestException(Problem.NOT_CONFIGURABLE);
    }

    /**
     * Returns the configuration without the given store, or an empty map if that was the last store
     * and the scheduler should be removed.
     *
     * @throws SchedulerRequestException if the store is not in the configuration
     */
    default Map<String, Object> configWithoutStore(long storeId) {
        throw new SchedulerRequestException(Problem.NOT_CONFIGURABLE);
    }

    /**
     * Marks the stores that this scheduler affects, for example by pausing leader transfers to
     * them. Called before the scheduler first runs.
     */
    default void start() {}

    /** Clears all flags that the scheduler has set on stores. */
    default void stop() {}
}
