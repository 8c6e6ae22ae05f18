# Unit tests of alerts.yml, with one sample a minute: promtool test rules alerts-test.yml
rule_files:
  - alerts.yml

tests:
  - name: PdNoLeader
    interval: 1m
    input_series:
      - series: 'service_member_role{job="pd",cluster="main",instance="pd1"}'
        values: '0x90'
      - series: 'up{job="pd",cluster="main",instance="pd1"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdNoLeader"}', value: 1}

  - name: PdNoLeader (a cluster of the same name in another namespace has a leader)
    interval: 1m
    input_series:
      - series: 'up{job="test-main-pd",cluster="main",instance="main-pd-0"}'
        values: '1x90'
      - series: 'up{job="prod-main-pd",cluster="main",instance="main-pd-0"}'
        values: '1x90'
      - series: 'service_member_role{job="prod-main-pd",cluster="main",instance="main-pd-0"}'
        values: '1x90'
      - series: 'up{job="prod-main-tikv",cluster="main",instance="main-tikv-0"}'
        values: '0x90'
      - series: 'up{job="blackbox-pd",instance="pd1"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdNoLeader",job="test-main-pd"}', value: 1}

  - name: PdMemberDown (the only member)
    interval: 1m
    input_series:
      - series: 'up{job="pd",cluster="main",instance="pd1"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdMemberDown"}', value: 1}
          - {labels: '{alertname="PdNoLeader"}', value: 1}

  - name: PdMemberWithoutRaftLeader
    interval: 1m
    input_series:
      - series: 'etcd_server_has_leader{job="pd",cluster="main",instance="pd1"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdMemberWithoutRaftLeader"}', value: 1}

  - name: PdPeerDisconnected
    interval: 1m
    input_series:
      - series: 'etcd_network_active_peers{job="pd",cluster="main",instance="pd1",Remote="b"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdPeerDisconnected"}', value: 1}

  - name: PdFrequentElections
    interval: 1m
    input_series:
      - series: 'etcd_server_leader_changes_seen_total{job="pd",cluster="main",instance="pd1"}'
        values: '0+1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdFrequentElections"}', value: 1}

  - name: PdLearnerNotPromoted
    interval: 1m
    input_series:
      - series: 'etcd_server_is_learner{job="pd",cluster="main",instance="pd1"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdLearnerNotPromoted"}', value: 1}

  - name: PdCertificateExpiresSoon
    interval: 1m
    input_series:
      - series: 'pd_tls_certificate_expiry_timestamp_seconds{job="pd",cluster="main",instance="pd1",port="peer"}'
        values: '2000000x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdCertificateExpiresSoon"}', value: 1}

  - name: PdTlsFilesRefused
    interval: 1m
    input_series:
      - series: 'pd_tls_files_refused{job="pd",cluster="main",instance="pd1",port="peer"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdTlsFilesRefused"}', value: 1}

  - name: PdClientCertificateExpiresSoon
    interval: 1m
    input_series:
      - series: 'pd_tls_client_certificate_expiry_timestamp_seconds{job="pd",cluster="main",instance="pd1",subject="CN=tikv1",state="accepted"}'
        values: '2000000x90'
      - series: 'pd_tls_client_certificate_expiry_timestamp_seconds{job="pd",cluster="main",instance="pd2",subject="CN=tikv1",state="accepted"}'
        values: '2000000x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdClientCertificateExpiresSoon"}', value: 1}

  - name: PdClientCertificateExpired
    interval: 1m
    input_series:
      - series: 'pd_tls_client_certificate_expiry_timestamp_seconds{job="pd",cluster="main",instance="pd1",subject="CN=tikv1",state="refused"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdClientCertificateExpired"}', value: 1}

  - name: PdInternalErrors
    interval: 1m
    input_series:
      - series: 'pd_internal_errors_total{job="pd",cluster="main",instance="pd1",source="a"}'
        values: '_x55 1x35'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdInternalErrors"}', value: 1}

  - name: PdInvalidRecords
    interval: 1m
    input_series:
      - series: 'pd_invalid_records{job="pd",cluster="main",instance="pd1"}'
        values: '2x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdInvalidRecords"}', value: 1}

  - name: PdSlowDisk
    interval: 1m
    input_series:
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.016"}'
        values: '0+90x90'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.512"}'
        values: '0+100x90'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="+Inf"}'
        values: '0+100x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdSlowDisk"}', value: 1}

  - name: PdDiskAlmostFull
    interval: 1m
    input_series:
      - series: 'pd_data_dir_available_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '9x90'
      - series: 'pd_data_dir_capacity_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '100x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdDiskAlmostFull"}', value: 1}

  - name: PdQuotaAlmostFull
    interval: 1m
    input_series:
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '81x90'
      - series: 'etcd_server_quota_backend_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '100x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdQuotaAlmostFull"}', value: 1}

  - name: PdHeapAlmostFull
    interval: 1m
    input_series:
      - series: 'jvm_memory_bytes_used{job="pd",cluster="main",instance="pd1",area="heap"}'
        values: '90x90'
      - series: 'jvm_memory_bytes_max{job="pd",cluster="main",instance="pd1",area="heap"}'
        values: '100x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdHeapAlmostFull"}', value: 1}

  - name: PdRegionsOutgrowHeap
    interval: 1m
    input_series:
      - series: 'pd_region_cache_regions{job="pd",cluster="main",instance="pd1"}'
        values: '81x90'
      - series: 'pd_region_cache_capacity{job="pd",cluster="main",instance="pd1"}'
        values: '100x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdRegionsOutgrowHeap"}', value: 1}

  - name: PdRegionHeartbeatsShed
    interval: 1m
    input_series:
      - series: 'pd_region_reports_shed_total{job="pd",cluster="main",instance="pd1"}'
        values: '0+50x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdRegionHeartbeatsShed"}', value: 1}

  - name: PdSlowTimestamps
    interval: 1m
    input_series:
      - series: 'pd_server_handle_tso_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.001"}'
        values: '0+90x90'
      - series: 'pd_server_handle_tso_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.064"}'
        values: '0+100x90'
      - series: 'pd_server_handle_tso_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="+Inf"}'
        values: '0+100x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdSlowTimestamps"}', value: 1}

  - name: PdClockJumpedBack
    interval: 1m
    input_series:
      - series: 'pd_monitor_time_jump_back_total{job="pd",cluster="main",instance="pd1"}'
        values: '0x55 1x35'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdClockJumpedBack"}', value: 1}

  - name: PdTimestampsAheadOfClock
    interval: 1m
    input_series:
      - series: 'pd_cluster_tso_gap_millionseconds{job="pd",cluster="main",instance="pd1"}'
        values: '-60000x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdTimestampsAheadOfClock"}', value: 1}

  - name: PdStoreUnreachable
    interval: 1m
    input_series:
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_disconnected_count"}'
        values: '1x59 0x30'
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_unhealth_count"}'
        values: '0x59 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdStoreUnreachable"}', value: 1}
    alert_rule_test:
      - alertname: PdStoreUnreachable
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: pd, cluster: main, store: "4", severity: critical}
            exp_annotations:
              summary: Store 4 of cluster main sends no heartbeats.
              next_step: Run pdctl explain store 4. If most stores are down, see lost-quorum.md.

  - name: PdStoreUnreachable (through a change of leader)
    interval: 1m
    input_series:
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_disconnected_count"}'
        values: '1x57 stale'
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd2",store="4",type="store_disconnected_count"}'
        values: '_x59 0 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdStoreUnreachable"}', value: 1}

  - name: PdStoreUnreachable (not for a short restart, and not after the store is back)
    interval: 1m
    input_series:
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_disconnected_count"}'
        values: '0x9 1 1 0x9 1x9 0x30'
    alert_rule_test:
      - {alertname: PdStoreUnreachable, eval_time: 13m, exp_alerts: []}
      - {alertname: PdStoreUnreachable, eval_time: 36m, exp_alerts: []}

  - name: PdStoreLowSpace
    interval: 1m
    input_series:
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_low_space_count"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdStoreLowSpace"}', value: 1}

  - name: PdRegionsLackReplicas
    interval: 1m
    input_series:
      - series: 'pd_regions_status{job="pd",cluster="main",instance="pd1",type="miss-peer-region-count"}'
        values: '7x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdRegionsLackReplicas"}', value: 1}

  - name: PdDrainStuck
    interval: 1m
    input_series:
      - series: 'pd_cluster_progress{job="pd",cluster="main",instance="pd1",store="4",action="removing"}'
        values: '0.5x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdDrainStuck"}', value: 1}

  - name: PdSchedulingHalted
    interval: 1m
    input_series:
      - series: 'pd_scheduling_allowance_status{job="pd",cluster="main",instance="pd1",kind="halt-scheduling"}'
        values: '1x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdSchedulingHalted"}', value: 1}

  - name: PdSitesNotInSync
    interval: 1m
    input_series:
      - series: 'pd_replication_dr_state{job="pd",cluster="main",instance="pd1"}'
        values: '1x50 2 3x4 4x30'
      - series: 'pd_replication_dr_state{job="pd",cluster="other",instance="pd4"}'
        values: '3x50 1x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdSitesNotInSync"}', value: 1}

  - name: PdChangefeedBehind
    interval: 1m
    input_series:
      - series: 'pd_gc_lag_seconds{job="pd",cluster="main",instance="pd1",keyspace="none",holder="ticdc-default-7"}'
        values: '25200x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdChangefeedBehind"}', value: 1}
    alert_rule_test:
      - alertname: PdChangefeedBehind
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: pd, cluster: main, keyspace: none, holder: ticdc-default-7, severity: warning}
            exp_annotations:
              summary: A changefeed in cluster main is 7h 0m 0s behind, and fails when that reaches TiCDC's gc-ttl.
              next_step: Run pdctl doctor, which names the changefeed and the time left to resume it.

  - name: PdGcBehind
    interval: 1m
    input_series:
      - series: 'pd_gc_lag_seconds{job="pd",cluster="main",instance="pd1",keyspace="none",holder="ticdc"}'
        values: '777600x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="PdGcBehind"}', value: 1}
    alert_rule_test:
      - alertname: PdGcBehind
        eval_time: 60m
        exp_alerts:
          - exp_labels: {job: pd, cluster: main, keyspace: none, holder: ticdc, severity: warning}
            exp_annotations:
              summary: GC in cluster main (keyspace none) is 9d 0h 0m 0s behind, held by ticdc.
              next_step: Run pdctl doctor, which names the service, barrier or transaction.

  - name: values just inside the limits, and faults that are over, raise nothing
    interval: 1m
    input_series:
      - series: 'service_member_role{job="pd",cluster="main",instance="pd1"}'
        values: '1x90'
      - series: 'up{job="pd",cluster="main",instance="pd1"}'
        values: '1x90'
      - series: 'etcd_server_has_leader{job="pd",cluster="main",instance="pd1"}'
        values: '1x90'
      - series: 'etcd_network_active_peers{job="pd",cluster="main",instance="pd1",Remote="b"}'
        values: '1x90'
      - series: 'etcd_server_leader_changes_seen_total{job="pd",cluster="main",instance="pd1"}'
        values: '1x55 4x35'
      - series: 'etcd_server_is_learner{job="pd",cluster="main",instance="pd1"}'
        values: '0x50 1x40'
      - series: 'pd_tls_certificate_expiry_timestamp_seconds{job="pd",cluster="main",instance="pd1",port="peer"}'
        values: '3000000x90'
      - series: 'pd_internal_errors_total{job="pd",cluster="main",instance="pd1",source="a"}'
        values: '1x90'
      - series: 'pd_invalid_records{job="pd",cluster="main",instance="pd1"}'
        values: '0x90'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.016"}'
        values: '0+100x90'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.512"}'
        values: '0+100x90'
      - series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="+Inf"}'
        values: '0+100x90'
      - series: 'pd_data_dir_available_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '11x90'
      - series: 'pd_data_dir_capacity_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '100x90'
      - series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '79x90'
      - series: 'etcd_server_quota_backend_bytes{job="pd",cluster="main",instance="pd1"}'
        values: '100x90'
      - series: 'jvm_memory_bytes_used{job="pd",cluster="main",instance="pd1",area="heap"}'
        values: '90x50 40 90x39'
      - series: 'jvm_memory_bytes_max{job="pd",cluster="main",instance="pd1",area="heap"}'
        values: '100x90'
      - series: 'pd_region_reports_shed_total{job="pd",cluster="main",instance="pd1"}'
        values: '50x90'
      - series: 'pd_server_handle_tso_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.001"}'
        values: '0+100x90'
      - series: 'pd_server_handle_tso_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="0.064"}'
        values: '0+100x90'
      - series: 'pd_server_handle_tso_duration_seconds_bucket{job="pd",cluster="main",instance="pd1",le="+Inf"}'
        values: '0+100x90'
      - series: 'pd_monitor_time_jump_back_total{job="pd",cluster="main",instance="pd1"}'
        values: '1x90'
      - series: 'pd_cluster_tso_gap_millionseconds{job="pd",cluster="main",instance="pd1"}'
        values: '30x90'
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_up_count"}'
        values: '1x90'
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_down_count"}'
        values: '0x90'
      - series: 'pd_cluster_status{job="pd",cluster="main",instance="pd1",store="4",type="store_low_space_count"}'
        values: '0x90'
      - series: 'pd_regions_status{job="pd",cluster="main",instance="pd1",type="miss-peer-region-count"}'
        values: '7x40 0x50'
      - series: 'pd_cluster_progress{job="pd",cluster="main",instance="pd1",store="4",action="removing"}'
        values: '0+0.01x90'
      - series: 'pd_gc_lag_seconds{job="pd",cluster="main",instance="pd1",keyspace="none",holder="gc_worker"}'
        values: '86400x90'
      - series: 'pd_scheduling_allowance_status{job="pd",cluster="main",instance="pd1",kind="halt-scheduling"}'
        values: '0x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []
