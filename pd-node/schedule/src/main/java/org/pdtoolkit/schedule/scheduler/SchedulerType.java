package org.pdtoolkit.schedule.scheduler;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** All PD scheduler types, with their names in the API and in the persisted configuration. */
public enum SchedulerType {
    BALANCE_REGION("balance-region"),
    BALANCE_LEADER("balance-leader"),
    BALANCE_HOT_REGION("hot-region", "balance-hot-region-scheduler"),
    EVICT_SLOW_STORE("evict-slow-store"),
    EVICT_STOPPING_STORE("evict-stopping-store"),
    BALANCE_RANGE("balance-range"),
    BALANCE_WITNESS("balance-witness"),
    EVICT_LEADER("evict-leader"),
    EVICT_SLOW_TREND("evict-slow-trend"),
    GRANT_HOT_REGION("grant-hot-region"),
    GRANT_LEADER("grant-leader"),
    LABEL("label"),
    RANDOM_MERGE("random-merge"),
    SCATTER_RANGE("scatter-range"),
    SHUFFLE_HOT_REGION("shuffle-hot-region"),
    SHUFFLE_LEADER("shuffle-leader"),
    SHUFFLE_REGION("shuffle-region"),
    TRANSFER_WITNESS_LEADER("transfer-witness-leader");

    /** The default schedulers, in PD's order. They run in every cluster unless removed. */
    public static final List<SchedulerType> DEFAULTS =
            List.of(
                    BALANCE_REGION,
                    BALANCE_LEADER,
                    BALANCE_HOT_REGION,
                    EVICT_SLOW_STORE,
                    EVICT_STOPPING_STORE);

    private static final Set<SchedulerType> URGENT =
            EnumSet.of(
                    EVICT_LEADER,
                    EVICT_SLOW_STORE,
                    EVICT_SLOW_TREND,
                    EVICT_STOPPING_STORE,
                    TRANSFER_WITNESS_LEADER);

    private final String listed;
    private final String text;

    SchedulerType(String listed) {
        this(listed, listed + "-scheduler");
    }

    SchedulerType(String listed, String text) {
        this.listed = listed;
        this.text = text;
    }

    /** Returns the type name used in {@code schedulers-v2} in the schedule configuration. */
    public String listed() {
        return listed;
    }

    /** Returns the scheduler name used in the API. */
    public String text() {
        return text;
    }

    /**
     * Returns whether this type evicts leaders. Such schedulers run before those that only balance.
     */
    boolean urgent() {
        return URGENT.contains(this);
    }

    /** Finds a type by its API name. Also accepts the short name {@code scatter-range}. */
    public static Optional<SchedulerType> of(String name) {
        return Arrays.stream(values())
                .filter(type -> type.text.equals(name))
                .findAny()
                .or(() -> name.equals(SCATTER_RANGE.listed) ? ofListed(name) : Optional.empty());
    }

    /** Finds a type by its name in {@code schedulers-v2}. */
    public static Optional<SchedulerType> ofListed(String name) {
        return Arrays.stream(values()).filter(type -> type.listed.equals(name)).findAny();
    }
}
