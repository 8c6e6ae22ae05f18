package org.pdtoolkit.schedule.cluster;

/**
 * The reason why a store or a region was skipped. The strings match PD's diagnosis; reasons that PD
 * lacks follow the same format.
 */
public enum Reason {
    STORE_ALREADY_HAS_PEER("StoreAlreadyHasPeer"),
    STORE_NOT_MATCH_RULE("StoreNotMatchRule"),
    STORE_NOT_MATCH_ISOLATION("StoreNotMatchIsolation"),
    STORE_SCORE_DISALLOWED("StoreScoreDisallowed"),
    STORE_LOW_SPACE("StoreLowSpace"),
    STORE_REJECT_LEADER("StoreRejectLeader"),
    STORE_NOT_EXISTED("StoreNotExisted"),
    /** The store holds a peer, but PD has no record of the store. */
    STORE_UNREGISTERED("StoreUnregistered"),
    STORE_REMOVED("StoreRemoved"),
    STORE_REMOVING("StoreRemoving"),
    STORE_DOWN("StoreDown"),
    STORE_MAINTENANCE("StoreInMaintenance"),
    STORE_DISCONNECTED("StoreDisconnected"),
    /** The PD leader is new, and the store's first heartbeat to it is not overdue. */
    STORE_UNHEARD("StoreNotYetHeard"),
    STORE_BUSY("StoreBusy"),
    STORE_ADD_PEER_THROTTLED("StoreAddPeerThrottled"),
    STORE_REMOVE_PEER_THROTTLED("StoreRemovePeerThrottled"),
    STORE_SNAPSHOT_THROTTLED("StoreSnapshotThrottled"),
    STORE_PENDING_PEER_THROTTLED("StorePendingPeerThrottled"),
    /** No peer that was sent to the store has caught up for a minute. */
    STORE_COPY_STALLED("StoreCopyStalled"),

    REGION_HOT("RegionHot"),
    REGION_UNHEALTHY("RegionUnhealthy"),
    REGION_EMPTY("RegionEmpty"),
    REGION_NOT_REPLICATED("RegionNotReplicated"),
    REGION_NOT_MATCH_RULE("RegionNotMatchRule"),
    REGION_NO_LEADER("RegionNoLeader"),
    /** The region is pinned to the stores of its affinity group. */
    REGION_AFFINITY("RegionAffinity"),
    REGION_LABEL_REJECT("RegionLabelReject"),
    REGION_SEND_SNAPSHOT_THROTTLED("RegionSendSnapshotThrottled"),
    /** The region already has a running operator. */
    REGION_HAS_OPERATOR("RegionHasOperator"),
    REGION_NO_TARGET_STORE("RegionNoTargetStore"),
    NO_TARGET_REGION("NoTargetRegion"),
    /** The operator would cause the region to lose its quorum, a replica or its leader. */
    REGION_AT_RISK("RegionAtRisk"),
    /** The region's replicas already satisfy the placement rules. */
    REGION_FITS("RegionFitsRules"),
    /** Two peers share a location that the isolation level forbids, and none can move now. */
    REGION_NOT_ISOLATED("RegionNotIsolated"),
    REGION_RECENTLY_SPLIT("RegionRecentlySplit"),
    REGION_RECENTLY_MERGED("RegionRecentlyMerged"),
    /** A split of the region was requested but did not happen. */
    REGION_NOT_SPLIT("RegionNotSplit"),
    REGION_TOO_LARGE("RegionTooLargeToMerge"),
    /** The merged region would be split again immediately. */
    REGION_TOO_LARGE_AFTER_MERGE("RegionTooLargeAfterMerge"),
    /**
     * The two regions cannot be merged, because the boundary of a placement rule, label rule or
     * table lies between them.
     */
    REGION_BORDER("RegionBorder"),
    RECENTLY_STARTED("RecentlyStarted"),
    CHECKER_PAUSED("CheckerPaused"),
    SCHEDULING_HALTED("SchedulingHalted"),
    /**
     * Scheduling has not started, because too few regions have sent a heartbeat to the current PD
     * leader.
     */
    NOT_PREPARED("NotPrepared"),
    SCHEDULE_LIMIT_REACHED("ScheduleLimitReached"),
    STORE_LIMIT_EXCEEDED("StoreLimitExceeded"),
    /** The region's next operator has just failed repeatedly, and is retried after a delay. */
    OPERATOR_BACKOFF("OperatorBackoff"),
    CREATE_OPERATOR_FAILED("CreateOperatorFailed");

    private final String text;

    Reason(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /**
     * Returns whether the reason is temporary: the store is only busy, throttled, disconnected or
     * in maintenance.
     */
    public boolean temporary() {
        return switch (this) {
            case STORE_MAINTENANCE,
                    STORE_DISCONNECTED,
                    STORE_UNHEARD,
                    STORE_BUSY,
                    STORE_ADD_PEER_THROTTLED,
                    STORE_REMOVE_PEER_THROTTLED,
                    STORE_SNAPSHOT_THROTTLED,
                    STORE_PENDING_PEER_THROTTLED,
                    STORE_COPY_STALLED ->
                    true;
            default -> false;
        };
    }
}
