package org.pdtoolkit.server.observe;

import java.util.Map;
import java.util.function.LongSupplier;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.member.loop.Timings;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.placement.PdLeadership;

/**
 * Registers the Raft, storage and leadership metrics, under PD's and etcd's names where those
 * exist.
 */
public final class NodeMetrics {
    private static final String RAFT_STATE = "pd_server_etcd_state";
    private static final String RAFT_STATE_HELP =
            "Raft term, committed and applied index, and the last log entry's term and index.";

    private NodeMetrics() {}

    /** Registers {@code etcd_server_*} and {@code pd_raft_*}. */
    public static void register(MetricRegistry metrics, Consensus consensus, String etcdVersion) {
        metrics.gauge(
                        "etcd_server_has_leader",
                        "1 if this member knows a Raft leader, 0 otherwise.",
                        () -> one(consensus.leaderId() != 0))
                .gauge(
                        "etcd_server_is_leader",
                        "1 if this member is the Raft leader, 0 otherwise.",
                        () -> one(consensus.leaderId() == consensus.memberId()))
                .gauge(
                        "etcd_server_is_learner",
                        "1 if this member is a learner, 0 otherwise.",
                        () -> one(consensus.isLearner()))
                .counter(
                        "etcd_server_leader_changes_seen_total",
                        "The number of leader changes seen.",
                        consensus::leaderChanges)
                .gauge("pd_raft_term", "Current Raft term of this member.", consensus::term)
                .gauge(RAFT_STATE, RAFT_STATE_HELP, Map.of("type", "term"), consensus::term)
                .gauge(
                        "pd_raft_members",
                        "Number of members in the Raft group.",
                        () -> members(consensus))
                .gauge(
                        "etcd_server_id",
                        "Member ID in hexadecimal, in the server_id label; the value is 1.",
                        Map.of("server_id", Long.toHexString(consensus.memberId())),
                        () -> 1)
                .gauge(
                        "etcd_server_version",
                        "etcd API version of this member, in the server_version label;"
                                + " the value is 1.",
                        Map.of("server_version", etcdVersion),
                        () -> 1)
                .gauge(
                        "etcd_cluster_version",
                        "etcd API version of the cluster, in the cluster_version label;"
                                + " the value is 1.",
                        Map.of("cluster_version", etcdVersion),
                        () -> 1);
    }

    /** Registers the gauges for PD leadership and the PD version. */
    public static void registerPd(MetricRegistry metrics, PdLeadership leadership, String version) {
        metrics.gauge(
                        "service_member_role",
                        "1 if this member is the PD leader, 0 otherwise.",
                        Map.of("service", "PD"),
                        () -> one(leadership.serving()))
                .gauge(
                        "pd_server_info",
                        "Server version, in the version label; the value is 1.",
                        Map.of("version", version),
                        () -> 1);
    }

    /** Registers the position of the last log entry, by which pdctl recover ranks survivors. */
    public static void registerLog(MetricRegistry metrics, LongSupplier term, LongSupplier index) {
        metrics.gauge(RAFT_STATE, RAFT_STATE_HELP, Map.of("type", "lastLogTerm"), term::getAsLong)
                .gauge(
                        RAFT_STATE,
                        RAFT_STATE_HELP,
                        Map.of("type", "lastLogIndex"),
                        index::getAsLong);
    }

    /**
     * Registers the Raft log indexes, the size of the store, and its key, watch and lease counts.
     */
    public static void registerStore(MetricRegistry metrics, Maintenance store, long quotaBytes) {
        registerCounts(metrics, store);
        metrics.gauge(
                        RAFT_STATE,
                        RAFT_STATE_HELP,
                        Map.of("type", "committedIndex"),
                        () -> store.progress().committedIndex())
                .gauge(
                        RAFT_STATE,
                        RAFT_STATE_HELP,
                        Map.of("type", "appliedIndex"),
                        () -> store.progress().appliedIndex())
                .counter(
                        "etcd_server_proposals_committed_total",
                        "The total number of consensus proposals committed.",
                        () -> store.progress().committedIndex())
                .counter(
                        "etcd_server_proposals_applied_total",
                        "The total number of consensus proposals applied.",
                        () -> store.progress().appliedIndex())
                .gauge(
                        "etcd_mvcc_db_total_size_in_bytes",
                        "Total size of the store on disk in bytes.",
                        () -> store.progress().totalBytes())
                .gauge(
                        "etcd_mvcc_db_total_size_in_use_in_bytes",
                        "Estimated size of the live data in the store, in bytes.",
                        () -> {
                            Maintenance.Progress now = store.progress();
                            return Math.min(now.liveBytes(), now.totalBytes());
                        })
                .gauge(
                        "etcd_server_quota_backend_bytes",
                        "Storage quota in bytes; writes are rejected above this size.",
                        () -> quotaBytes);
    }

    private static void registerCounts(MetricRegistry metrics, Maintenance store) {
        metrics.gauge(
                        "etcd_server_proposals_pending",
                        "Number of proposals from this member that are waiting to be applied.",
                        () -> store.counts().pendingProposals())
                .counter(
                        "etcd_server_proposals_failed_total",
                        "Number of proposals from this member that failed with an unknown outcome.",
                        () -> store.counts().failedProposals())
                .counter(
                        "etcd_server_slow_apply_total",
                        "Number of log entries that took more than 100 ms to apply.",
                        () -> store.counts().slowApplies())
                .gauge(
                        "etcd_debugging_mvcc_current_revision",
                        "Current revision of the store on this member.",
                        () -> store.counts().revision())
                .gauge(
                        "etcd_debugging_mvcc_compact_revision",
                        "Revision of the last compaction, or -1 if there has been none.",
                        () -> store.counts().compactRevision())
                .gauge(
                        "etcd_debugging_mvcc_keys_total",
                        "Number of keys at the current revision.",
                        () -> store.counts().keys())
                .counter(
                        "etcd_mvcc_put_total",
                        "Number of put operations applied.",
                        () -> store.counts().puts())
                .counter(
                        "etcd_mvcc_delete_total",
                        "Number of delete operations applied, including those that matched no key.",
                        () -> store.counts().deletes())
                .gauge(
                        "etcd_debugging_mvcc_watcher_total",
                        "Number of open watches.",
                        () -> store.counts().watches())
                .gauge(
                        "etcd_debugging_mvcc_slow_watcher_total",
                        "Number of watches that lag behind the current revision.",
                        () -> store.counts().slowWatches())
                .gauge("pd_lease_leases", "Number of active leases.", () -> store.counts().leases())
                .counter(
                        "etcd_debugging_lease_granted_total",
                        "Number of leases granted.",
                        () -> store.counts().leasesGranted())
                .counter(
                        "etcd_debugging_lease_revoked_total",
                        "Number of leases revoked or expired.",
                        () -> store.counts().leasesRevoked());
    }

    /** Registers the disk and read-index latencies, under etcd's names. */
    public static void registerTimings(MetricRegistry metrics, Timings timings) {
        metrics.histogram(
                        "etcd_disk_wal_fsync_duration_seconds",
                        "Duration of Raft log writes, including the fsync.",
                        histogram(timings.logWrites()))
                .histogram(
                        "etcd_disk_backend_commit_duration_seconds",
                        "Duration of commits to the storage backend. Commits do not"
                                + " include an fsync.",
                        histogram(timings.commits()))
                .histogram(
                        "etcd_debugging_snap_save_total_duration_seconds",
                        "Duration of syncing the store before the Raft log is compacted.",
                        histogram(timings.snapshots()))
                .counter(
                        "etcd_server_slow_read_indexes_total",
                        "Number of read-index requests without a response in half an"
                                + " election timeout.",
                        timings.slowReadIndexes()::sum)
                .counter(
                        "etcd_server_read_indexes_failed_total",
                        "Number of linearizable reads that timed out without a read index.",
                        timings.failedReads()::sum);
    }

    private static Histogram histogram(Timings.Timing timing) {
        Histogram times = new Histogram();
        timing.reportTo(times::record);
        return times;
    }

    private static double members(Consensus consensus) {
        return consensus.members().size();
    }

    private static double one(boolean condition) {
        return condition ? 1 : 0;
    }
}
