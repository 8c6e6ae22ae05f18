package org.pdtoolkit.server.pd.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.server.rest.Router;

/**
 * The names by which operators limit requests: PD's, which are those of its functions.
 *
 * <p>Source: {@code server/api/router.go} of PD.
 */
final class RequestNames {
    /** A line for each: name, methods, path below {@code /pd/api/v1}. */
    private static final String TABLE =
            """
            GetOperators GET /operators
            CreateOperator POST /operators
            DeleteOperators DELETE /operators
            GetOperatorRecords GET /operators/records
            GetOperatorsByRegion GET /operators/{region_id}
            DeleteOperatorByRegion DELETE /operators/{region_id}
            PauseOrResumeChecker POST /checker/{name}
            GetCheckerStatus GET /checker/{name}
            GetSchedulers GET /schedulers
            CreateScheduler POST /schedulers
            DeleteScheduler DELETE /schedulers/{name}
            PauseOrResumeScheduler POST /schedulers/{name}
            getDiagnosticResult GET /schedulers/diagnostic/{name}
            HandleSchedulerConfig POST,DELETE,PUT,PATCH /scheduler-config
            GetSchedulerConfig GET /scheduler-config
            GetCluster GET /cluster
            GetClusterStatus * /cluster/status
            GetConfig GET /config
            SetConfig POST /config
            GetDefaultConfig GET /config/default
            GetScheduleConfig GET /config/schedule
            SetScheduleConfig POST /config/schedule
            GetPDServerConfig GET /config/pd-server
            GetReplicationConfig GET /config/replicate
            SetReplicationConfig POST /config/replicate
            GetLabelPropertyConfig GET /config/label-property
            SetLabelPropertyConfig POST /config/label-property
            GetClusterVersion GET /config/cluster-version
            SetClusterVersion POST /config/cluster-version
            GetReplicationModeConfig GET /config/replication-mode
            SetReplicationModeConfig POST /config/replication-mode
            GetAllRules GET /config/rules
            SetAllRules POST /config/rules
            BatchRules POST /config/rules/batch
            GetRuleByGroup GET /config/rules/group/{group}
            GetRulesByRegion GET /config/rules/region/{region}
            CheckRegionPlacementRule GET /config/rules/region/{region}/detail
            GetRulesByKey GET /config/rules/key/{key}
            GetRuleByGroupAndID GET /config/rule/{group}/{id}
            SetRule POST /config/rule
            DeleteRuleByGroup DELETE /config/rule/{group}/{id}
            GetGroupConfig GET /config/rule_group/{id}
            SetGroupConfig POST /config/rule_group
            DeleteGroupConfig DELETE /config/rule_group/{id}
            GetAllGroupConfigs GET /config/rule_groups
            GetPlacementRules GET /config/placement-rule
            SetPlacementRules POST /config/placement-rule
            GetPlacementRuleByGroup GET /config/placement-rule/{group}
            SetPlacementRuleByGroup POST /config/placement-rule/{group}
            DeletePlacementRuleByGroup DELETE /config/placement-rule/{group}
            GetAllRegionLabelRules GET /config/region-label/rules
            GetRegionLabelRulesByIDs GET /config/region-label/rules/ids
            GetRegionLabelRuleByID GET /config/region-label/rule/{id}
            DeleteRegionLabelRule DELETE /config/region-label/rule/{id}
            SetRegionLabelRule POST /config/region-label/rule
            PatchRegionLabelRules PATCH /config/region-label/rules
            GetRegionLabelByKey GET /region/id/{id}/label/{key}
            GetRegionLabels GET /region/id/{id}/labels
            GetStore GET /store/{id}
            DeleteStore DELETE /store/{id}
            SetStoreState POST /store/{id}/state
            SetStoreLabel POST /store/{id}/label
            DeleteStoreLabel DELETE /store/{id}/label
            SetStoreWeight POST /store/{id}/weight
            SetStoreLimit POST /store/{id}/limit
            GetAllStores GET /stores
            RemoveTombStone DELETE /stores/remove-tombstone
            GetAllStoresLimit GET /stores/limit
            SetAllStoresLimit POST /stores/limit
            GetStoresProgress GET /stores/progress
            GetStoresByState GET /stores/check
            GetLabels GET /labels
            GetStoresByLabel GET /labels/stores
            GetHotWriteRegions GET /hotspot/regions/write
            GetHotReadRegions GET /hotspot/regions/read
            GetHistoryHotRegions GET /hotspot/regions/history
            GetHotStores GET /hotspot/stores
            GetHotBuckets GET /hotspot/buckets
            GetRegionByID GET /region/id/{id}
            GetRegion GET /region/key/{key}
            GetRegions GET /regions
            ScanRegions GET /regions/key
            GetRegionCount GET /regions/count
            GetStoreRegions GET /regions/store/{id}
            GetKeyspaceRegions GET /regions/keyspace/id/{id}
            GetTopWriteFlowRegions GET /regions/writeflow
            GetTopWriteQueryRegions GET /regions/writequery
            GetTopReadFlowRegions GET /regions/readflow
            GetTopReadQueryRegions GET /regions/readquery
            GetTopConfVerRegions GET /regions/confver
            GetTopVersionRegions GET /regions/version
            GetTopSizeRegions GET /regions/size
            GetTopKeysRegions GET /regions/keys
            GetTopCPURegions GET /regions/cpu
            GetMissPeerRegions GET /regions/check/miss-peer
            GetExtraPeerRegions GET /regions/check/extra-peer
            GetPendingPeerRegions GET /regions/check/pending-peer
            GetDownPeerRegions GET /regions/check/down-peer
            GetLearnerPeerRegions GET /regions/check/learner-peer
            GetEmptyRegions GET /regions/check/empty-region
            GetOfflinePeerRegions GET /regions/check/offline-peer
            GetOverSizedRegions GET /regions/check/oversized-region
            GetUndersizedRegions GET /regions/check/undersized-region
            GetSizeHistogram GET /regions/check/hist-size
            GetKeysHistogram GET /regions/check/hist-keys
            GetRegionSiblings GET /regions/sibling/{id}
            AccelerateRegionsScheduleInRange POST /regions/accelerate-schedule
            AccelerateRegionsScheduleInRanges POST /regions/accelerate-schedule/batch
            ScatterRegions POST /regions/scatter
            SplitRegions POST /regions/split
            GetRangeHoles GET /regions/range-holes
            CheckRegionsReplicated GET /regions/replicated
            GetVersion GET /version
            GetPDStatus GET /status
            GetMembers GET /members
            DeleteMemberByName DELETE /members/name/{name}
            DeleteMemberByID DELETE /members/id/{id}
            SetMemberPropertyByName POST /members/name/{name}
            GetLeader GET /leader
            ResignLeader POST /leader/resign
            TransferLeader POST /leader/transfer/{next_leader}
            GetRegionStatus GET /stats/region
            DeleteRegionCache DELETE /admin/cache/region/{id}
            DeleteRegionStorage DELETE /admin/storage/region/{id}
            DeleteAllRegionCache DELETE /admin/cache/regions
            SavePersistFile POST /admin/persist-file/{file_name}
            isSnapshotRecovering GET /admin/cluster/markers/snapshot-recovering
            markSnapshotRecovering POST /admin/cluster/markers/snapshot-recovering
            unmarkSnapshotRecovering DELETE /admin/cluster/markers/snapshot-recovering
            isPitrRestoreMode GET /admin/cluster/markers/pitr-restore-mode
            markPitrRestoreMode POST /admin/cluster/markers/pitr-restore-mode
            unmarkPitrRestoreMode DELETE /admin/cluster/markers/pitr-restore-mode
            recoverAllocID POST /admin/base-alloc-id
            GetServiceMiddlewareConfig GET /service-middleware/config
            SetServiceMiddlewareConfig POST /service-middleware/config
            SetRateLimitConfig POST /service-middleware/config/rate-limit
            SetGRPCRateLimitConfig POST /service-middleware/config/grpc-rate-limit
            SetLogLevel POST /admin/log
            GetReplicationModeStatus * /replication_mode/status
            loadPlugin POST /plugin
            unloadPlugin DELETE /plugin
            GetHealthStatus GET /health
            Ping GET /ping
            queryMetric GET,POST /metric/query
            queryMetric GET,POST /metric/query_range
            GetGCSafePoint GET /gc/safepoint
            DeleteGCSafePoint DELETE /gc/safepoint/{service_id}
            GetMinResolvedTS GET /min-resolved-ts
            GetStoreMinResolvedTS GET /min-resolved-ts/{store_id}
            TransferLocalTSOAllocator POST /tso/allocator/transfer/{name}
            ResetTS POST /admin/reset-ts
            RemoveFailedStores POST /admin/unsafe/remove-failed-stores
            AbortFailedStoresRemoval POST /admin/unsafe/remove-failed-stores/abort
            GetFailedStoresRemovalStatus GET /admin/unsafe/remove-failed-stores/show
            """;

    /** Those whose limits could lock operators out. */
    private static final Set<String> FREE = Set.of("SetRateLimitConfig", "SetGRPCRateLimitConfig");

    private static final Map<String, String> BY_ROUTE = new HashMap<>();
    private static final Set<String> ALL = new TreeSet<>();

    static {
        for (String line : TABLE.lines().toList()) {
            String[] words = line.split(" ");
            ALL.add(words[0]);
            for (String method : words[1].split(",")) {
                BY_ROUTE.put(key(method, PdApi.V1 + words[2]), words[0]);
            }
        }
    }

    private RequestNames() {}

    /** Placeholders may have other names. */
    private static String key(String method, String route) {
        return method + " " + route.replaceAll("\\{[^}]*}", "{}");
    }

    /**
     * The name of requests to a page; null when it has none.
     *
     * @param route its path with placeholders
     */
    static String of(String method, String route) {
        String name = BY_ROUTE.get(key(method, route));
        return name == null ? BY_ROUTE.get(key(Router.ANY, route)) : name;
    }

    static boolean known(String name) {
        return ALL.contains(name);
    }

    static boolean free(String name) {
        return FREE.contains(name);
    }
}
