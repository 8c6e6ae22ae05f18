# Alert rules for the job "pd" of prometheus.yml and for tidb-operator's jobs, NAMESPACE-CLUSTER-pd.
# They group by job and cluster, because two namespaces may have clusters of the same name.
# Only the PD leader reports on the cluster, so those rules look back 3 minutes and drop the instance:
# they keep firing while the leader changes.
# The guides that they name are in docs/guides.
# Test a change with: promtool test rules alerts-test.yml
groups:
  - name: pd-members
    rules:
      - alert: PdNoLeader
        expr: |
          count by (job, cluster) (up{job=~"pd|.+-.+-pd"})
          unless on (job, cluster) service_member_role{job=~"pd|.+-.+-pd"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no PD leader, so transactions get no timestamps."
          next_step: "Run pdctl recover; see lost-quorum.md."

      - alert: PdMemberDown
        expr: up{job=~"pd|.+-.+-pd"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is down, or Prometheus cannot connect to it."
          next_step: "Run pdctl health. If the machine is lost, see replace-a-member.md."

      - alert: PdMemberWithoutRaftLeader
        expr: etcd_server_has_leader{job=~"pd|.+-.+-pd"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows no Raft leader."
          next_step: "Run pdctl health. If most members are down, see lost-quorum.md."

      - alert: PdPeerDisconnected
        expr: etcd_network_active_peers{job=~"pd|.+-.+-pd"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not connected to member {{ $labels.Remote }}."
          next_step: "Run pdctl doctor. The logs of both members name a TLS mistake; see tls.md."

      - alert: PdFrequentElections
        expr: max by (job, cluster) (increase(etcd_server_leader_changes_seen_total{job=~"pd|.+-.+-pd"}[15m])) > 5
        labels:
          severity: warning
        annotations:
          summary: "The Raft leader of cluster {{ $labels.cluster }} changed more than 5 times in 15 minutes."
          next_step: "Run pdctl doctor to check the disks and the network; see sizing.md."

      - alert: PdLearnerNotPromoted
        expr: etcd_server_is_learner{job=~"pd|.+-.+-pd"} == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is still a learner and does not count towards the quorum."
          next_step: "Run pdctl member promote NAME; see replace-a-member.md."

      - alert: PdCertificateExpiresSoon
        expr: min by (job, cluster, instance) (pd_tls_certificate_expiry_timestamp_seconds{job=~"pd|.+-.+-pd"}) - time() < 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }}, or its CA, expires within 30 days."
          next_step: "Run pd-node certs renew; see tls.md."

      - alert: PdTlsFilesRefused
        expr: max by (job, cluster, instance) (pd_tls_files_refused{job=~"pd|.+-.+-pd"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use its new TLS files, and may not come back from a restart."
          next_step: "Run pdctl certs, which names the problem; see tls.md."

      - alert: PdClientCertificateExpiresSoon
        expr: |
          min by (job, cluster, subject) (pd_tls_client_certificate_expiry_timestamp_seconds{job=~"pd|.+-.+-pd", state="accepted"})
          - time() < 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate {{ $labels.subject }} of a client of cluster {{ $labels.cluster }}, or its CA, expires within 30 days."
          next_step: "Run pdctl certs, which names its hosts; see tls.md."

      - alert: PdClientCertificateExpired
        expr: min by (job, cluster, subject) (pd_tls_client_certificate_expiry_timestamp_seconds{job=~"pd|.+-.+-pd", state="refused"})
        labels:
          severity: critical
        annotations:
          summary: "Cluster {{ $labels.cluster }} has refused the client {{ $labels.subject }}, whose certificate or CA has expired."
          next_step: "Run pdctl certs, which names its address; see tls.md."

      - alert: PdInternalErrors
        expr: |
          increase(pd_internal_errors_total{job=~"pd|.+-.+-pd"}[15m]) > 0
          or (pd_internal_errors_total{job=~"pd|.+-.+-pd"}
            unless pd_internal_errors_total{job=~"pd|.+-.+-pd"} offset 15m)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} caught an internal error in {{ $labels.source }}."
          next_step: "Run pdctl doctor, and report the stack trace from the log of that member."

      - alert: PdInvalidRecords
        expr: max by (job, cluster) (max_over_time(pd_invalid_records{job=~"pd|.+-.+-pd"}[3m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Cluster {{ $labels.cluster }} has stored records that the leader cannot read."
          next_step: "Run pdctl doctor, which names the records."

  - name: pd-resources
    rules:
      - alert: PdSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~"pd|.+-.+-pd"}[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The fsync p99 of {{ $labels.instance }} is above 100 ms."
          next_step: "Give the member a faster disk of its own; see sizing.md."

      - alert: PdDiskAlmostFull
        expr: pd_data_dir_available_bytes{job=~"pd|.+-.+-pd"} / pd_data_dir_capacity_bytes{job=~"pd|.+-.+-pd"} < 0.1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} has less than 10% free."
          next_step: "See full-disk.md."

      - alert: PdQuotaAlmostFull
        expr: etcd_mvcc_db_total_size_in_use_in_bytes{job=~"pd|.+-.+-pd"} / (etcd_server_quota_backend_bytes{job=~"pd|.+-.+-pd"} > 0) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses more than 80% of its storage quota; at 100% it rejects writes."
          next_step: "See full-disk.md."

      - alert: PdHeapAlmostFull
        expr: |
          min_over_time(jvm_memory_bytes_used{job=~"pd|.+-.+-pd", area="heap"}[15m])
          / jvm_memory_bytes_max{job=~"pd|.+-.+-pd", area="heap"} > 0.85
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The heap of {{ $labels.instance }} has stayed above 85% for 15 minutes."
          next_step: "Raise the heap size; see sizing.md."

      - alert: PdRegionsOutgrowHeap
        expr: pd_region_cache_regions{job=~"pd|.+-.+-pd"} / pd_region_cache_capacity{job=~"pd|.+-.+-pd"} > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has over 80% of the regions that its heap holds; all members run out together."
          next_step: "Run pdctl doctor, which names the heap to set; see sizing.md."

      - alert: PdRegionHeartbeatsShed
        expr: rate(pd_region_reports_shed_total{job=~"pd|.+-.+-pd"}[5m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot keep up with region heartbeats and drops some."
          next_step: "Give the members more CPU; see sizing.md."

  - name: pd-timestamps
    rules:
      - alert: PdSlowTimestamps
        expr: histogram_quantile(0.99, rate(pd_server_handle_tso_duration_seconds_bucket{job=~"pd|.+-.+-pd"}[5m])) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The timestamp p99 of {{ $labels.instance }} is above 10 ms."
          next_step: "Run pdctl doctor; see sizing.md."

      - alert: PdClockJumpedBack
        expr: increase(pd_monitor_time_jump_back_total{job=~"pd|.+-.+-pd"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} jumped backwards."
          next_step: "See clock-trouble.md."

      - alert: PdTimestampsAheadOfClock
        expr: min by (job, cluster) (min_over_time(pd_cluster_tso_gap_millionseconds{job=~"pd|.+-.+-pd"}[3m])) < -10000
        for: 8m
        labels:
          severity: warning
        annotations:
          summary: "Timestamps are more than 10 s ahead of the clock of the leader of cluster {{ $labels.cluster }}."
          next_step: "See clock-trouble.md."

  - name: pd-stores
    rules:
      - alert: PdStoreUnreachable
        # A new leader counts a store as up for 20 s. Looking back only once the alert fires keeps it
        # from firing for a short restart.
        expr: |
          max by (job, cluster, store) (pd_cluster_status{job=~"pd|.+-.+-pd", type=~"store_(disconnected|unhealth|down)_count"}) == 1
          or max by (job, cluster, store) (max_over_time(pd_cluster_status{job=~"pd|.+-.+-pd", type=~"store_(disconnected|unhealth|down)_count"}[3m])) == 1
            and on (job, cluster, store) ALERTS{job=~"pd|.+-.+-pd", alertname="PdStoreUnreachable", alertstate="firing"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Store {{ $labels.store }} of cluster {{ $labels.cluster }} sends no heartbeats."
          next_step: "Run pdctl explain store {{ $labels.store }}. If most stores are down, see lost-quorum.md."

      - alert: PdStoreLowSpace
        expr: max by (job, cluster, store) (max_over_time(pd_cluster_status{job=~"pd|.+-.+-pd", type="store_low_space_count"}[3m])) == 1
        for: 8m
        labels:
          severity: warning
        annotations:
          summary: "Store {{ $labels.store }} of cluster {{ $labels.cluster }} is low on space and takes no more regions."
          next_step: "See full-disk.md."

      - alert: PdRegionsLackReplicas
        expr: max by (job, cluster) (max_over_time(pd_regions_status{job=~"pd|.+-.+-pd", type=~"(miss|down)-peer-region-count"}[3m])) > 0
        for: 45m
        labels:
          severity: warning
        annotations:
          summary: "Regions of cluster {{ $labels.cluster }} have missing or down replicas."
          next_step: "Run pdctl doctor, which names the cause."

      - alert: PdDrainStuck
        expr: max by (job, cluster, store) (changes(pd_cluster_progress{job=~"pd|.+-.+-pd", action="removing"}[30m])) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Store {{ $labels.store }} of cluster {{ $labels.cluster }} is being removed but makes no progress."
          next_step: "Run pdctl explain store {{ $labels.store }}; see drain-a-store.md."

      - alert: PdSchedulingHalted
        expr: max by (job, cluster) (max_over_time(pd_scheduling_allowance_status{job=~"pd|.+-.+-pd", kind="halt-scheduling"}[3m])) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Scheduling is halted in cluster {{ $labels.cluster }}, so lost replicas are not replaced."
          next_step: "When the maintenance is over, run pdctl config set halt-scheduling false."

      - alert: PdSitesNotInSync
        expr: max by (job, cluster) (max_over_time(pd_replication_dr_state{job=~"pd|.+-.+-pd"}[3m])) > 1
        for: 8m
        labels:
          severity: warning
        annotations:
          summary: "dr-auto-sync in cluster {{ $labels.cluster }} is not in state sync, so the second site may lack commits."
          next_step: "Run pdctl doctor, which names the state and what it waits for."

      - alert: PdGcBehind
        expr: max by (job, cluster, keyspace, holder) (max_over_time(pd_gc_lag_seconds{job=~"pd|.+-.+-pd"}[3m])) > 86400
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "GC in cluster {{ $labels.cluster }} (keyspace {{ $labels.keyspace }}) is {{ $value | humanizeDuration }} behind, held by {{ $labels.holder }}."
          next_step: "Run pdctl doctor, which names the service, barrier or transaction."
      - alert: PdChangefeedBehind
        expr: max by (job, cluster, keyspace, holder) (max_over_time(pd_gc_lag_seconds{job=~"pd|.+-.+-pd",holder=~"ticdc-.+"}[3m])) > 21600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A changefeed in cluster {{ $labels.cluster }} is {{ $value | humanizeDuration }} behind, and fails when that reaches TiCDC's gc-ttl."
          next_step: "Run pdctl doctor, which names the changefeed and the time left to resume it."
