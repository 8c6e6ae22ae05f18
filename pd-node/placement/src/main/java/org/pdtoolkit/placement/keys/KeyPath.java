package org.pdtoolkit.placement.keys;

import java.util.Locale;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;

/**
 * Names every key that PD's services use in the replicated KV store, in PD's layout. A u64 value is
 * eight big-endian bytes.
 *
 * <p>A {@code String} is a <em>path</em>: a key without the prefix {@code /pd/<cluster id>/}.
 * {@link #of} and {@code PdKv.key} turn a path into a key. A {@link Bytes} is a complete key. A
 * path or key that ends in a slash is a prefix.
 *
 * <p>Source: PD's {@code pkg/utils/keypath}. Immutable and thread-safe.
 */
public final class KeyPath {
    // Cluster, stores and regions

    /** Common prefix of the cluster id key and of all paths. */
    public static final Bytes PD_ROOT = Bytes.utf8("/pd/");

    /** The cluster id, a u64. */
    public static final Bytes CLUSTER_ID = Bytes.utf8("/pd/cluster_id");

    /** Path of the metapb.Cluster, which exists once the cluster is bootstrapped. */
    public static final String CLUSTER = "raft";

    /** Path prefix of the metapb.Store of each store; see {@link #storePath}. */
    public static final String STORES = "raft/s/";

    /** Path prefix of the leader and region weights of stores; see {@link #storeWeightPath}. */
    public static final String STORE_WEIGHTS = "schedule/store_weight/";

    /** Path prefix of the stores in maintenance, as JSON; see {@link #storeMaintenancePath}. */
    public static final String STORE_MAINTENANCE = "store_maintenance/";

    /** Path prefix of the metapb.Region of each region; see {@link #regionPath}. */
    public static final String REGIONS = "raft/r/";

    /** The min resolved TS of all stores, in lower-case hex. */
    public static final String MIN_RESOLVED_TS = "raft/min_resolved_ts";

    /** The external timestamp, in lower-case hex. */
    public static final String EXTERNAL_TIMESTAMP = "raft/external_timestamp";

    /** The state of dr-auto-sync replication, as JSON. */
    public static final String DR_STATE = "replication_mode/dr-auto-sync";

    // Configuration and scheduling

    /** The replicated configuration, as JSON. */
    public static final String CONFIG = "config";

    /** "true" once the configuration has been initialized from a member's configuration file. */
    public static final String CONFIG_SEEDED = "config_seeded";

    /** The version of the pd-server release from which the cluster has moved, as in v8.5.3. */
    public static final String MOVED_FROM = "moved_from";

    /** All temporary settings with their expiry times, as JSON. */
    public static final String CONFIG_TTL = "config_ttl";

    /**
     * Key prefix of pd-server's temporary settings, each under its dotted name and attached to a
     * lease. Only the translation of snapshots to and from {@link #CONFIG_TTL} uses these keys.
     */
    public static final Bytes PD_SERVER_CONFIG_TTL = Bytes.utf8("/config/ttl/");

    /** pd-server's data keys for its region records, wrapped by its master key. */
    public static final Bytes PD_SERVER_DATA_KEYS = Bytes.utf8("encryption_keys");

    /** Path prefix of the scheduler configurations, stored as JSON by scheduler name. */
    public static final String SCHEDULER_CONFIGS = "scheduler_config/";

    /** Path prefix of the placement rules, stored as JSON; see {@link #rulePath}. */
    public static final String RULES = "rules/";

    /** Path prefix of the placement rule groups, stored as JSON by group id. */
    public static final String RULE_GROUPS = "rule_group/";

    /** Path prefix of the region label rules, stored as JSON by rule id. */
    public static final String REGION_LABELS = "region_label/";

    /** Path prefix of the affinity groups, stored as JSON by group id. */
    public static final String AFFINITY_GROUPS = "affinity_groups/";

    // Keyspaces and garbage collection

    /**
     * Path prefix of the keyspacepb.KeyspaceMeta of each keyspace; see {@link #keyspaceMetaPath}.
     */
    public static final String KEYSPACE_METAS = "keyspaces/meta/";

    /** Path prefix of the mapping from keyspace name to decimal keyspace id. */
    public static final String KEYSPACE_IDS = "keyspaces/id/";

    /** The largest keyspace id. TiKV's keys hold the id in three bytes. */
    public static final long KEYSPACE_ID_MAX = 0xffffff;

    /** The last allocated keyspace id, a u64. */
    public static final String KEYSPACE_ALLOC_ID = "keyspaces/alloc_id";

    /** The status of each meta-service group; see {@link #metaServiceGroupPath}. */
    public static final String META_SERVICE_GROUPS = "meta_service_groups/";

    /** A decimal counter that every change of the GC state increments. */
    public static final String GC_REVISION = "gc/gc_state_revision";

    /** The GC safe point of unified GC, in lower-case hex. */
    public static final String GC_SAFE_POINT = "gc/safe_point";

    /** Path prefix of the GC safe points of keyspaces; see {@link #gcSafePointPath}. */
    public static final String KEYSPACE_GC_SAFE_POINTS = "keyspaces/gc_safe_point/";

    /** Path prefix of the GC barriers of all keyspaces. */
    public static final String KEYSPACE_GC_BARRIERS = "keyspaces/service_safe_point/";

    /**
     * Path prefix of the GC barriers (service safe points) of unified GC, stored as JSON by barrier
     * id.
     */
    public static final String GC_BARRIERS = "gc/safe_point/service/";

    /** Path prefix of the global GC barriers, stored as JSON by barrier id. */
    public static final String GLOBAL_GC_BARRIERS = "gc/global_gc_barriers/";

    /** The decimal txn safe point of unified GC. TiDB and its clients read this key directly. */
    public static final Bytes TXN_SAFE_POINT = Bytes.utf8("/tidb/store/gcworker/saved_safe_point");

    /**
     * Key prefix of each TiDB instance's min start TS, in decimal. TiDB writes these keys; PD only
     * reads them.
     */
    public static final Bytes MIN_START_TS = Bytes.utf8("/tidb/server/minstartts/");

    /** Matches the start of TiCDC's keys that do not describe a changefeed. */
    public static final Pattern TICDC_INTERNAL =
            Pattern.compile("/tidb/cdc/(?![^/]+/[^/]+/changefeed/(info|status)/[^/]+$)");

    /**
     * Matches the key prefixes under which TiDB, TiCDC and BR describe themselves. PD only reads
     * them.
     */
    public static final Pattern COMPONENT_PREFIXES =
            Pattern.compile(
                    "/tidb/cdc/|/topology/tidb/|/tidb/br-stream/info/"
                            + "|(/keyspaces/tidb/\\d{1,10})?/tidb/server/(info|minstartts)/"
                            + "[\\w-]{0,64}");

    // Resource groups. TiDB watches the keys of the group settings and of the controller
    // configuration.

    /** Common prefix of the resource manager's keys. */
    public static final Bytes RESOURCE_GROUP_ROOT = Bytes.utf8("resource_group/");

    /**
     * Key prefix of the resource groups without a keyspace, stored as
     * resource_manager.ResourceGroup by group name.
     */
    public static final Bytes RESOURCE_GROUP_SETTINGS = Bytes.utf8("resource_group/settings/");

    /**
     * Key prefix of the token bucket states of resource groups without a keyspace, stored as JSON
     * by group name.
     */
    public static final Bytes RESOURCE_GROUP_STATES = Bytes.utf8("resource_group/states/");

    /**
     * Key prefix of the resource groups of keyspaces, stored as resource_manager.ResourceGroup
     * under {@code <keyspace id>/<group name>}.
     */
    public static final Bytes KEYSPACE_RESOURCE_GROUP_SETTINGS =
            Bytes.utf8("resource_group/keyspace/settings/");

    /**
     * Key prefix of the token bucket states of resource groups, stored as JSON under {@code
     * <keyspace id>/<group name>}.
     */
    public static final Bytes KEYSPACE_RESOURCE_GROUP_STATES =
            Bytes.utf8("resource_group/keyspace/states/");

    /** Key prefix of the service limits of keyspaces, stored as JSON by decimal keyspace id. */
    public static final Bytes KEYSPACE_SERVICE_LIMITS =
            Bytes.utf8("resource_group/keyspace/service_limits/");

    /** The configuration of the resource controller, as JSON. */
    public static final Bytes RESOURCE_CONTROLLER = Bytes.utf8("resource_group/controller");

    // Maintenance, access control and client data

    /** Path prefix of all records of maintenance tasks. pd-server appends a task's type. */
    public static final String MAINTENANCE_TASKS = "maintenance/";

    /** The running maintenance task, as JSON. */
    public static final String MAINTENANCE_TASK = "maintenance/task";

    /** pd-server's lock for a {@link #MAINTENANCE_TASK}, with the text {@code TYPE/ID}. */
    public static final String PD_SERVER_MAINTENANCE_TASK = "maintenance/maintenance_lock";

    /**
     * Path of the marker whose value is "on" while stores are being restored from disk snapshots.
     */
    public static final String SNAPSHOT_RECOVERING = "cluster/markers/snapshot-recovering";

    /** Path of the marker whose value is "on" while a point-in-time restore is running. */
    public static final String PITR_RESTORE_MODE = "cluster/markers/pitr-restore-mode";

    /** Path prefix of the records about recoveries, none of which pd-server knows. */
    public static final String RECOVERY = "recovery/";

    /** Path of the latest restore or force-new-cluster; see {@code Recovery}. */
    public static final String RECOVERED = "recovery/recovered";

    /**
     * Path of the margins that {@code snapshot restore} leaves for the first leader; see {@code
     * RecoveryMargins}. No member serves while this record exists.
     */
    public static final String RECOVERY_PENDING = "recovery/pending";

    /** Path of a copy of {@link #RECOVERED}, written when an administrator ends its GC hold. */
    public static final String GC_HOLD_RELEASED = "recovery/gc_hold_released";

    /**
     * Path of a copy of {@link #RECOVERED}, written once a leader has waited for unknown stores.
     */
    public static final String STORES_HEARD = "recovery/stores_heard";

    /** Path prefix of the stores whose tombstones were deleted; see {@code RecoveredRecords}. */
    public static final String DELETED_STORES = "recovery/deleted_store/";

    /** Path prefix of the stores that are down. The value is the stored last heartbeat. */
    public static final String DOWN_STORES = "store_down/";

    /** Path prefix of the replicated events; see {@code ReplicatedHistory}. */
    public static final String EVENTS = "events/";

    /** Path prefix of the add-peer and remove-peer rates that Offline stores had before. */
    public static final String LIMITS_BEFORE_REMOVAL = "store_limit_before_removal/";

    /** The audit and rate limit settings, as JSON. */
    public static final String SERVICE_MIDDLEWARE = "service_middleware";

    /**
     * Path that stores the sequence number and hash of the last audit log entry, separated by a
     * space.
     */
    public static final String AUDIT_HEAD = "audit/head";

    /**
     * Path prefix of the audit log entries, stored as JSON by sequence number; see {@link
     * #auditEntryPath}.
     */
    public static final String AUDIT_LOG = "audit/log/";

    /** Items that clients store through the global config calls. The values are opaque. */
    public static final Bytes GLOBAL_CONFIG = Bytes.utf8("/global/config/");

    private static final int ID_DIGITS = 20;

    private final String root;

    /**
     * @param clusterId the unsigned cluster id
     */
    public KeyPath(long clusterId) {
        root = PD_ROOT.toUtf8() + Long.toUnsignedString(clusterId) + '/';
    }

    /** Returns the path of a metapb.Store. */
    public static String storePath(long storeId) {
        return STORES + padded(storeId);
    }

    /** Returns the path of a store's leader weight or region weight, a decimal number. */
    public static String storeWeightPath(long storeId, boolean leader) {
        return STORE_WEIGHTS + padded(storeId) + (leader ? "/leader" : "/region");
    }

    /** Returns the path of a store below {@link #DELETED_STORES}. */
    public static String deletedStorePath(long storeId) {
        return DELETED_STORES + padded(storeId);
    }

    /** Returns the path of a store below {@link #DOWN_STORES}. */
    public static String downStorePath(long storeId) {
        return DOWN_STORES + padded(storeId);
    }

    /** Returns the path of a store below {@link #LIMITS_BEFORE_REMOVAL}. */
    public static String limitBeforeRemovalPath(long storeId) {
        return LIMITS_BEFORE_REMOVAL + padded(storeId);
    }

    /** Returns the path of a store's maintenance record. */
    public static String storeMaintenancePath(long storeId) {
        return STORE_MAINTENANCE + padded(storeId);
    }

    /** Returns the path of a metapb.Region. */
    public static String regionPath(long regionId) {
        return REGIONS + padded(regionId);
    }

    /** Returns the path of a JSON placement rule. */
    public static String rulePath(String groupId, String ruleId) {
        return RULES + Bytes.utf8(groupId).toHex() + '-' + Bytes.utf8(ruleId).toHex();
    }

    /** Returns the path of a keyspacepb.KeyspaceMeta. */
    public static String keyspaceMetaPath(long keyspaceId) {
        return KEYSPACE_METAS + paddedKeyspace(keyspaceId);
    }

    /** Returns the path of a meta-service group's JSON status. */
    public static String metaServiceGroupPath(String groupId) {
        return META_SERVICE_GROUPS + groupId + "/status";
    }

    /** Returns the path of the JSON GC safe point of a keyspace with keyspace-level GC. */
    public static String gcSafePointPath(long keyspaceId) {
        return KEYSPACE_GC_SAFE_POINTS + paddedKeyspace(keyspaceId);
    }

    /** Returns the counterpart of {@link #GC_BARRIERS} for a keyspace with keyspace-level GC. */
    public static String gcBarriersPath(long keyspaceId) {
        return KEYSPACE_GC_BARRIERS + paddedKeyspace(keyspaceId) + '/';
    }

    /** Returns the counterpart of {@link #TXN_SAFE_POINT} for a keyspace with keyspace-level GC. */
    public static Bytes txnSafePoint(long keyspaceId) {
        return tidbNamespace(keyspaceId).concat(TXN_SAFE_POINT);
    }

    /** Returns the counterpart of {@link #MIN_START_TS} for a keyspace with keyspace-level GC. */
    public static Bytes minStartTs(long keyspaceId) {
        return tidbNamespace(keyspaceId).concat(MIN_START_TS);
    }

    /** Returns the path of a JSON audit entry. */
    public static String auditEntryPath(long number) {
        return AUDIT_LOG + padded(number);
    }

    /** Returns whether a key below {@link #localTso} is an {@link #allocatorTimestamp} key. */
    public static boolean isAllocatorTimestamp(Bytes key) {
        return key.toUtf8().endsWith("/timestamp");
    }

    /** Returns whether a key below {@link #members} is a {@link #leaderPriority} key. */
    public static boolean isLeaderPriority(Bytes key) {
        return key.toUtf8().endsWith("/leader_priority");
    }

    /** Returns the key for a path below {@code /pd/<cluster id>/}. */
    public Bytes of(String path) {
        return Bytes.utf8(root + path);
    }

    /** Returns the key without the prefix {@code /pd/<cluster id>/}. */
    public String path(Bytes key) {
        return key.toUtf8().substring(root.length());
    }

    /** Returns the leader key. It holds the leader's pdpb.Member and is attached to its lease. */
    public Bytes leader() {
        return of("leader");
    }

    /** Returns the key for the persisted upper bound of timestamps, a u64 in Unix nanoseconds. */
    public Bytes timestamp() {
        return of("timestamp");
    }

    /** Returns the key for the last reserved id, a u64. */
    public Bytes allocId() {
        return of("alloc_id");
    }

    /** Returns the prefix of the per-member keys. */
    public Bytes members() {
        return of("member/");
    }

    /** Returns the key for the directory of a member's executable, a string. */
    public Bytes deployPath(long memberId) {
        return member(memberId, "deploy_path");
    }

    /** Returns the key for the Git commit of a member's build, a string. */
    public Bytes gitHash(long memberId) {
        return member(memberId, "git_hash");
    }

    /** Returns the key for a member's version, a string. */
    public Bytes binaryVersion(long memberId) {
        return member(memberId, "binary_version");
    }

    /** Returns whether a key below {@link #members} is a {@link #binaryVersion}. */
    public static boolean isBinaryVersion(Bytes key) {
        return key.toUtf8().endsWith("/binary_version");
    }

    /** The prefix of the leader priorities by member name, which outlast a member's replacement. */
    public static final String NAMED_PRIORITIES = "leader_priority_by_name/";

    /** Returns the key for a member's leader priority, a decimal string. */
    public Bytes leaderPriority(long memberId) {
        return member(memberId, "leader_priority");
    }

    /** Returns the prefix of the dc-location keys, one per member with Local TSO enabled. */
    public Bytes dcLocations() {
        return of("dc-location/");
    }

    /** Returns the key for the name of a member's datacentre. */
    public Bytes dcLocation(long memberId) {
        return of("dc-location/" + Long.toUnsignedString(memberId));
    }

    /** Returns the common prefix of the Local TSO suffix and allocator keys. */
    public Bytes localTso() {
        return of("lt");
    }

    /**
     * Returns the prefix of the keys that hold each datacentre's Local TSO suffix. These keys are
     * never deleted.
     */
    public Bytes suffixes() {
        return of("lts/");
    }

    /** Returns the key for a datacentre's decimal Local TSO suffix. */
    public Bytes suffix(String dc) {
        return of("lts/" + dc);
    }

    /** Returns the leader key of a Local TSO allocator. It holds a pdpb.Member and has a lease. */
    public Bytes allocator(String dc) {
        return of("lta/" + dc);
    }

    /**
     * Returns the key for the persisted upper bound of a datacentre's timestamps, a u64 in Unix
     * nanoseconds.
     */
    public Bytes allocatorTimestamp(String dc) {
        return of("lta/" + dc + "/timestamp");
    }

    /**
     * Returns the key that names the target of a Local TSO allocator transfer, as a decimal member
     * id. Until its lease expires, only that member may campaign.
     */
    public Bytes nextAllocator(String dc) {
        return of("lta/" + dc + "/next-leader");
    }

    /** Returns the prefix of the election records, which are keyed by the leader key's revision. */
    public Bytes elections() {
        return of("elections/");
    }

    /** Returns the key for the record of one election; see {@code ElectionHistory}. */
    public Bytes election(long leaderRevision) {
        return of("elections/" + padded(leaderRevision));
    }

    /** Returns the key for the votes of an election. It sorts directly after the record's key. */
    public Bytes electionRounds(Bytes electionKey) {
        return Bytes.utf8(electionKey.toUtf8() + "/rounds");
    }

    /**
     * Returns the key for the target and reason of a leader transfer. It sorts after all elections.
     */
    public Bytes leaderTransfer() {
        return of("elections/order");
    }

    /** Returns the key of the metapb.Cluster, which exists once the cluster is bootstrapped. */
    public Bytes cluster() {
        return of(CLUSTER);
    }

    /** Returns the key for the bootstrap time, a u64 in Unix nanoseconds. */
    public Bytes bootstrapTime() {
        return of("raft/status/raft_bootstrap_time");
    }

    /** Returns the key of a metapb.Store. */
    public Bytes store(long storeId) {
        return of(storePath(storeId));
    }

    /** Returns the key of a metapb.Region. */
    public Bytes region(long regionId) {
        return of(regionPath(regionId));
    }

    /**
     * Returns the fencing key for cluster metadata writes, which has an empty value. Rewriting it
     * prevents a write that timed out from being applied later.
     */
    public Bytes recordFence() {
        return of("record_writer/fence");
    }

    /** Returns the prefix of the journal, which stages a change too large for one transaction. */
    public Bytes journal() {
        return of("record_writer/journal/");
    }

    /** Returns the journal key for one batch of staged writes; see {@code RecordBatch}. */
    public Bytes journalBatch(int number) {
        return of("record_writer/journal/" + padded(number));
    }

    /**
     * Returns the key that marks the journal as committed. It has an empty value and exists once
     * all batches of a change are staged.
     */
    public Bytes journalCommit() {
        return of("record_writer/journal/commit");
    }

    private Bytes member(long memberId, String leaf) {
        return of("member/" + Long.toUnsignedString(memberId) + '/' + leaf);
    }

    private static Bytes tidbNamespace(long keyspaceId) {
        return Bytes.utf8("/keyspaces/tidb/" + keyspaceId);
    }

    private static String padded(long id) {
        String digits = Long.toUnsignedString(id);
        return "0".repeat(ID_DIGITS - digits.length()) + digits;
    }

    private static String paddedKeyspace(long keyspaceId) {
        return String.format(Locale.ROOT, "%08d", keyspaceId);
    }
}
