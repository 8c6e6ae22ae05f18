package org.pdtoolkit.pdapi.http.operator;

import org.pdtoolkit.schedule.cluster.Reason;

/** Why something was passed over, in plain words. */
final class ReasonText {
    private ReasonText() {}

    static String of(Reason reason) {
        return switch (reason) {
            case STORE_ALREADY_HAS_PEER -> "the region has a peer there already";
            case STORE_NOT_MATCH_RULE -> "no placement rule puts a peer there";
            case STORE_NOT_MATCH_ISOLATION -> "the replicas would be less far apart";
            case STORE_SCORE_DISALLOWED -> "the stores would not be more even afterwards";
            case STORE_LOW_SPACE -> "the store has little space left";
            case STORE_REJECT_LEADER -> "the store must not have leaders";
            case STORE_NOT_EXISTED -> "the store is unknown";
            case STORE_REMOVED -> "the store was removed";
            case STORE_REMOVING -> "the store is being removed";
            case STORE_DOWN -> "the store has been silent for longer than max-store-down-time";
            case STORE_DISCONNECTED -> "the store has been silent for more than 20 seconds";
            case STORE_BUSY -> "the store says that it is busy";
            case STORE_ADD_PEER_THROTTLED -> "the store's limit for new peers is reached";
            case STORE_REMOVE_PEER_THROTTLED -> "the store's limit for removed peers is reached";
            case STORE_SNAPSHOT_THROTTLED ->
                    "the store sends or receives max-snapshot-count" + " snapshots";
            case STORE_PENDING_PEER_THROTTLED ->
                    "the store has max-pending-peer-count peers that" + " still lack data";
            case REGION_HOT -> "the region is hot, and moving it would cost too much";
            case REGION_UNHEALTHY -> "a peer of the region is down or lacks data";
            case REGION_EMPTY -> "the region is empty";
            case REGION_NOT_REPLICATED -> "the region has too few or too many replicas";
            case REGION_NOT_MATCH_RULE -> "placement rules change inside the region";
            case REGION_NO_LEADER -> "the region has no leader";
            case REGION_AFFINITY -> "it lies with its affinity group";
            case REGION_LABEL_REJECT -> "a region label forbids it";
            case REGION_SEND_SNAPSHOT_THROTTLED -> "the leader's store sends enough snapshots";
            case REGION_HAS_OPERATOR -> "an operator is at work on the region";
            case REGION_NO_TARGET_STORE -> "no store can take the peer";
            case NO_TARGET_REGION -> "no neighbour can take the region in";
            case REGION_AT_RISK -> "it would cost the region its quorum or a replica now";
            case REGION_FITS -> "its replicas are as the placement rules ask";
            case REGION_RECENTLY_MERGED -> "the region's followers may still be applying a merge";
            case REGION_RECENTLY_SPLIT -> "the region was split less than split-merge-interval ago";
            case REGION_NOT_SPLIT ->
                    "its store has not split it as asked; that is tried again later";
            case REGION_TOO_LARGE -> "the region is too large to be merged";
            case REGION_TOO_LARGE_AFTER_MERGE -> "the two together would be split again at once";
            case REGION_BORDER -> "rules, labels or tables change between the two regions";
            case RECENTLY_STARTED -> "this leader has started less than split-merge-interval ago";
            case CHECKER_PAUSED -> "the checker is paused";
            case SCHEDULING_HALTED -> "halt-scheduling is on";
            case NOT_PREPARED -> "most regions have not reported yet since this leader started";
            case STORE_LIMIT_EXCEEDED -> "the limit of a store is used up";
            case SCHEDULE_LIMIT_REACHED ->
                    "as many operators of the kind run as its schedule limit" + " allows";
            case CREATE_OPERATOR_FAILED -> "no operator can do it";
        };
    }
}
