package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.Diagnosis;
import org.pdtoolkit.schedule.scheduler.Scheduler;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Adds, removes, pauses and configures schedulers, and pauses checkers. Methods that persist a
 * change complete with PD's response message, which may be null. Pauses are not persisted.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class SchedulerRequests {
    /**
     * The maximum number of schedulers, because each one costs time in every tick. Only
     * scatter-range can have more than one instance.
     */
    private static final int SCHEDULERS_MAX = 256;

    private static final List<SchedulerType> DIAGNOSABLE =
            List.of(SchedulerType.BALANCE_LEADER, SchedulerType.BALANCE_REGION);

    private final PdScheduling cluster;

    public SchedulerRequests(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Returns the names of the running schedulers, including paused ones. */
    public CompletableFuture<List<String>> names() {
        return cluster.query(state -> state.schedulers().names());
    }

    /** Returns the active pauses by scheduler name. */
    public CompletableFuture<Map<String, Schedulers.Pause>> paused() {
        return cluster.query(state -> state.schedulers().paused());
    }

    /**
     * Adds a scheduler. If evict-leader, grant-leader or balance-range is already running, adds the
     * store or job to that scheduler.
     */
    public CompletableFuture<String> add(SchedulerType type, SchedulerOptions options) {
        return cluster.change(state -> persist(add(state.schedulers(), type, options)));
    }

    private static Schedulers.Changes add(
            Schedulers schedulers, SchedulerType type, SchedulerOptions options) {
        boolean running = schedulers.names().contains(type.text());
        List<String> arguments = new ArrayList<>();
        switch (type) {
            case EVICT_LEADER, GRANT_LEADER -> {
                arguments.add(options.store());
                if (running) {
                    return schedulers.configure(type.text(), options.json());
                }
            }
            case SCATTER_RANGE -> {
                checkRangeName(schedulers, options.option("range_name"));
                for (String name : List.of("start_key", "end_key", "range_name")) {
                    arguments.add(options.option(name));
                }
            }
            case GRANT_HOT_REGION -> {
                requireNotRunning(schedulers, SchedulerType.BALANCE_HOT_REGION);
                arguments.add(options.text("store-leader-id", "missing leader id"));
                arguments.add(options.text("store-id", "missing store id"));
            }
            case BALANCE_HOT_REGION ->
                    requireNotRunning(schedulers, SchedulerType.GRANT_HOT_REGION);
            case SHUFFLE_HOT_REGION -> arguments.add(options.limit());
            case BALANCE_RANGE -> {
                if (running) {
                    return schedulers.addJob(options.json(), options.keys());
                }
                arguments.add(options.option("rule"));
                arguments.add(options.option("engine"));
                arguments.add(options.timeout());
                arguments.add(options.option("alias"));
                arguments.addAll(options.keys());
            }
            default -> {}
        }
        return schedulers.add(type, arguments);
    }

    public CompletableFuture<String> remove(String name) {
        return cluster.change(
                state -> persist(state.schedulers().remove(PdRelease.currentSchedulerName(name))));
    }

    /** Removes a store from evict-leader-scheduler or grant-leader-scheduler. */
    public CompletableFuture<String> removeStore(String name, long storeId) {
        return cluster.change(state -> persist(state.schedulers().removeStore(name, storeId)));
    }

    /** Returns a copy of a scheduler's configuration as a JSON tree, or null if it has none. */
    public CompletableFuture<Object> config(String name) {
        return cluster.query(
                state -> state.schedulers().get(PdRelease.currentSchedulerName(name)).apiConfig());
    }

    /**
     * Like {@link #config}, but with the stored load priorities, in place of the substitutes that
     * the hot region scheduler shows until it has run.
     */
    public CompletableFuture<Object> storedConfig(String name) {
        return cluster.query(state -> {
            Scheduler scheduler = state.schedulers().get(PdRelease.currentSchedulerName(name));
            if (!(scheduler.apiConfig() instanceof Map<?, ?> shown)) {
                return scheduler.apiConfig();
            }
            Map<Object, Object> config = new LinkedHashMap<>(shown);
            config.replaceAll((key, value) ->
                    key.toString().endsWith("-priorities")
                            ? scheduler.config().get(key.toString())
                            : value);
            return config;
        });
    }

    public CompletableFuture<String> configure(String name, SchedulerOptions options) {
        return cluster.change(state ->
                persist(
                        state.schedulers()
                                .configure(PdRelease.currentSchedulerName(name), options.json())));
    }

    /**
     * Adds a job to balance-range-scheduler.
     *
     * @throws ApiException if the key ranges are invalid
     */
    public CompletableFuture<String> addJob(SchedulerOptions options) {
        List<String> keys = options.keys();
        return cluster.change(state -> persist(state.schedulers().addJob(options.json(), keys)));
    }

    /** Cancels a job of balance-range-scheduler. */
    public CompletableFuture<String> cancelJob(long jobId) {
        return cluster.change(state -> persist(state.schedulers().cancelJob(jobId)));
    }

    /** Pauses a scheduler, or resumes it if {@code seconds} is 0. */
    public CompletableFuture<Void> pause(String name, long seconds) {
        return cluster.query(state -> {
            state.schedulers().pause(PdRelease.currentSchedulerName(name), seconds);
            return null;
        });
    }

    /**
     * Returns the diagnostic result of a scheduler's recent scheduling attempts. The status is
     * PENDING until there is a result.
     *
     * @throws ApiException if the scheduler does not support diagnosis
     */
    public CompletableFuture<Diagnosis> diagnosis(String name) {
        if (DIAGNOSABLE.stream().noneMatch(type -> type.text().equals(name))) {
            throw new ApiException(RequestErrors.SCHEDULER_UNDIAGNOSABLE, name);
        }
        return cluster.query(state -> {
            if (!state.cluster().settings().enabled(Setting.ENABLE_DIAGNOSTIC)) {
                throw new ApiException(RequestErrors.DIAGNOSTIC_DISABLED);
            }
            Diagnosis found = state.schedulers().diagnosis(name);
            long now = state.cluster().now();
            return found != null
                    ? found
                    : new Diagnosis(name, Diagnosis.Status.PENDING, "", now, Map.of());
        });
    }

    /** Returns the monotonic time at which a checker's pause ends; empty if it is not paused. */
    public CompletableFuture<OptionalLong> checkerPausedUntil(String name) {
        return cluster.query(state -> state.patrol().check().pausedUntil(checker(name)));
    }

    /** Pauses a checker, or resumes it if {@code seconds} is 0. */
    public CompletableFuture<Void> pauseChecker(String name, long seconds) {
        return cluster.query(state -> {
            state.patrol().check().pause(checker(name), seconds * 1_000);
            return null;
        });
    }

    private static Checker checker(String name) {
        return Checker.of(name).orElseThrow(() -> new ApiException(RequestErrors.CHECKER_UNKNOWN));
    }

    private static void checkRangeName(Schedulers schedulers, String name) {
        if (name.contains("/")) {
            throw new ApiException(
                    RequestErrors.SCHEDULER_FIELD,
                    "range_name must not contain '/', because it becomes part of a URL path");
        }
        if (schedulers.names().size() >= SCHEDULERS_MAX) {
            throw new ApiException(
                    RequestErrors.SCHEDULER_FIELD,
                    SCHEDULERS_MAX
                            + " schedulers are running already, which is the maximum; remove"
                            + " one first");
        }
    }

    private Change<String> persist(Schedulers.Changes changes) {
        return SchedulerRecords.writes(changes, cluster.records()).returning(changes.message());
    }

    private static void requireNotRunning(Schedulers schedulers, SchedulerType other) {
        if (schedulers.names().contains(other.text())) {
            throw new ApiException(RequestErrors.SCHEDULER_RUNNING, other.text());
        }
    }
}
