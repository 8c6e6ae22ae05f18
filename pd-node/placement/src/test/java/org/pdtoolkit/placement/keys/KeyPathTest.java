package org.pdtoolkit.placement.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;

class KeyPathTest {
    private static final String CONSTANTS =
            """
            PD_ROOT /pd/
            PD_SERVER_CONFIG_TTL /config/ttl/
            PD_SERVER_DATA_KEYS encryption_keys
            PD_SERVER_MAINTENANCE_TASK maintenance/maintenance_lock
            CLUSTER_ID /pd/cluster_id
            CLUSTER raft
            STORES raft/s/
            STORE_WEIGHTS schedule/store_weight/
            REGIONS raft/r/
            MIN_RESOLVED_TS raft/min_resolved_ts
            EXTERNAL_TIMESTAMP raft/external_timestamp
            DR_STATE replication_mode/dr-auto-sync
            CONFIG config
            CONFIG_SEEDED config_seeded
            MOVED_FROM moved_from
            KEYSPACE_GC_BARRIERS keyspaces/service_safe_point/
            CONFIG_TTL config_ttl
            STORE_MAINTENANCE store_maintenance/
            SCHEDULER_CONFIGS scheduler_config/
            RULES rules/
            RULE_GROUPS rule_group/
            REGION_LABELS region_label/
            AFFINITY_GROUPS affinity_groups/
            KEYSPACE_METAS keyspaces/meta/
            KEYSPACE_IDS keyspaces/id/
            KEYSPACE_ALLOC_ID keyspaces/alloc_id
            META_SERVICE_GROUPS meta_service_groups/
            GC_REVISION gc/gc_state_revision
            KEYSPACE_GC_SAFE_POINTS keyspaces/gc_safe_point/
            GC_SAFE_POINT gc/safe_point
            GC_BARRIERS gc/safe_point/service/
            GLOBAL_GC_BARRIERS gc/global_gc_barriers/
            TXN_SAFE_POINT /tidb/store/gcworker/saved_safe_point
            MIN_START_TS /tidb/server/minstartts/
            RESOURCE_GROUP_ROOT resource_group/
            RESOURCE_GROUP_SETTINGS resource_group/settings/
            RESOURCE_GROUP_STATES resource_group/states/
            KEYSPACE_RESOURCE_GROUP_SETTINGS resource_group/keyspace/settings/
            KEYSPACE_RESOURCE_GROUP_STATES resource_group/keyspace/states/
            KEYSPACE_SERVICE_LIMITS resource_group/keyspace/service_limits/
            RESOURCE_CONTROLLER resource_group/controller
            MAINTENANCE_TASK maintenance/task
            MAINTENANCE_TASKS maintenance/
            SNAPSHOT_RECOVERING cluster/markers/snapshot-recovering
            PITR_RESTORE_MODE cluster/markers/pitr-restore-mode
            RECOVERY recovery/
            RECOVERED recovery/recovered
            RECOVERY_PENDING recovery/pending
            GC_HOLD_RELEASED recovery/gc_hold_released
            DELETED_STORES recovery/deleted_store/
            STORES_HEARD recovery/stores_heard
            DOWN_STORES store_down/
            EVENTS events/
            NAMED_PRIORITIES leader_priority_by_name/
            LIMITS_BEFORE_REMOVAL store_limit_before_removal/
            SERVICE_MIDDLEWARE service_middleware
            AUDIT_HEAD audit/head
            AUDIT_LOG audit/log/
            GLOBAL_CONFIG /global/config/
            """;

    @Test
    void keysHaveTheOriginalsLayoutAndUnsignedNumbers() {
        KeyPath keys = new KeyPath(-2);
        String root = "/pd/18446744073709551614/";
        assertEquals("/pd/cluster_id", KeyPath.CLUSTER_ID.toUtf8());
        assertEquals(root + "leader", keys.leader().toUtf8());
        assertEquals(root + "timestamp", keys.timestamp().toUtf8());
        assertEquals(root + "alloc_id", keys.allocId().toUtf8());
        assertEquals(root + "raft", keys.cluster().toUtf8());
        assertEquals(root + "raft/status/raft_bootstrap_time", keys.bootstrapTime().toUtf8());
        assertEquals(root + "raft/s/00000000000000000007", keys.store(7).toUtf8());
        assertEquals(root + "raft/r/18446744073709551615", keys.region(-1).toUtf8());
        String member = root + "member/18446744073709551615/";
        assertEquals(member + "deploy_path", keys.deployPath(-1).toUtf8());
        assertEquals(member + "git_hash", keys.gitHash(-1).toUtf8());
        assertEquals(member + "binary_version", keys.binaryVersion(-1).toUtf8());
        assertEquals(member + "leader_priority", keys.leaderPriority(-1).toUtf8());
    }

    @Test
    void everyConstantKeepsItsStoredName() throws IllegalAccessException {
        Map<String, String> actual = new TreeMap<>();
        for (Field field : KeyPath.class.getFields()) {
            if (field.get(null) instanceof String path) {
                actual.put(field.getName(), path);
            } else if (field.get(null) instanceof Bytes key) {
                actual.put(field.getName(), key.toUtf8());
            }
        }
        Map<String, String> expected = new TreeMap<>();
        CONSTANTS.lines().map(row -> row.split(" ")).forEach(row -> expected.put(row[0], row[1]));
        assertEquals(expected, actual);
    }

    @Test
    void keysWithParametersKeepTheirStoredNames() {
        assertEquals("raft/s/18446744073709551615", KeyPath.storePath(-1));
        assertEquals("raft/r/00000000000000000007", KeyPath.regionPath(7));
        assertEquals(
                "schedule/store_weight/00000000000000000007/leader",
                KeyPath.storeWeightPath(7, true));
        assertEquals(
                "schedule/store_weight/00000000000000000007/region",
                KeyPath.storeWeightPath(7, false));
        assertEquals("rules/7064-64656661756c74", KeyPath.rulePath("pd", "default"));
        assertEquals("keyspaces/meta/00000007", KeyPath.keyspaceMetaPath(7));
        assertEquals("meta_service_groups/g/status", KeyPath.metaServiceGroupPath("g"));
        assertEquals("keyspaces/gc_safe_point/00000007", KeyPath.gcSafePointPath(7));
        assertEquals("keyspaces/service_safe_point/00000007/", KeyPath.gcBarriersPath(7));
        assertEquals(
                "/keyspaces/tidb/7/tidb/store/gcworker/saved_safe_point",
                KeyPath.txnSafePoint(7).toUtf8());
        assertEquals("/keyspaces/tidb/7/tidb/server/minstartts/", KeyPath.minStartTs(7).toUtf8());
        assertEquals("audit/log/00000000000000000007", KeyPath.auditEntryPath(7));
    }

    @Test
    void keysOfAClusterKeepTheirStoredNames() {
        KeyPath cluster = new KeyPath(5);
        assertEquals("/pd/5/member/", cluster.members().toUtf8());
        assertEquals("/pd/5/dc-location/", cluster.dcLocations().toUtf8());
        assertEquals("/pd/5/dc-location/7", cluster.dcLocation(7).toUtf8());
        assertEquals("/pd/5/lt", cluster.localTso().toUtf8());
        assertEquals("/pd/5/lts/", cluster.suffixes().toUtf8());
        assertEquals("/pd/5/lts/dc", cluster.suffix("dc").toUtf8());
        assertEquals("/pd/5/lta/dc", cluster.allocator("dc").toUtf8());
        assertEquals("/pd/5/lta/dc/timestamp", cluster.allocatorTimestamp("dc").toUtf8());
        assertEquals("/pd/5/lta/dc/next-leader", cluster.nextAllocator("dc").toUtf8());
        assertEquals("/pd/5/elections/", cluster.elections().toUtf8());
        assertEquals("/pd/5/elections/00000000000000000007", cluster.election(7).toUtf8());
        assertEquals("/pd/5/elections/order", cluster.leaderTransfer().toUtf8());
        assertEquals("/pd/5/record_writer/fence", cluster.recordFence().toUtf8());
        assertEquals("/pd/5/record_writer/journal/", cluster.journal().toUtf8());
        assertEquals(
                "/pd/5/record_writer/journal/00000000000000000007",
                cluster.journalBatch(7).toUtf8());
        assertEquals("/pd/5/record_writer/journal/commit", cluster.journalCommit().toUtf8());
    }
}
