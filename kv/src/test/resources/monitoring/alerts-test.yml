# For promtool: each case is healthy for ten minutes, and then raises exactly one alert.
rule_files: [../../../../deploy/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'raft_peer_connected{peer="2"}', values: 1x9 0x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaMembersDown"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_live{instance="a"}', values: 1x50}
      - {series: 'raft_live{instance="b"}', values: 1x9 stale}
      - {series: 'raft_is_learner{instance="a"}', values: 0x50}
      - {series: 'raft_is_learner{instance="b"}', values: 0x9 stale}
      - {series: 'raft_voters', values: 3x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaInsufficientMembers"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader', values: 1x9 0x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaNoLeader"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_leader_changes_total', values: 1x9 1+1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaHighNumberOfLeaderChanges"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_peer_rtt_seconds_bucket{peer="2",le="0.01"}', values: 0+60x9 540x40}
      - {series: 'raft_peer_rtt_seconds_bucket{peer="2",le="1"}', values: 0+60x50}
      - {series: 'raft_peer_rtt_seconds_bucket{peer="2",le="+Inf"}', values: 0+60x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaMemberCommunicationSlow"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_proposals_rejected_total{reason="not_leader"}', values: 0+600x50}
      - {series: 'raft_proposals_rejected_total{reason="overloaded"}', values: 0x9 0+600x40}
      - {series: 'raft_proposals_indeterminate_total', values: 0x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaHighFailedProposals"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_fsync_duration_seconds_bucket{le="0.01"}', values: 0+60x9 540x40}
      - {series: 'raft_fsync_duration_seconds_bucket{le="1"}', values: 0+60x50}
      - {series: 'raft_fsync_duration_seconds_bucket{le="+Inf"}', values: 0+60x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaHighFsyncDuration"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_disk_free_bytes', values: 50x9 5x40}
      - {series: 'raft_disk_size_bytes', values: 100x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaLowSpace"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_disk_full', values: 0x9 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaDiskFull"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_disk_stalled', values: 0x9 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaDiskStalled"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_peer_lag_entries{peer="2"}', values: 20000x9 20000+1000x40}
      - {series: 'raft_peer_connected{peer="2"}', values: 1x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaLagGrowing"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_state_diverged', values: 0x9 1 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaStateDivergence"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_snapshot_failing', values: 0x9 1x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaSnapshotFailing"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_log_bytes', values: 1000x9 5000000000x40}
      - {series: 'raft_snapshot_timestamp_seconds', values: -90000x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaSnapshotTooOld"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'kv_state_bytes', values: 50x9 95x40}
      - {series: 'kv_state_limit_bytes', values: 100x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaStateNearLimit"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'up', values: 1x9 0x40}
      - {series: 'raft_voters', values: 3x9 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaInsufficientMembers"}', value: 1}]
  # One of three clusters vanishes, and another loses a single pod. A job of another program vanishes too.
  - interval: 1m
    input_series:
      - {series: 'up{job="gone"}', values: 1x9 stale}
      - {series: 'raft_voters{job="gone"}', values: 3x9 stale}
      - {series: 'up{job="whole"}', values: 1x1500}
      - {series: 'raft_voters{job="whole"}', values: 3x1500}
      - {series: 'up{job="short",instance="a"}', values: 1x1500}
      - {series: 'raft_voters{job="short",instance="a"}', values: 3x1500}
      - {series: 'up{job="short",instance="b"}', values: 1x9 stale}
      - {series: 'raft_voters{job="short",instance="b"}', values: 3x9 stale}
      - {series: 'up{job="other"}', values: 1x9 stale}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaClusterVanished",job="gone"}', value: 1}]
      - {expr: ALERTS, eval_time: 24h11m}
  - interval: 1m
    input_series:
      - {series: 'raft_peer_clock_offset_seconds{peer="1"}', values: 0x9 -60x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaClocksDisagree"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_cluster_time_offset_seconds', values: 0x9 3600x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaClusterTimeWrong"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_ready', values: 1x9 0x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaNotReady"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'kv_tls_expiry_timestamp_seconds', values: 9000000x9 900000x40}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaCertificateEnds"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'process_open_fds', values: 100x9 1000x40}
      - {series: 'process_max_fds', values: 1024x50}
      - {series: 'raft_live', values: 1x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaFewDescriptors"}', value: 1}]
  # On hosts, a healthy group must not hide another's fault.
  - interval: 1m
    input_series:
      - {series: 'raft_peer_connected{group="a",peer="2"}', values: 1x9 0x40}
      - {series: 'raft_peer_connected{group="b",peer="2"}', values: 1x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaMembersDown",group="a"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'raft_live{group="a"}', values: 1x9 0x40}
      - {series: 'raft_is_learner{group="a"}', values: 0x50}
      - {series: 'raft_voters{group="a"}', values: 1x50}
      - {series: 'raft_live{group="b"}', values: 1x50}
      - {series: 'raft_is_learner{group="b"}', values: 0x50}
      - {series: 'raft_voters{group="b"}', values: 1x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaInsufficientMembers",group="a"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'process_open_fds', values: 100x9 1000x40}
      - {series: 'process_max_fds', values: 1024x50}
      - {series: 'raft_live{group="a"}', values: 1x50}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname, group) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="BalsaFewDescriptors"}', value: 1}]
  # A group raises one alert, however many of its members report the difference.
  - interval: 1m
    input_series:
      - {series: 'raft_state_differs{job="shop",instance="x",group="a"}', values: 0x9 1x30 0x10}
      - {series: 'raft_state_differs{job="shop",instance="y",group="a"}', values: 0x9 1x30 0x10}
      - {series: 'raft_state_differs{job="shop",instance="z",group="a"}', values: 0x51}
      - {series: 'raft_state_differs{job="shop",instance="x",group="b"}', values: 0x51}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - {expr: ALERTS, eval_time: 45m}
    alert_rule_test:
      - alertname: BalsaStatesDiffer
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: shop, group: a}
            exp_annotations: {summary: "Group a: The members of shop have different states. Their page says where."}
  # A summary names a hosted group.
  - interval: 1m
    input_series:
      - {series: 'raft_has_leader{instance="host",group="a"}', values: 1x9 0x40}
      - {series: 'raft_has_leader{instance="single"}', values: 1x9 0x40}
    alert_rule_test:
      - alertname: BalsaNoLeader
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, instance: host, group: a}
            exp_annotations: {summary: "Group a: host has no leader. Check the other members and the network."}
          - exp_labels: {severity: critical, instance: single}
            exp_annotations: {summary: "single has no leader. Check the other members and the network."}
