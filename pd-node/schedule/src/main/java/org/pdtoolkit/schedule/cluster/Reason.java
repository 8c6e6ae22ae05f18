package org.pdtoolkit.schedule.cluster;

/**
 * Why a store or a region was passed over. The texts are those of PD's diagnosis; where PD has
 * none, they are in the same form.
 */
public enum Reason {
    STORE_ALREADY_HAS_PEER("StoreAlreadyHasPeer"),
    STORE_NOT_MATCH_RULE("StoreNotMatchRule"),
    STORE_NOT_MATCH_ISOLATION("StoreNotMatchIsolation"),
    STORE_SCORE_DISALLOWED("StoreScoreDisallowed"),
    STORE_LOW_SPACE("StoreLowSpace"),
    STORE_REJECT_LEADER("StoreRejectLeader"),
    STORE_NOT_EXISTED("StoreNotExisted"),
    STORE_REMOVED("StoreRemoved"),
    STORE_REMOVING("StoreRemoving"),
    STORE_DOWN("StoreDown"),
    STORE_DISCONNECTED("StoreDisconnected"),
    STORE_BUSY("StoreBusy"),
    STORE_ADD_PEER_THROTTLED("StoreAddPeerThrottled"),
    STORE_REMOVE_PEER_THROTTLED("StoreRemovePeerThrottled"),
    STORE_SNAPSHOT_THROTTLED("StoreSnapshotThrottled"),
    STORE_PENDING_PEER_THROTTLED("StorePendingPeerThrottled"),

    REGION_HOT("RegionHot"),
    REGION_UNHEALTHY("RegionUnhealthy"),
    REGION_EMPTY("RegionEmpty"),
    REGION_NOT_REPLICATED("RegionNotReplicated"),
    REGION_NOT_MATCH_RULE("RegionNotMatchRule"),
    REGION_NO_LEADER("RegionNoLeader"),
    /** It lies where the other regions of its group do. */
    REGION_AFFINITY("RegionAffinity"),
    REGION_LABEL_REJECT("RegionLabelReject"),
    REGION_SEND_SNAPSHOT_THROTTLED("RegionSendSnapshotThrottled"),
    /** Something is being done to it already. */
    REGION_HAS_OPERATOR("RegionHasOperator"),
    REGION_NO_TARGET_STORE("RegionNoTargetStore"),
    NO_TARGET_REGION("NoTargetRegion"),
    /** What is wanted would cost it its quorum, a replica or its leader now. */
    REGION_AT_RISK("RegionAtRisk"),
    /** Its replicas are as the rules ask. */
    REGION_FITS("RegionFitsRules"),
    REGION_RECENTLY_SPLIT("RegionRecentlySplit"),
    REGION_RECENTLY_MERGED("RegionRecentlyMerged"),
    /** Its store was asked to split it and did not. */
    REGION_NOT_SPLIT("RegionNotSplit"),
    REGION_TOO_LARGE("RegionTooLargeToMerge"),
    /** It would be split again at once. */
    REGION_TOO_LARGE_AFTER_MERGE("RegionTooLargeAfterMerge"),
    /** Rules, labels or tables change between the two. */
    REGION_BORDER("RegionBorder"),
    RECENTLY_STARTED("RecentlyStarted"),
    CHECKER_PAUSED("CheckerPaused"),
    SCHEDULING_HALTED("SchedulingHalted"),
    /** Too little has been heard of the cluster since this leadership began. */
    NOT_PREPARED("NotPrepared"),
    SCHEDULE_LIMIT_REACHED("ScheduleLimitReached"),
    STORE_LIMIT_EXCEEDED("StoreLimitExceeded"),
    CREATE_OPERATOR_FAILED("CreateOperatorFailed");

    private final String text;

    Reason(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Whether waiting is enough: the store itself is fine, only occupied or out of touch. */
    public boolean temporary() {
        return switch (this) {
            case STORE_DISCONNECTED,
                    STORE_BUSY,
                    STORE_ADD_PEER_THROTTLED,
                    STORE_REMOVE_PEER_THROTTLED,
                    STORE_SNAPSHOT_THROTTLED,
                    STORE_PENDING_PEER_THROTTLED ->
                    true;
            default -> false;
        };
    }
}
