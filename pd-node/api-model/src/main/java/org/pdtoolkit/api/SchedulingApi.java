package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Operators, checkers and schedulers, and the explanation of what they do. */
public final class SchedulingApi {
    public static final Route<List<String>> OPERATORS =
            Route.of("GET", V1 + "operators").listing(String.class);
    public static final Route<Object> ADD_OPERATOR = Route.of("POST", V1 + "operators");
    public static final Route<Object> CANCEL_OPERATORS = Route.of("DELETE", V1 + "operators");
    public static final Route<List<String>> FINISHED_OPERATORS =
            Route.of("GET", V1 + "operators/records").listing(String.class);
    public static final Route<String> OPERATOR =
            Route.of("GET", V1 + "operators/{region_id}").returning(String.class);
    public static final Route<Object> CANCEL_OPERATOR =
            Route.of("DELETE", V1 + "operators/{region_id}");
    public static final Route<CheckerState> CHECKER =
            Route.of("GET", V1 + "checker/{name}").returning(CheckerState.class);
    public static final Route<Object> PAUSE_CHECKER = Route.of("POST", V1 + "checker/{name}");
    public static final Route<List<String>> SCHEDULERS =
            Route.of("GET", V1 + "schedulers").listing(String.class);
    public static final Route<List<PausedScheduler>> PAUSES =
            SCHEDULERS.query("status=paused&timestamp=true").listing(PausedScheduler.class);
    public static final Route<Object> ADD_SCHEDULER = Route.of("POST", V1 + "schedulers");
    public static final Route<Object> REMOVE_SCHEDULER =
            Route.of("DELETE", V1 + "schedulers/{name}");
    public static final Route<Object> PAUSE_SCHEDULER = Route.of("POST", V1 + "schedulers/{name}");
    public static final Route<Object> DIAGNOSIS =
            Route.of("GET", V1 + "schedulers/diagnostic/{name}");
    public static final Route<Object> CONFIG = Route.of("GET", V1 + "scheduler-config/{name}/list");
    public static final Route<Object> SET_CONFIG =
            Route.of("POST", V1 + "scheduler-config/{name}/config");
    public static final Route<Object> ROLES = Route.of("GET", V1 + "scheduler-config/{name}/roles");
    public static final Route<Object> SET_ROLES =
            Route.of("POST", V1 + "scheduler-config/{name}/roles").taking(String[].class);
    public static final Route<Object> REMOVE_STORE =
            Route.of("DELETE", V1 + "scheduler-config/{name}/delete/{store}");
    public static final Route<Object> ADD_JOB =
            Route.of("PUT", V1 + "scheduler-config/balance-range-scheduler/job");
    public static final Route<Object> CANCEL_JOB =
            Route.of("DELETE", V1 + "scheduler-config/balance-range-scheduler/job");
    public static final Route<List<Finding>> EXPLAIN_STORE =
            Route.of("GET", V1 + "explain/store/{id}").listing(Finding.class);
    public static final Route<List<Finding>> EXPLAIN_REGION =
            Route.of("GET", V1 + "explain/region/{id}").listing(Finding.class);

    private SchedulingApi() {}

    /** Only pd-node reports the end of a pause, and only with the parameter {@code timestamp}. */
    public record CheckerState(boolean paused, @Nullable Instant resumeAt) {}

    /** A paused scheduler. */
    public record PausedScheduler(String name, Instant pausedAt, Instant resumeAt) {}

    /**
     * The settings that pdctl interprets, in a response of {@link #CONFIG} or in a scheduler's
     * stored record. Each scheduler has only some of them.
     *
     * @param storeIdRanges by the id of each store that leaders are evicted from or granted to
     * @param recoveryDuration in seconds
     */
    public record SchedulerConfig(
            @Named("store-id-ranges") @Nullable Map<String, Object> storeIdRanges,
            @Named("evict-stores") @Nullable @Unsigned List<Long> evictStores,
            @Named("evicted-network-slow-stores") @Omitted @Unsigned
                    List<Long> evictedNetworkSlowStores,
            @Named("evict-by-trend-stores") @Nullable @Unsigned List<Long> evictByTrendStores,
            @Named("evicted-stores") @Nullable @Unsigned List<Long> evictedStores,
            @Named("recovery-duration") @Nullable Long recoveryDuration,
            @Nullable Long batch,
            @Named("enable-network-slow-store") @Omitted boolean enableNetworkSlowStore) {
        /** Returns the stores of {@code storeIdRanges}, or null if that is absent. */
        public List<Long> rangeStores() {
            return storeIdRanges == null
                    ? null
                    : storeIdRanges.keySet().stream().map(Long::parseUnsignedLong).toList();
        }
    }

    /**
     * One line of an explanation.
     *
     * @param who the checker, scheduler or other component that says it
     * @param cause a stable word such as {@code halted}; empty for a plain remark
     * @param blocking whether the cause lasts until an administrator acts; absent without a cause
     * @param regions how many regions of a store have this cause
     * @param region one of those regions
     */
    @Doc("The findings of 'explain region' and 'explain store'.")
    public record Finding(
            @Doc("the scheduler, checker or other component") String who,
            String reason,
            @Omitted @Unsigned long store,
            @Omitted String cause,
            @Doc("present with cause") @Nullable Boolean blocking,
            @Omitted String nextStep,
            @Doc("the number of regions with this finding") @Omitted long regions,
            @Doc("the id of one of them") @Omitted @Unsigned long region) {
        /** Creates a finding about no particular store or region. */
        public static Finding of(
                String who, String reason, String cause, boolean blocking, String nextStep) {
            return new Finding(who, reason, 0, cause, blocking, nextStep, 0, 0);
        }

        public boolean blocks() {
            return Boolean.TRUE.equals(blocking);
        }

        public Finding reworded(String newReason, String newStep) {
            return new Finding(who, newReason, store, cause, blocking, newStep, regions, region);
        }
    }
}
