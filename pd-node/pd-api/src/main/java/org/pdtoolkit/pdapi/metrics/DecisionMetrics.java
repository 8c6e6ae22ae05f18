package org.pdtoolkit.pdapi.metrics;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;

/**
 * Counts checker and scheduler runs, and the reasons for which they skip stores and regions. Label
 * values are PD's wherever PD has a name for the reason.
 *
 * <p>Not thread-safe; use only on the "regions" thread. Called up to 100,000 times a second, so
 * each counter is looked up by its labels only once and then cached.
 */
final class DecisionMetrics implements DiagnosisListener {
    private static final String SOURCE = " source";
    private static final String TARGET = " target";
    private static final Reason[] REASONS = Reason.values();

    private final Counters checkers = new Counters("type", "name");
    private final Counters schedulers = new Counters("type", "name");
    private final Counters limits = new Counters("type", "name");
    private final Counters sources = new Counters("scope", "type", "source", "action");
    private final Counters targets = new Counters("scope", "type", "target", "action");
    private final Counters filters = new Counters("action", "scope", "type", "source", "target");
    private final Counters hotStores = new Counters("type", "store");
    private final Map<String, ScopeCounters> known = new HashMap<>();

    DecisionMetrics(MetricRegistry metrics) {
        metrics.counters(
                        "pd_schedule_filter",
                        "The source and target filter counts, under their name in older releases.",
                        filters)
                .counters(
                        "pd_scheduler_hot_region",
                        "Number of times that a store's load qualified it, or did not, as the"
                                + " source or target of a hot region.",
                        hotStores);
        metrics.counters(
                        "pd_checker_event_count",
                        "Number of region checks, by checker and outcome.",
                        checkers)
                .counters(
                        "pd_scheduler_event_count",
                        "Number of scheduler runs and skipped regions, by scheduler and event.",
                        schedulers)
                .counters(
                        "pd_schedule_operator_limit",
                        "Number of times that no operator was created because a schedule"
                                + " limit was reached.",
                        limits)
                .counters(
                        "pd_schedule_source_filter",
                        "Number of times that a filter rejected a store as the source of a move.",
                        sources)
                .counters(
                        "pd_schedule_target_filter",
                        "Number of times that a filter rejected a store as the target of a move.",
                        targets);
    }

    /** The cached counters of one checker or scheduler. */
    private final class ScopeCounters {
        private final String scope;
        private final boolean checks;
        private final boolean target;
        private final LongAdder[] reasons = new LongAdder[REASONS.length];
        private final Map<Long, LongAdder[]> stores = new HashMap<>();
        private final LongAdder looks;
        private final LongAdder finds;

        ScopeCounters(String by) {
            checks = by.endsWith("-checker");
            target = checks || by.endsWith(TARGET);
            scope = checks ? by.replace('-', '_') : by.replace(SOURCE, "").replace(TARGET, "");
            Counters events = checks ? checkers : schedulers;
            looks = events.of(scope, checks ? "check" : "schedule");
            finds = events.of(scope, "new-operator");
        }

        LongAdder of(Reason reason) {
            LongAdder count = reasons[reason.ordinal()];
            if (count == null) {
                count =
                        reason == Reason.SCHEDULE_LIMIT_REACHED
                                ? limits.of(scope, kind(scope))
                                : (checks ? checkers : schedulers).of(scope, event(reason));
                reasons[reason.ordinal()] = count;
            }
            return count;
        }

        LongAdder of(Reason reason, String filter, long storeId) {
            LongAdder[] ofStore =
                    stores.computeIfAbsent(storeId, id -> new LongAdder[REASONS.length]);
            LongAdder count = ofStore[reason.ordinal()];
            if (count == null) {
                String store = Long.toUnsignedString(storeId);
                String action = target ? "filter-target" : "filter-source";
                count = (target ? targets : sources).of(scope, filter, store, action);
                filters.share(
                        count, action, scope, filter, target ? "" : store, target ? store : "");
                ofStore[reason.ordinal()] = count;
            }
            return count;
        }
    }

    /** Removes the series of stores that no longer exist. */
    void retainStores(LongPredicate exists) {
        known.values().forEach(scope -> scope.stores.keySet().removeIf(id -> !exists.test(id)));
        sources.retainIds("source", exists);
        targets.retainIds("target", exists);
        filters.retainIds("source", exists);
        filters.retainIds("target", exists);
        hotStores.retainIds("store", exists);
    }

    private ScopeCounters counted(String by) {
        return known.computeIfAbsent(by, ScopeCounters::new);
    }

    @Override
    public void onChecked(String by, boolean found) {
        ScopeCounters counted = counted(by);
        counted.looks.increment();
        if (found) {
            counted.finds.increment();
        }
    }

    @Override
    public void onHotStoreRated(String load, long storeId, boolean asSource, boolean qualifies) {
        String type =
                (asSource ? "src" : "dst") + (qualifies ? "-store-succ-" : "-store-failed-") + load;
        hotStores.of(type, Long.toUnsignedString(storeId)).increment();
    }

    @Override
    public void onSkipped(String by, Reason reason, long regionId, long storeId) {
        if (!by.contains("-checker") && !by.contains("-scheduler")) {
            // Ignore skips reported by other components, such as placement rules, because they act
            // on behalf of a checker. Only checkers and schedulers are counted.
            return;
        }
        String filter = filter(reason);
        if (filter == null || storeId == 0) {
            counted(by).of(reason).increment();
        } else {
            counted(by).of(reason, filter, storeId).increment();
        }
    }

    /** Returns the kind of operator whose schedule limit applies to this checker or scheduler. */
    private static String kind(String scope) {
        if (scope.contains("hot-region")) {
            return "hot-region";
        } else if (scope.equals("merge_checker")) {
            return "merge";
        } else if (scope.endsWith("_checker")) {
            return "replica";
        }
        return scope.contains("region") ? "region" : "leader";
    }

    private static String event(Reason reason) {
        return switch (reason) {
            case CHECKER_PAUSED -> "paused";
            case REGION_NO_LEADER -> "no-leader";
            case REGION_UNHEALTHY -> "unhealthy-region";
            case REGION_NOT_REPLICATED -> "abnormal-replica";
            case REGION_RECENTLY_MERGED -> "recently-merged";
            case REGION_RECENTLY_SPLIT -> "recently-split";
            case REGION_NOT_SPLIT -> "not-split";
            case RECENTLY_STARTED -> "recently-start";
            case REGION_TOO_LARGE -> "no-need";
            case REGION_TOO_LARGE_AFTER_MERGE -> "split-size-after-merge";
            case REGION_BORDER -> "adj-disallow-merge";
            case NO_TARGET_REGION -> "no-target";
            case REGION_NO_TARGET_STORE -> "no-target-store";
            case REGION_FITS -> "all-right";
            case STORE_SCORE_DISALLOWED -> "skip";
            case CREATE_OPERATOR_FAILED -> "create-operator-fail";
            default -> reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
        };
    }

    /** Returns PD's filter name for the reason, or null if the reason does not concern a store. */
    private static String filter(Reason reason) {
        return switch (reason) {
            case STORE_ALREADY_HAS_PEER -> "exclude-filter";
            case STORE_NOT_MATCH_RULE -> "rule-fit-filter";
            case STORE_NOT_MATCH_ISOLATION -> "isolation-filter";
            case STORE_LOW_SPACE -> "storage-threshold-filter";
            case STORE_REJECT_LEADER -> "store-state-reject-leader-filter";
            case STORE_NOT_EXISTED, STORE_REMOVED -> "store-state-tombstone-filter";
            case STORE_REMOVING -> "store-state-offline-filter";
            case STORE_DOWN -> "store-state-down-filter";
            case STORE_MAINTENANCE -> "store-state-maintenance-filter";
            case STORE_DISCONNECTED, STORE_UNHEARD -> "store-state-disconnect-filter";
            case STORE_BUSY -> "store-state-busy-filter";
            case STORE_ADD_PEER_THROTTLED -> "store-state-exceed-add-limit-filter";
            case STORE_REMOVE_PEER_THROTTLED -> "store-state-exceed-remove-limit-filter";
            case STORE_SNAPSHOT_THROTTLED -> "store-state-too-many-snapshots-filter";
            case STORE_PENDING_PEER_THROTTLED -> "store-state-too-many-pending-peers-filter";
            default -> null;
        };
    }
}
