package org.pdtoolkit.cluster.operator;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.rule.GoTime;
import org.pdtoolkit.schedule.scheduler.Scheduler;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.units.GoDuration;

/**
 * Describes a scheduling {@link Reason} for users. If a setting or scheduler is the cause, the
 * description names it and gives the setting's current value.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class ReasonText {
    private static final int STORES_NAMED_MAX = 8;

    private final Scheduling state;

    ReasonText(Scheduling state) {
        this.state = state;
    }

    /**
     * Like {@link #of}, but for a store that was rejected as the source of a leader or peer move.
     */
    String ofSource(Reason reason, String component, long storeId) {
        return reason == Reason.STORE_REJECT_LEADER
                ? "grant-leader-scheduler is set on this store"
                : of(reason, component, storeId);
    }

    /**
     * Returns the description of a reason.
     *
     * @param component the checker or scheduler that reported the reason, or an empty string
     * @param storeId the rejected store, or 0
     */
    String of(Reason reason, String component, long storeId) {
        return switch (reason) {
            case STORE_ALREADY_HAS_PEER -> "the store already has a peer of the region";
            case STORE_NOT_MATCH_RULE -> "the store's labels do not match the placement rule";
            case STORE_NOT_MATCH_ISOLATION -> "the move would reduce the isolation of replicas";
            case STORE_SCORE_DISALLOWED -> "a move would not improve the balance of store scores";
            case STORE_LOW_SPACE -> "disk usage is above " + setting(Setting.LOW_SPACE_RATIO);
            case STORE_REJECT_LEADER -> leaderRejection(storeId);
            case STORE_NOT_EXISTED -> "the store does not exist";
            case STORE_UNREGISTERED -> "a store of the region or its neighbor is unregistered";
            case STORE_REMOVED -> "the store has been removed (Tombstone)";
            case STORE_REMOVING -> "the store is being removed (Offline)";
            case STORE_DOWN -> "no store heartbeat within " + setting(Setting.MAX_STORE_DOWN_TIME);
            case STORE_MAINTENANCE ->
                    storeId == 0
                            ? "a store of the region or its neighbor is in maintenance"
                            : "the store is in maintenance";
            case STORE_DISCONNECTED ->
                    "no store heartbeat within " + Store.DISCONNECTED_MILLIS / 1_000 + " seconds";
            case STORE_UNHEARD -> "not yet heard by the new PD leader; heartbeats are 10 s apart";
            case STORE_BUSY -> busy(storeId);
            case STORE_ADD_PEER_THROTTLED ->
                    storeLimit("add-peer", StoreLimits.Change.ADD_PEER, storeId);
            case STORE_REMOVE_PEER_THROTTLED ->
                    storeLimit("remove-peer", StoreLimits.Change.REMOVE_PEER, storeId);
            case STORE_SNAPSHOT_THROTTLED -> setting(Setting.MAX_SNAPSHOT_COUNT) + " exceeded";
            case STORE_PENDING_PEER_THROTTLED ->
                    setting(Setting.MAX_PENDING_PEER_COUNT) + " exceeded";
            case STORE_COPY_STALLED -> "no new peer has caught up on the store for a minute";
            case OPERATOR_BACKOFF -> "the operator keeps failing, and is retried within a minute";
            case REGION_HOT -> "the region is hot";
            case REGION_UNHEALTHY -> "the region has a down or pending peer";
            case REGION_EMPTY -> "the region is empty";
            case REGION_NOT_REPLICATED -> "the region's replicas do not match " + replicaPolicy();
            case REGION_NOT_MATCH_RULE -> "the region does not match its placement rules";
            case REGION_NO_LEADER -> "the region has no leader";
            case REGION_AFFINITY -> "the region is pinned by its affinity group";
            case REGION_LABEL_REJECT -> "the region has the label schedule=deny";
            case REGION_SEND_SNAPSHOT_THROTTLED ->
                    "the leader's store has reached its limit for sending snapshots";
            case REGION_HAS_OPERATOR -> "the region already has a running operator";
            case REGION_NO_TARGET_STORE -> "no store can receive the peer";
            case NO_TARGET_REGION -> "no adjacent region is eligible for a merge";
            case REGION_AT_RISK -> "the change would make the region lose its quorum or a replica";
            case REGION_FITS -> "the region's replicas satisfy " + replicaPolicy();
            case REGION_NOT_ISOLATED ->
                    "two replicas share a location that isolation-level forbids";
            case REGION_RECENTLY_MERGED -> "the region's followers may still be applying a merge";
            case REGION_RECENTLY_SPLIT ->
                    "the region was split too recently to be merged; see "
                            + setting(Setting.SPLIT_MERGE_INTERVAL);
            case REGION_NOT_SPLIT -> "the store did not perform a requested split; will retry";
            case REGION_TOO_LARGE -> mergeLimits();
            case REGION_TOO_LARGE_AFTER_MERGE -> "the merged region would be split again at once";
            case REGION_BORDER -> "a rule, label or table boundary separates the two regions";
            case RECENTLY_STARTED ->
                    "too soon after an affinity merge or a PD leader election to merge"
                            + " regions; see "
                            + setting(Setting.SPLIT_MERGE_INTERVAL);
            case CHECKER_PAUSED -> "the checker is paused";
            case SCHEDULING_HALTED ->
                    state.cluster().recovering()
                            ? "scheduling is halted during unsafe recovery"
                            : "scheduling is halted by " + setting(Setting.HALT_SCHEDULING);
            case NOT_PREPARED -> "too few regions have sent a heartbeat to the new PD leader";
            case STORE_LIMIT_EXCEEDED -> "the operator would exceed a store limit";
            case SCHEDULE_LIMIT_REACHED -> scheduleLimit(component) + " reached";
            case CREATE_OPERATOR_FAILED -> "no valid operator could be built for the change";
        };
    }

    /** Formats a setting as its name and its value, such as {@code max-replicas (3)}. */
    String setting(Setting setting) {
        String name = setting.path().substring(setting.path().lastIndexOf('.') + 1);
        Object value = state.cluster().settings().get(setting);
        boolean duration = setting.kind() == Setting.Kind.DURATION;
        Object shown = duration ? GoDuration.formatMillis((Long) value) : value;
        return name + " (" + shown + expiry(setting) + ")";
    }

    /** Returns the words that follow a temporary value, or an empty string. */
    String expiry(Setting setting) {
        long until = state.cluster().settings().temporaryUntil(setting);
        return until == 0 ? "" : ", temporarily until " + GoTime.json(until / 1_000 * 1_000);
    }

    /** Formats store ids, such as {@code store 4} or {@code stores 4, 5}. */
    static String stores(Collection<Long> ids) {
        int more = ids.size() - STORES_NAMED_MAX;
        return (ids.size() == 1 ? "store " : "stores ")
                + ids.stream()
                        .limit(STORES_NAMED_MAX)
                        .map(Long::toUnsignedString)
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " more" : "");
    }

    private String busy(long storeId) {
        if (state.cluster().assess(storeId).is(State.STALLED)) {
            return "the store is stalled: its Raft loop has missed a heartbeat";
        }
        return state.cluster().assess(storeId).is(State.CATCHING_UP)
                ? "the store is catching up after a restart; idle regions keep is_busy set for up"
                        + " to 5 minutes"
                : "the store reports is_busy in its heartbeat";
    }

    private String scheduleLimit(String checker) {
        return switch (checker) {
            case "rule-checker", "replica-checker" -> setting(Setting.REPLICA_SCHEDULE_LIMIT);
            case "merge-checker" -> setting(Setting.MERGE_SCHEDULE_LIMIT);
            case "affinity-checker" -> setting(Setting.AFFINITY_SCHEDULE_LIMIT);
            default -> "schedule limit";
        };
    }

    private String storeLimit(String name, StoreLimits.Change change, long storeId) {
        double rate = state.cluster().limits().rate(storeId, change);
        return "%s store limit (%s per minute) reached"
                .formatted(name, BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString());
    }

    private String replicaPolicy() {
        return state.cluster().settings().enabled(Setting.ENABLE_PLACEMENT_RULES)
                ? "the placement rules"
                : setting(Setting.MAX_REPLICAS);
    }

    private String mergeLimits() {
        Settings settings = state.cluster().settings();
        return "the region exceeds max-merge-region-size (%d MiB) or max-merge-region-keys (%d)"
                .formatted(
                        settings.count(Setting.MAX_MERGE_REGION_SIZE),
                        RegionSizes.maxMergeKeys(settings));
    }

    /** Names the scheduler or label property that keeps leaders off a store. */
    private String leaderRejection(long storeId) {
        for (String name : state.schedulers().names()) {
            for (Scheduler.Eviction eviction : state.schedulers().get(name).evictions()) {
                if (eviction.storeId() == storeId) {
                    return "%s has flagged this store (%s)".formatted(name, eviction.cause());
                }
            }
        }
        Store store = state.cluster().stores().get(storeId);
        if (store != null && store.leaderInPaused()) {
            return "evict-leader-scheduler is set on this store";
        }
        return store != null && StoreFilter.rejectsLeaders(state.cluster(), store)
                ? "a label of this store has the reject-leader label property"
                : "the store does not accept leaders";
    }
}
